package io.kvorum.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.CredentialOptions;
import io.kvorum.cli.process.CaughtSignals.Signal;
import io.kvorum.cli.windows.WindowsProcesses;
import io.kvorum.runtime.OperatingSystem;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts a command with the streams of this process as a shell would, and sends signals. */
public final class ChildProcess {
    public static final String SHELL = "/bin/sh";

    public static final int CANNOT_RUN = 127;

    /** Decodes the octal escapes in its arguments, and then execs the command. The dot preserves an argument's trailing newlines. */
    private static final String UNESCAPE = "for kvorum_word do shift; kvorum_word=$(printf '%b.' \"$kvorum_word\");"
            + " set -- \"$@\" \"${kvorum_word%.}\"; done; exec \"$@\"";

    private static final List<String> UNBLOCK_QUIT = List.of("/usr/bin/env", "--default-signal=QUIT", "--");

    private ChildProcess() {}

    /**
     * Starts the command without waiting for it.
     *
     * @param variables added to the environment that the command inherits
     */
    public static Process start(List<String> words, Map<String, String> variables) {
        boolean isWindows = OperatingSystem.isWindows();
        try {
            ProcessBuilder builder = isWindows
                    ? WindowsProcesses.program(words, Objects.requireNonNullElse(System.getenv("PATH"), ""))
                    : new ProcessBuilder(withQuitUnblocked(inAnyLocale(words)));
            // The token is meant only for the lock. Builds and scripts often print their environment or pass it on.
            builder.environment().remove(CredentialOptions.TOKEN_VARIABLE);
            builder.environment().putAll(variables);
            return builder.inheritIO().start();
        } catch (IOException e) {
            String shell = isWindows ? "cmd /c ..." : "sh -c '...'";
            String hint = words.get(0).contains(" ") ? ". To run a shell command, use \"-- " + shell + "\"" : "";
            throw new CliException(CANNOT_RUN, "cannot_run", e.getMessage() + hint);
        }
    }

    /**
     * Starts a shell command whose standard input is a pipe from this process.
     *
     * @param variables any text without NUL
     */
    public static Process startLine(String line, Map<String, String> variables) {
        ProcessBuilder builder =
                OperatingSystem.isWindows() ? WindowsProcesses.shell(line, variables) : unixShell(line, variables);
        builder.environment().remove(CredentialOptions.TOKEN_VARIABLE);
        try {
            return builder.inheritIO().redirectInput(Redirect.PIPE).start();
        } catch (IOException e) {
            throw new CliException(CANNOT_RUN, "cannot_run", e.getMessage());
        }
    }

    /** Java would encode the variables with the locale's charset, so they are passed as octal escapes, which an outer shell decodes. */
    private static ProcessBuilder unixShell(String line, Map<String, String> variables) {
        StringBuilder unescape = new StringBuilder();
        for (String name : variables.keySet()) {
            unescape.append("NAME=$(printf '%b.' \"$NAME\"); NAME=${NAME%.}; ".replace("NAME", name));
        }
        List<String> words = List.of(SHELL, "-c", unescape + "exec \"$0\" -c \"$1\"", SHELL, line);
        ProcessBuilder builder = new ProcessBuilder(inAnyLocale(words));
        variables.forEach((name, text) -> builder.environment().put(name, escaped(text)));
        return builder;
    }

    /**
     * Runs the command through GNU {@code env} to unblock SIGQUIT. Java 17 blocks it in child processes, so Ctrl-\ would not reach them. A
     * missing program is not wrapped, so that this process reports the failure.
     */
    private static List<String> withQuitUnblocked(List<String> words) {
        String program = words.get(0);
        boolean possible = !program.contains("=")
                && isOnPath(program)
                && exitStatusOf(throughEnv(List.of("true"))).equals(Optional.of(0));
        return possible ? throughEnv(words) : words;
    }

    private static List<String> throughEnv(List<String> words) {
        return Stream.concat(UNBLOCK_QUIT.stream(), words.stream()).toList();
    }

    private static boolean isOnPath(String program) {
        Stream<File> candidates = program.contains("/")
                ? Stream.of(new File(program))
                : Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                        .map(directory -> new File(directory, program));
        return candidates.anyMatch(file -> file.isFile() && file.canExecute());
    }

    /** Escapes non-ASCII arguments. Java encodes them with the locale's charset, which under cron turns them into question marks. */
    private static List<String> inAnyLocale(List<String> words) {
        boolean isAscii = words.stream().flatMapToInt(String::chars).allMatch(c -> c < 0x80);
        return isAscii || !Files.isExecutable(Path.of(SHELL))
                ? words
                : Stream.concat(
                                Stream.of(SHELL, "-c", UNESCAPE, "kvorum"),
                                words.stream().map(ChildProcess::escaped))
                        .toList();
    }

    private static String escaped(String word) {
        StringBuilder ascii = new StringBuilder();
        for (byte b : word.getBytes(UTF_8)) {
            ascii.append(b < 0 || b == '\\' ? "\\0" + Integer.toOctalString(b & 0xff) : Character.toString(b));
        }
        return ascii.toString();
    }

    /**
     * Sends a signal through the shell, because Java can send only SIGTERM and SIGKILL. Without a shell, SIGTERM replaces any terminating
     * signal.
     */
    public static void send(Signal signal, List<ProcessHandle> receivers) {
        if (receivers.isEmpty()) {
            return;
        }
        List<String> kill = new ArrayList<>(List.of(SHELL, "-c", "kill -" + signal.number() + " \"$@\"", "kill"));
        receivers.forEach(process -> kill.add(Long.toString(process.pid())));
        if (exitStatusOf(kill).isEmpty() && signal.terminates()) {
            receivers.forEach(ProcessHandle::destroy);
        }
    }

    /** Runs a tool without output; empty when it cannot be started. */
    private static Optional<Integer> exitStatusOf(List<String> tool) {
        try {
            Process process = new ProcessBuilder(tool)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
            return Optional.of(process.onExit().join().exitValue());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
