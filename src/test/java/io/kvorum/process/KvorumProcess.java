package io.kvorum.process;

import static org.awaitility.Awaitility.await;

import io.kvorum.testing.ClassArchive;
import io.kvorum.testing.Java;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.Program;
import java.io.File;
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

/** The packaged jar, run as a user runs it. Closing it kills what still runs. */
public final class KvorumProcess implements AutoCloseable {
    private static final Duration START = Duration.ofSeconds(60);
    private static final Duration EXIT = Duration.ofSeconds(60);

    private final Process process;
    private final Path output;

    private KvorumProcess(Process process, Path output) {
        this.process = process;
        this.output = output;
    }

    /**
     * Runs {@code java -jar kvorum.jar <arguments>} with this working directory.
     *
     * @param directory takes the output too, under a new name for each run
     */
    static KvorumProcess run(Path directory, List<String> arguments) {
        return run(Java.kvorumJar(), directory, arguments);
    }

    /** The same with the jar of any build. */
    public static KvorumProcess run(Path jar, Path directory, List<String> arguments) {
        return run(jar, directory, arguments, Map.of());
    }

    /** The same with further environment variables. */
    public static KvorumProcess run(Path jar, Path directory, List<String> arguments, Map<String, String> variables) {
        List<String> program = new ArrayList<>(List.of("-Xmx256m", ClassArchive.flag(jar), "-jar", jar.toString()));
        program.addAll(arguments);
        return start(directory, program, variables);
    }

    /** Runs a main class of the tests that starts several nodes of the jar, with a heap for all of them. */
    static KvorumProcess runMain(Path directory, Class<?> main) {
        String classPath = Java.kvorumJar()
                + File.pathSeparator
                + Path.of("target/test-classes").toAbsolutePath();
        return start(
                directory,
                List.of("-Xmx768m", "-XX:+UseSerialGC", ClassArchive.flag(), "-cp", classPath, main.getName()),
                Map.of());
    }

    static KvorumProcess start(Path directory, List<String> program, Map<String, String> variables) {
        List<String> command = new ArrayList<>();
        if (Program.ignoresHangUps()) {
            command.addAll(List.of("env", "--default-signal=HUP"));
        }
        command.addAll(Java.shortLivedWithDefaultCollector());
        command.addAll(program);
        try {
            Path output = Files.createTempFile(directory, "run-", ".log");
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().putAll(variables);
            Process process = builder.directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            return new KvorumProcess(process, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the node answers that it is ready; fails with its output when it exits instead. */
    public void awaitReady(NodeApi api) {
        await("ready").atMost(START).pollInterval(Duration.ofMillis(50)).until(() -> {
            if (!process.isAlive()) {
                throw new AssertionError("exited with " + process.exitValue() + ":\n" + output());
            }
            return api.isReady();
        });
    }

    /** Writes a line to its standard input. */
    void tell(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** SIGTERM. */
    public void terminate() {
        process.destroy();
    }

    /** SIGHUP, as from a terminal that is closed. */
    void hangUp() {
        signal("HUP");
    }

    /** Sends the signal of this name, such as STOP. */
    void signal(String name) {
        try {
            // By the shell, because the kill of procps does not know this name in a Turkish locale.
            new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid())
                    .inheritIO()
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** SIGKILL, and waits for the end. */
    public void kill() {
        process.destroyForcibly();
        awaitExit();
    }

    /** The exit status: 128 + n when signal n ended the process. */
    public int awaitExit() {
        try {
            if (!process.waitFor(EXIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("still running after " + EXIT + ":\n" + output());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
        return process.exitValue();
    }

    /** Everything on stdout and stderr so far. */
    public String output() {
        try {
            return Files.readString(output, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            kill();
        }
    }
}
