package io.kvorum.cli.locks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kvorum.cli.process.ChildProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An idle shell that reports the signals it receives. Java does not reveal who sent a signal, or who else received it. Nobody signals this
 * shell individually, so any signal that it receives went to a whole group of processes. If the shell cannot run, the probe reports
 * nothing.
 */
final class SignalProbe implements AutoCloseable {
    /** Answers each line with an empty one, after running pending traps. A trap makes {@code read} fail, just as the end of input does. */
    private static final String ANSWER =
            "trap '' QUIT; while :; do trapped=; if read -r line; then echo; elif [ -z \"$trapped\" ]; then exit; fi; done";

    private final Set<Integer> seen = new HashSet<>();

    /** Null when there is no shell. */
    private Process shell;

    private SignalProbe(List<String> launcher, List<Integer> signals) {
        String traps = signals.stream()
                .map(number -> "trap 'trapped=1; echo " + number + "' " + number + "; ")
                .collect(Collectors.joining());
        List<String> words = new ArrayList<>(launcher);
        words.addAll(List.of(ChildProcess.SHELL, "-c", traps + ANSWER));
        ProcessBuilder builder = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        try {
            shell = builder.start();
        } catch (IOException noShell) {
            shell = null;
        }
        // The first answer confirms that the traps are set.
        update();
    }

    /** A probe for the signals that a terminal, {@code timeout} or {@code kill -- -PGID} sends to this process's group. */
    static SignalProbe inProcessGroup(List<Integer> signals) {
        return new SignalProbe(List.of(), signals);
    }

    /** A probe for the signals that reach other process groups too, as when systemd stops a service. */
    static SignalProbe outsideProcessGroup(List<Integer> signals) {
        return new SignalProbe(List.of("setsid"), signals);
    }

    /** Whether any signal has arrived and has not been taken yet. */
    boolean sawAny() {
        update();
        return !seen.isEmpty();
    }

    /** Whether this signal has arrived since it was last taken. */
    boolean take(int signal) {
        update();
        return seen.remove(signal);
    }

    void forgetAll() {
        update();
        seen.clear();
    }

    private void update() {
        if (shell == null) {
            return;
        }
        try {
            shell.getOutputStream().write('\n');
            shell.getOutputStream().flush();
            BufferedReader answers = shell.inputReader(US_ASCII);
            for (String line = answers.readLine(); line != null && !line.isEmpty(); line = answers.readLine()) {
                seen.add(Integer.valueOf(line));
            }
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
}
