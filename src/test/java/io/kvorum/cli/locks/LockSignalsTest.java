package io.kvorum.cli.locks;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.Main;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Java;
import io.kvorum.testing.OneNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code kvorum lock} as the leader of a process group, as under a terminal or a service manager. */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has /proc and setsid")
class LockSignalsTest {
    /** Notes each signal, and works until the file "stop" exists. Its own children may be ended by those signals. */
    private static final String WORKER = """
            for s in HUP INT QUIT TERM USR1 USR2 ALRM SYS; do trap "echo $s >> notes" $s; done
            echo begun >> notes
            until [ -e stop ]; do sleep 0.05; done
            """;

    @TempDir
    private static Path directory;

    @RegisterExtension
    static final OneNode NODE = new OneNode(() -> directory);

    @TempDir
    private Path files;

    private Process kvorum;
    private String killAfter = "5m";

    private String name() {
        return files.getFileName().toString();
    }

    private void start(String... command) throws IOException {
        launch(command);
        awaitNote("begun");
    }

    private void launch(String... command) throws IOException {
        Files.writeString(files.resolve("worker"), WORKER);
        // A build that runs in the background ignores SIGINT, and its children would too.
        List<String> words = new ArrayList<>(List.of("setsid", "env", "--default-signal"));
        words.addAll(Java.shortLived("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        words.addAll(List.of("lock", name(), "--server", NODE.address(), "--kill-after", killAfter, "--"));
        words.addAll(List.of(command));
        kvorum = new ProcessBuilder(words)
                .directory(files.toFile())
                .redirectErrorStream(true)
                .redirectOutput(files.resolve("output").toFile())
                .start();
    }

    @AfterEach
    void endAll() throws Exception {
        Files.writeString(files.resolve("stop"), "");
        if (!kvorum.waitFor(1, TimeUnit.MINUTES)) {
            kvorum.destroyForcibly();
        }
    }

    private List<String> notes() throws IOException {
        return Files.readAllLines(files.resolve("notes"));
    }

    private void awaitNote(String note) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> notes().contains(note));
    }

    /** @param to who gets the signal, as the sender would choose */
    private void send(String signal, String to) throws Exception {
        String targets =
                switch (to) {
                    case "alone" -> "" + kvorum.pid();
                    case "group" -> "-" + kvorum.pid();
                    case "timeout" -> kvorum.pid() + " -" + kvorum.pid();
                    case "systemd" ->
                        kvorum.descendants()
                                .map(process -> " " + process.pid())
                                .reduce("" + kvorum.pid(), String::concat);
                    default -> throw new IllegalArgumentException(to);
                };
        new ProcessBuilder("sh", "-c", "kill -s " + signal + " -- " + targets)
                .start()
                .waitFor();
    }

    /** Signals are passed on in their order, so when a later one has arrived, a repetition of the first would have too. */
    private void assertGotOnce(String signal) throws Exception {
        awaitNote(signal);
        send("ALRM", "alone");
        awaitNote("ALRM");
        assertThat(notes()).containsExactly("begun", signal, "ALRM");
    }

    private void assertHeldUntilTheEnd(int exitStatus) throws Exception {
        assertThat(await(NODE.client().get("lock:" + name())).found()).isTrue();
        Files.writeString(files.resolve("stop"), "");
        assertThat(kvorum.onExit().get(1, TimeUnit.MINUTES).exitValue()).isEqualTo(exitStatus);
        assertThat(await(NODE.client().get("lock:" + name())).found()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "INT, group, 130",
        "INT, alone, 130",
        "HUP, alone, 129",
        "TERM, timeout, 143",
        "QUIT, group, 0",
        "USR1, group, 0",
        "USR2, alone, 0",
        "SYS, alone, 0"
    })
    void a_signal_reaches_the_job_once(String signal, String to, int exitStatus) throws Exception {
        start("sh", "worker");
        send(signal, to);
        assertGotOnce(signal);
        assertHeldUntilTheEnd(exitStatus);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "systemd"})
    void a_job_in_a_process_group_of_its_own_gets_a_signal_once(String to) throws Exception {
        start("setsid", "sh", "worker");
        send("TERM", to);
        assertGotOnce("TERM");
        assertHeldUntilTheEnd(143);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "alone"})
    void the_lock_outlives_the_child_of_a_script_that_a_signal_has_ended(String to) throws Exception {
        start("sh", "-c", "sh worker; echo next step >> notes");
        send("TERM", to);
        assertGotOnce("TERM");
        assertHeldUntilTheEnd(143);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alone", "group"})
    void the_job_of_a_killed_process_is_told_to_end_and_then_killed(String to) throws Exception {
        killAfter = "2s";
        // This worker survives SIGTERM, and its own session puts it beyond a signal to the group.
        start("setsid", "sh", "-c", "sh worker & echo $! > pid; echo written >> notes; wait");
        awaitNote("written");
        ProcessHandle worker = ProcessHandle.of(
                        Long.parseLong(Files.readString(files.resolve("pid")).strip()))
                .orElseThrow();

        send("KILL", to);

        awaitNote("TERM");
        // Where nobody reaps orphans, a dead one still counts as alive. But it has no program any more.
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> worker.info().command().isEmpty());
    }

    @Test
    void a_signal_ends_the_wait_for_a_lock_that_stays_held() throws Exception {
        Futures.await(NODE.client().put("lock:" + name(), "of another"));
        launch("sh", "worker");
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> Files.readString(files.resolve("output"))
                .contains("Waiting: "));
        send("TERM", "alone");
        // The step of its wait would end after 30 seconds.
        assertThat(kvorum.waitFor(25, TimeUnit.SECONDS)).isTrue();
        assertThat(kvorum.exitValue()).isEqualTo(143);
        assertThat(files.resolve("notes")).doesNotExist();
    }

    @Test
    void a_background_job_that_cannot_hear_ctrl_c_gets_sigterm() throws Exception {
        start("sh", "-c", "sh worker & wait");
        send("INT", "group");
        assertGotOnce("TERM");
        assertHeldUntilTheEnd(130);
    }
}
