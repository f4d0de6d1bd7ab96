package io.kvorum.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.check.Violation.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The linearizability checker: builds and runs the Go program in {@code src/test/go/linearizable}, which has the model of a key. */
public final class Porcupine {
    private static final Path SOURCE = Path.of("src", "test", "go", "linearizable");
    private static final Path PROGRAM = Path.of("target", "linearizable").toAbsolutePath();

    private static boolean prepared;
    /** Why the checker could not be built; null if it was. */
    private static String buildFailure;

    private Porcupine() {}

    /**
     * Builds the checker once, and returns whether that worked. Go or its modules may be missing, which fails the test
     * only with {@code REQUIRE_GO=1} in the environment.
     */
    public static synchronized boolean prepare() {
        if (!prepared) {
            try {
                run(new ProcessBuilder("go", "build", "-buildvcs=false", "-o", PROGRAM.toString())
                        .directory(SOURCE.toFile()));
            } catch (IOException | IllegalStateException e) {
                buildFailure = e.getMessage();
                System.out.println(
                        "Linearizability is not checked, because the checker could not be built: " + buildFailure);
            }
            prepared = true;
        }
        if ("1".equals(System.getenv("REQUIRE_GO"))) {
            assertThat(buildFailure)
                    .as("REQUIRE_GO=1: the error in building the linearizability checker")
                    .isNull();
        }
        return buildFailure == null;
    }

    /** Skips a test that would prove nothing without the checker. */
    public static void require() {
        assumeTrue(prepare(), "Skipped: the linearizability checker needs go on the PATH, and its modules");
    }

    /**
     * Checks the histories, if there is a checker; see {@link #prepare}.
     *
     * @throws Violation for the first history that is not linearizable, or stays undecided
     */
    static void judge(List<Register> registers) {
        if (!prepare()) {
            return;
        }
        // Every attempt widens the search, and few histories need more than one earlier attempt of a write.
        List<String> verdicts = verdicts(registers, 1);
        for (int i = 0; i < verdicts.size(); i++) {
            Register register = registers.get(i);
            String verdict = verdicts.get(i).startsWith("Illegal")
                    ? verdicts(List.of(register), Register.MAX_EARLIER_ATTEMPTS).get(0)
                    : verdicts.get(i);
            if (!verdict.equals("Ok")) {
                throw new Violation(
                        Promise.LINEARIZABLE,
                        "Porcupine says of " + register.key() + ": " + verdict
                                + numbered(register.toJson(Register.MAX_EARLIER_ATTEMPTS)));
            }
        }
    }

    private static List<String> verdicts(List<Register> registers, int maxEarlierAttempts) {
        List<String> verdicts = verdicts(registers.stream()
                .map(register -> register.toJson(maxEarlierAttempts))
                .toList());
        assertThat(verdicts).as("one verdict for each history").hasSameSizeAs(registers);
        return verdicts;
    }

    private static String numbered(List<JsonObject> calls) {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < calls.size(); i++) {
            JsonObject said = calls.get(i).copy();
            said.getMap().values().removeIf(value -> value == null || value.equals(false));
            lines.append('\n').append(i).append(' ').append(said.encode());
        }
        return lines.toString();
    }

    private static List<String> verdicts(List<List<JsonObject>> histories) {
        try {
            Path input = Files.createTempFile(PROGRAM.getParent(), "histories", ".ndjson");
            try {
                Files.write(
                        input,
                        histories.stream()
                                .map(calls -> new JsonArray(calls).encode())
                                .toList());
                return run(new ProcessBuilder(PROGRAM.toString()).redirectInput(input.toFile()));
            } finally {
                Files.delete(input);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> run(ProcessBuilder command) throws IOException {
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IllegalStateException(String.join(" ", command.command()) + " failed: " + output);
        }
        return output.lines().toList();
    }
}
