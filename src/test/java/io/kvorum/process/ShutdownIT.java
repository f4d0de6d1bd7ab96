package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.LastWrites;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.NodeApi.Response;
import io.kvorum.testing.Writers;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsPosix
@Tag("medium")
class ShutdownIT {
    @TempDir
    private Path directory;

    private LocalNode node;

    @BeforeEach
    void start() {
        node = LocalNode.single(directory);
        node.start();
        node.awaitReady();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void sigterm_under_load_exits_with_0_and_loses_no_acknowledged_write() {
        LastWrites writes = new LastWrites();
        try (Writers writers = Writers.start(writes, "load", 8, List.of(node.api()))) {
            writers.awaitAcknowledgements(300);
            node.stop();
        }
        node.start();
        node.awaitReady();
        assertThat(writes.violations(node.api())).isEmpty();
    }

    @Test
    @Tag("long")
    void a_clean_stop_keeps_the_actor_and_a_kill_changes_it() {
        String first = actor("before");
        node.stop();
        node.start();
        node.awaitReady();
        assertThat(actor("after a clean stop")).isEqualTo(first);
        node.kill();
        node.start();
        node.awaitReady();
        assertThat(actor("after a kill")).isNotEqualTo(first);
    }

    /** Who minted the version of a key that was never written before. */
    private String actor(String freshKey) {
        Response answer = node.api().put(freshKey, "value");
        assertThat(answer.status()).isEqualTo(200);
        return answer.body().path("clock").fieldNames().next();
    }

    @Test
    void a_request_under_way_is_answered_before_the_node_stops() {
        try (SlowPut put = SlowPut.begin(node.api(), "slow", "finished")) {
            node.process().terminate();
            awaitNoMoreConnections();
            assertThat(node.process().isAlive()).isTrue();
            assertThat(put.finish()).contains(" 200 ");
        }
        node.process().assertExitsWith(0);
        node.start();
        node.awaitReady();
        assertThat(node.api().get("slow").value()).isEqualTo("finished");
    }

    @Test
    void a_second_signal_ends_the_node_at_once() {
        try (SlowPut put = SlowPut.begin(node.api(), "slow", "never finished")) {
            node.process().terminate();
            awaitNoMoreConnections();
            assertThat(node.process().isAlive()).isTrue();
            node.process().terminate();
            assertThat(node.process().awaitExit()).isNotZero();
            assertThat(put.isCutOff()).isTrue();
        }
    }

    @Test
    @Tag("long")
    void a_closed_terminal_stops_the_node_gracefully_however_often_it_says_so() {
        try (SlowPut put = SlowPut.begin(node.api(), "slow", "finished")) {
            node.process().signal("HUP");
            awaitNoMoreConnections();
            node.process().signal("HUP");
            assertThat(put.finish()).contains(" 200 ");
        }
        node.process().assertExitsWith(0);
        assertThat(node.process().output()).contains("Stopped cleanly");
    }

    /** A pipe that nobody writes to is a log that takes long to read. */
    @Test
    @Tag("long")
    void a_stop_while_the_node_reads_its_log_is_no_failure() throws Exception {
        node.kill();
        Path snapshot = directory.resolve("kv-data/node1/snapshot.json");
        Files.deleteIfExists(snapshot);
        assertThat(new ProcessBuilder("mkfifo", snapshot.toString()).start().waitFor())
                .isZero();
        node.start();
        await("listening").atMost(Duration.ofSeconds(60)).until(this::acceptsConnections);
        node.stop();

        Files.delete(snapshot);
        node.start();
        node.awaitReady();
    }

    private void awaitNoMoreConnections() {
        await("closed port").atMost(Duration.ofSeconds(10)).until(() -> !acceptsConnections());
    }

    private boolean acceptsConnections() {
        try (Socket socket =
                new Socket(node.api().base().getHost(), node.api().base().getPort())) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }
}
