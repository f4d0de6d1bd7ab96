package io.kvorum.testing;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds and runs external programs, which may not be installed on every machine. */
public final class Program {
    private Program() {}

    /** Whether there is a program of this name on the {@code PATH}. */
    public static boolean isInstalled(String name) {
        return Pattern.compile(File.pathSeparator, Pattern.LITERAL)
                .splitAsStream(System.getenv().getOrDefault("PATH", ""))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
    }

    /** Whether this JVM ignores SIGHUP, as it does under {@code nohup}. Child processes inherit that. */
    public static boolean ignoresSighup() {
        try (Stream<String> status = Files.lines(Path.of("/proc/self/status"))) {
            return status.filter(line -> line.startsWith("SigIgn:"))
                    .map(line -> line.substring("SigIgn:".length()).strip())
                    .anyMatch(signals -> (Long.parseUnsignedLong(signals, 16) & 1) != 0);
        } catch (IOException notLinux) {
            return false;
        }
    }

    /** A program's exit status, and its combined standard output and standard error. */
    public record Result(int status, String output) {}

    /** Runs a program and waits for it to exit. */
    public static Result run(String... command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(List.of(command)).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
