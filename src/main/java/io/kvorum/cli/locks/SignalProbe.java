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
 * An idle shell that reports the signals it gets. Java does not tell who sent a signal, or to whom else. But nobody signals this shell
 * alone, so a signal that it got too went to a whole group of processes. Where the shell cannot run, the probe reports nothing.
 */
final class SignalProbe implements AutoCloseable {
    /** Answers each line with an empty one, after the traps that are due. A trap makes {@code read} fail as the end of input does. */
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
        // The first answer says that the traps are set.
        update();
    }

    /** Gets what a terminal, {@code timeout} and {@code kill -- -PGID} send to the process group of this process. */
    static SignalProbe inProcessGroup(List<Integer> signals) {
        return new SignalProbe(List.of(), signals);
    }

    /** Gets only what goes to processes of all groups, as when systemd stops a service. */
    static SignalProbe outsideProcessGroup(List<Integer> signals) {
        return new SignalProbe(List.of("setsid"), signals);
    }

    /** Whether any signal has come that was not taken yet. */
    boolean sawAny() {
        update();
        return !seen.isEmpty();
    }

    /** Whether this signal has come since it was last taken. */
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
