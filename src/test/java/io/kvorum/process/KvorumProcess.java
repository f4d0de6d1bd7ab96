package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Java;
import io.kvorum.testing.Program;
import io.kvorum.testing.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.condition.OS;

/** The process of a node or a command. Closing it kills the process. */
public final class KvorumProcess implements AutoCloseable {
    private static final int KILLED = OS.WINDOWS.isCurrentOs() ? 1 : 128 + 9;
    private static final int REPORTED_LINES = 50;

    private final Process process;
    private final Path log;
    private final Duration timeout;
    private volatile boolean exitExpected;

    /** Starts a command of {@link Jvm} in the directory. Its output goes to a new file there, whose name begins with {@code name}. */
    KvorumProcess(Path directory, String name, List<String> command, Map<String, String> variables, Duration timeout) {
        this.timeout = timeout;
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command)).redirectErrorStream(true);
        if (Program.ignoresSighup()) {
            builder.command().addAll(0, List.of("env", "--default-signal=HUP"));
        }
        builder.environment().putAll(variables);
        try {
            log = Files.createTempFile(directory, name + "-", ".log");
            process = builder.directory(directory.toRealPath().toFile())
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts {@code java -jar kvorum.jar ARGUMENTS}. */
    static KvorumProcess run(Path directory, List<String> arguments) {
        return run(Java.kvorumJar(), directory, arguments, Map.of());
    }

    /** The same with the jar of any build, and further environment variables. */
    public static KvorumProcess run(Path jar, Path directory, List<String> arguments, Map<String, String> variables) {
        Jvm jvm = Jvm.current().withJar(jar);
        return new KvorumProcess(directory, "run", jvm.command(arguments), variables, jvm.timeout());
    }

    /** Writes a line to its standard input. */
    void tell(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Declares that an exit is no crash from now on. Ending the process or awaiting its exit implies this. */
    public void expectExit() {
        exitExpected = true;
    }

    boolean isExitExpected() {
        return exitExpected;
    }

    public void onExit(Runnable action) {
        var unused = process.onExit().thenRun(action);
    }

    /** Sends the signal of this name, such as STOP. */
    void signal(String name) {
        // By the shell, because the kill of procps does not know all names in a Turkish locale.
        Shell.run("sh", "-c", "kill -s " + name + " " + pid());
    }

    /** Sends SIGTERM. */
    public void terminate() {
        expectExit();
        process.destroy();
    }

    /** Sends SIGTERM, and requires a clean exit. */
    void stop() {
        terminate();
        assertExitsWith(0);
    }

    /** Sends SIGKILL, and requires that this is what ends the process. */
    void kill() {
        close();
        assertExitsWith(KILLED);
    }

    public void assertExitsWith(int status) {
        assertThat(awaitExit()).as(this::report).isEqualTo(status);
    }

    /** The exit status: 128 + n when signal n ended the process. */
    public int awaitExit() {
        expectExit();
        process.onExit()
                .completeOnTimeout(process, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (isAlive()) {
            throw new AssertionError("No exit within " + timeout + ". " + report());
        }
        return process.exitValue();
    }

    /** Everything on stdout and stderr so far. */
    public String output() {
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Its state and the end of its output, for the message of a failure. */
    String report() {
        List<String> lines = output().lines().toList();
        return (isAlive() ? "The process runs" : "The exit status is " + process.exitValue()) + "; see " + log + ":\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - REPORTED_LINES), lines.size()));
    }

    @Override
    public void close() {
        expectExit();
        process.destroyForcibly();
        awaitExit();
    }
}
