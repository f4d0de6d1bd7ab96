package io.kvorum.cli.locks;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.kvorum.cli.Main;
import io.kvorum.cli.terminal.Console;
import io.kvorum.client.PutOptions;
import io.kvorum.failure.FailureCode;
import io.kvorum.recipe.KvLock;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.recipe.LockOptions;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.OneNode;
import io.kvorum.testing.Program;
import io.kvorum.version.Value;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands under the lock write to files, because their streams are those of this process. */
@NeedsPosix
class LockCommandTest extends CliTest {
    @TempDir
    private static Path directory;

    @RegisterExtension
    static final OneNode NODE = new OneNode(() -> directory);

    @TempDir
    private Path files;

    private Outcome lock(String options, String... command) {
        return run(
                Map.of("KVORUM_SERVER", NODE.address()),
                Stream.concat(Stream.of(("lock " + options).split(" ", -1)), Stream.of(command))
                        .toArray(String[]::new));
    }

    private String file() {
        return files.resolve("out").toString();
    }

    /** Waits until the command has written whole lines. */
    private String written() {
        return Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> Files.readString(Path.of(file())), text -> text.endsWith("\n"));
    }

    private static boolean isTaken(String name) {
        return await(NODE.client().get("lock:" + name)).found();
    }

    @Test
    void the_command_gets_a_growing_token_and_its_status_is_passed_on() {
        lock("a --", "sh", "-c", "echo $KVORUM_LOCK_TOKEN > \"$0\"", file()).succeeded();
        Outcome second = lock(
                "a --wait 0 --",
                "sh",
                "-c",
                "[ $KVORUM_LOCK_TOKEN -gt $0 ] && exit 42",
                written().strip());
        assertThat(second.exit()).isEqualTo(42);
        assertThat(second.err()).isEmpty();
        assertThat(isTaken("a")).isFalse();
    }

    @Test
    void the_words_of_the_command_stay_as_they_are() {
        lock(
                        "b --",
                        "sh",
                        "-c",
                        "printf '[%s]' \"$@\" > \"$0\"; echo >> \"$0\"",
                        file(),
                        "wö1🙂\n",
                        "",
                        "--",
                        "--wait",
                        "$(echo) * \\n%s",
                        "@x")
                .succeeded();
        assertThat(written()).isEqualTo("[wö1🙂\n][][--][--wait][$(echo) * \\n%s][@x]\n");
    }

    @Test
    void nothing_runs_while_somebody_else_holds_the_lock() {
        KvLock held =
                await(KvSharedData.create(NODE.vertx(), NODE.client()).lock("c", LockOptions.DEFAULT.holder("Ada")));
        assertThat(lock("c --wait PT0S --", "touch", file())
                        .failed(4, "lock_held")
                        .err())
                .contains("held by Ada");
        assertThat(lock("c --wait 0m0.1s --", "touch", file()).exit()).isEqualTo(4);
        assertThat(files).isEmptyDirectory();
        await(held.unlock());
    }

    @Test
    void with_a_least_time_a_job_runs_once_even_if_it_fails() {
        assertThat(lock("m --at-least 1h --", "false").exit()).isOne();
        assertThat(lock("m --at-least 1h --", "touch", file())
                        .failed(4, "lock_held")
                        .err())
                .contains("The holder has finished, but its minimum hold time lasts until 2");
        Outcome skipped = lock("m --skip-if-held --", "touch", file());
        assertThat(skipped.exit()).isZero();
        assertThat(skipped.err()).isEmpty();
        assertThat(files).isEmptyDirectory();
    }

    @Test
    void a_cluster_that_is_away_is_no_reason_to_skip() {
        lock("n --skip-if-held --server 127.0.0.1:" + FreePorts.allocate(1).get(0) + " --", "true")
                .failed(5, "unavailable");
    }

    @Test
    void it_waits_for_the_lock_of_a_holder_that_died() {
        await(NODE.client()
                .put("lock:d", Value.json("{\"holder\":\"Ada\"}"), PutOptions.DEFAULT.ttl(Duration.ofMillis(300))));
        assertThat(lock("d --", "true").exit()).isZero();
    }

    @Test
    void a_lost_lock_ends_the_command_and_its_children_even_if_they_ignore_sigterm() throws Exception {
        CompletableFuture<Outcome> ended = CompletableFuture.supplyAsync(() -> lock(
                "e --lease 2s --kill-after 50ms --",
                "sh",
                "-c",
                "trap '' TERM; sleep 100 & echo $! > \"$0\"; wait",
                file()));
        ProcessHandle grandchild =
                ProcessHandle.of(Long.parseLong(written().strip())).orElseThrow();
        await(NODE.client().put("lock:e", "of another"));

        ended.get(1, TimeUnit.MINUTES).failed(1, "lock_lost");
        // Where nobody reaps orphans, a dead one still counts as alive. But it has no program any more.
        Awaitility.await().until(() -> grandchild.info().command().isEmpty());
        assertThat(isTaken("e")).isTrue();
    }

    @Test
    void a_loss_that_only_the_release_finds_fails_the_command() throws Exception {
        CompletableFuture<Outcome> ended = CompletableFuture.supplyAsync(() ->
                lock("o --lease 1h --", "sh", "-c", "echo > \"$0\"; while [ -e \"$0\" ]; do sleep 0.02; done", file()));
        written();
        await(NODE.client().delete("lock:o"));
        Files.delete(Path.of(file()));

        ended.get(1, TimeUnit.MINUTES).failed(1, "lock_lost");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has /proc and setsid")
    @Tag("medium")
    void the_lock_is_held_for_a_background_job_but_not_for_daemons() throws Exception {
        // Where the tests themselves run under nohup, all processes inherit its mark, and only setsid makes a daemon.
        String nohup = Program.ignoresSighup() ? "setsid" : "nohup";
        String script = "until_exists='until [ -e \"$0\" ]; do sleep 0.05; done';"
                + " (setsid sh -c \"$until_exists\" \"$0.end\" & " + nohup
                + " sh -c \"$until_exists\" \"$0.end\" &) > /dev/null 2>&1;"
                + " (sh -c \"$until_exists\" \"$0.go\"; echo done > \"$0\") & exit 7";
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = Console.of(InputStream.nullInputStream(), OutputStream.nullOutputStream(), err, Map.of());
        CompletableFuture<Integer> ended = CompletableFuture.supplyAsync(() -> Main.create(serverArgs -> 0)
                .run(console, "lock", "k", "--server", NODE.address(), "--", "sh", "-c", script, file()));
        try {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> ended.isDone() || err.toString(UTF_8).contains("background processes"));
            assertThat(isTaken("k")).isTrue();
            Files.writeString(Path.of(file() + ".go"), "");
            assertThat(ended.get(1, TimeUnit.MINUTES)).isEqualTo(7);
            assertThat(Path.of(file())).hasContent("done");
            assertThat(isTaken("k")).isFalse();
        } finally {
            Files.writeString(Path.of(file() + ".go"), "");
            ProcessHandle.allProcesses()
                    .filter(process -> process.info().commandLine().orElse("").contains(file()))
                    .forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    @Tag("medium")
    void it_waits_for_a_new_cluster() {
        node.failWith(FailureCode.VOTERS_UNAVAILABLE);
        CompletableFuture<Outcome> waiting = CompletableFuture.supplyAsync(
                () -> lock("l --wait 1m --timeout 1s --server " + node.endpoint() + " --", "true"));
        int before = node.requests().size();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> waiting.isDone() || node.requests().size() > before + 9);
        node.failWith(FailureCode.NEEDS_LWW);
        assertThat(waiting.join().err()).contains("Waiting: ", "needs_lww");
    }

    @Test
    void a_command_that_cannot_start_leaves_the_lock_free() {
        assertThat(lock("f --at-least 1h --", "echo hello")
                        .failed(127, "cannot_run")
                        .err())
                .contains("sh -c");
        assertThat(isTaken("f")).isFalse();
    }

    @Test
    void it_does_not_wait_for_a_node_that_was_never_there() {
        lock("g --server 127.0.0.1:" + FreePorts.allocate(1).get(0) + " --", "true")
                .failed(5, "unavailable");
    }

    @ParameterizedTest
    @EnumSource(names = {"NEEDS_LWW", "LEVEL_NOT_REACHED"})
    void a_cluster_that_cannot_lock_is_not_taken_for_another_holder(FailureCode why) {
        node.failWith(why);
        lock("i --server " + node.endpoint() + " --", "true").failed(1, why.code());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "h",
                "h true",
                "h i -- true",
                "-- echo true",
                " -- true",
                "h --wait soon -- true",
                "h --at-least soon -- true",
                "h --at-least 366d -- true",
                "h --lease 0 -- true"
            })
    void a_line_that_is_unclear_runs_nothing(String line) {
        lock(line).failed(2, "usage");
    }

    @Test
    @Tag("long")
    void a_signal_ends_the_command_and_then_releases_the_lock() throws Exception {
        Process kvorum = new ProcessBuilder(Java.shortLived(
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "lock",
                        "j",
                        "--server",
                        NODE.address(),
                        "--",
                        "sh",
                        "-c",
                        "trap 'echo ended > \"$0\"; exit' TERM; sleep 100 & echo begun > \"$0\"; wait",
                        file()))
                .start();
        try {
            assertThat(written()).isEqualTo("begun\n");
        } finally {
            kvorum.destroy();
        }
        assertThat(kvorum.onExit().get(1, TimeUnit.MINUTES).exitValue()).isEqualTo(143);
        assertThat(written()).isEqualTo("ended\n");
        assertThat(isTaken("j")).isFalse();
    }
}
