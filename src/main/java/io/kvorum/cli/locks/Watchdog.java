package io.kvorum.cli.locks;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.joining;

import io.kvorum.cli.process.ChildProcess;
import io.kvorum.port.Clock;
import io.kvorum.runtime.SystemClock;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Ends a job whose {@code kvorum lock} was killed, because nobody renews its lock any more.
 *
 * <p>An idle shell reads a pipe from {@code kvorum lock}, which the system closes however that process ends. The shell then replaces itself
 * with {@link #main}, so a second JVM runs only when it is needed. Where there is no shell, as on Windows, nothing is watched.
 */
final class Watchdog implements AutoCloseable {
    /** Each line names the job's present processes. The last one is appended to the shell's arguments, which are then run. */
    private static final String AWAIT_END = "while read -r line; do pids=$line; done; exec \"$@\" $pids";

    private static final long POLL_MILLIS = 100;

    /** SIGKILL is repeated for processes that were started meanwhile. It has a limit, because another user's processes survive it. */
    private static final int KILL_ROUNDS = 10;

    /** Null when there is no shell. */
    private Process shell;

    private String lastLine = "";

    /**
     * @param marker see {@link ProcessTree}
     * @param grace the delay between asking the job to terminate and killing it
     * @param signals those that {@code kvorum lock} survives, and which the shell therefore ignores
     */
    Watchdog(String marker, Duration grace, List<Integer> signals) {
        ProcessStatus own = ProcessStatus.of(ProcessHandle.current());
        String ignore = signals.stream().map(String::valueOf).collect(joining(" ", "trap '' QUIT ", "; "));
        List<String> words = new ArrayList<>(List.of("setsid", ChildProcess.SHELL, "-c", ignore + AWAIT_END, "kvorum"));
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(
                List.of("-Xmx64m", "-cp", System.getProperty("java.class.path"), Watchdog.class.getName(), marker));
        Stream.of(grace.toMillis(), own.session(), own.ignored()).forEach(number -> words.add(number.toString()));
        // In a session of its own, the shell also survives a SIGKILL of this process's group. macOS has no setsid.
        shell = start(words);
        if (shell == null) {
            shell = start(words.subList(1, words.size()));
        }
    }

    private static Process start(List<String> words) {
        ProcessBuilder builder =
                new ProcessBuilder(words).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD);
        // The JVM needs the locale to read its class path.
        builder.environment().keySet().removeIf(name -> !name.equals("LANG") && !name.startsWith("LC_"));
        try {
            return builder.start();
        } catch (IOException missing) {
            return null;
        }
    }

    /** Names the processes to end, together with their descendants. */
    void watch(List<ProcessHandle> roots) {
        String line = roots.stream().map(root -> Long.toString(root.pid())).collect(joining(" ", "", "\n"));
        if (shell == null || line.equals(lastLine)) {
            return;
        }
        lastLine = line;
        try {
            shell.getOutputStream().write(line.getBytes(US_ASCII));
            shell.getOutputStream().flush();
        } catch (IOException killed) {
            close();
        }
    }

    @Override
    public void close() {
        if (shell != null) {
            shell.destroyForcibly();
            shell = null;
        }
    }

    /** Ends the job. The arguments are those that the constructor has prepared, followed by the last line. */
    public static void main(String[] arguments) throws InterruptedException {
        ProcessStatus owner = new ProcessStatus(false, 0, Long.parseLong(arguments[2]), Long.parseLong(arguments[3]));
        List<ProcessHandle> roots = Stream.of(arguments)
                .skip(4)
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .toList();
        ProcessTree tree = new ProcessTree(roots, arguments[0], owner);
        tree.signalAll(ProcessHandle::destroy);
        Clock clock = new SystemClock();
        long killNanos = clock.nanoTime() + MILLISECONDS.toNanos(Long.parseLong(arguments[1]));
        for (int kills = 0; kills < KILL_ROUNDS && !tree.isOver(); tree.refresh()) {
            Thread.sleep(POLL_MILLIS);
            if (clock.nanoTime() - killNanos >= 0) {
                tree.signalAll(ProcessHandle::destroyForcibly);
                kills++;
            }
        }
    }
}
