package io.kvorum.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A command that runs with the streams of this process, and can be ended together with the processes that it started. */
final class ChildProcess {
    private static final int CANNOT_RUN = 127;

    /** Turns the octal escapes in its arguments into bytes, and becomes the command. The dot keeps line ends at the end of a word. */
    private static final String UNESCAPE = "for kvorum_word do shift; kvorum_word=$(printf '%b.' \"$kvorum_word\");"
            + " set -- \"$@\" \"${kvorum_word%.}\"; done; exec \"$@\"";

    private final Process process;

    private ChildProcess(Process process) {
        this.process = process;
    }

    /** @param variables what the command gets beside the environment of this process */
    static ChildProcess start(List<String> words, Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder(inAnyLocale(words)).inheritIO();
        // The token was given for the lock. Builds and scripts print their environment, and hand it on.
        builder.environment().remove(CredentialOptions.TOKEN_VARIABLE);
        builder.environment().putAll(variables);
        try {
            return new ChildProcess(builder.start());
        } catch (IOException e) {
            String hint = words.get(0).contains(" ") ? "; for a line of shell write -- sh -c '...'" : "";
            throw new CliException(CANNOT_RUN, "cannot_run", e.getMessage() + hint);
        }
    }

    /** Java encodes arguments by the locale. Under that of cron, all characters beyond ASCII would become question marks. */
    private static List<String> inAnyLocale(List<String> words) {
        boolean isAscii = words.stream().flatMapToInt(String::chars).allMatch(c -> c < 0x80);
        return isAscii || !Files.isExecutable(Path.of("/bin/sh"))
                ? words
                : Stream.concat(
                                Stream.of("/bin/sh", "-c", UNESCAPE, "kvorum"),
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

    /** Completes with the exit status. */
    CompletableFuture<Integer> exit() {
        return process.onExit().thenApply(Process::exitValue);
    }

    /** Sends SIGTERM to the command and its descendants, and SIGKILL to those that are left after so long. */
    void end(Duration grace) {
        // Listed first, because a process whose parent has ended is no descendant any more.
        List<ProcessHandle> family = family(process.toHandle()).toList();
        family.forEach(ProcessHandle::destroy);
        CompletableFuture.allOf(family.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, grace.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        List<ProcessHandle> left = family.stream().flatMap(ChildProcess::family).toList();
        left.forEach(ProcessHandle::destroyForcibly);
    }

    private static Stream<ProcessHandle> family(ProcessHandle parent) {
        return parent.isAlive() ? Stream.concat(Stream.of(parent), parent.descendants()) : Stream.empty();
    }
}
