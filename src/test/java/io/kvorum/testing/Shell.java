package io.kvorum.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs short system commands for test setup and teardown. Unlike {@link Program#run}, it waits even if the thread is interrupted. */
public final class Shell {
    private Shell() {}

    /**
     * Runs a command, and returns its output.
     *
     * @throws IllegalStateException if the exit status is not 0
     */
    public static String run(String... command) {
        Result result = execute(command);
        if (result.status() != 0) {
            throw new IllegalStateException(
                    String.join(" ", command) + " exited with " + result.status() + ": " + result.output());
        }
        return result.output();
    }

    /** Runs a command and ignores its exit status, as for a cleanup that may have nothing to remove. */
    public static void runIgnoringStatus(String... command) {
        execute(command);
    }

    private record Result(int status, String output) {}

    private static Result execute(String... command) {
        try {
            Process process = new ProcessBuilder(List.of(command))
                    .redirectErrorStream(true)
                    .start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            // Wait uninterruptibly, because cleanup must also finish after a test has timed out.
            int status = process.onExit().join().exitValue();
            return new Result(status, output.strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
