package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.client.KvClient;
import io.kvorum.runtime.VertxNetty;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.testing.LoggedLines;
import io.kvorum.version.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real nodes, of which node3 stays away until the others have excluded it. With these settings that takes ten seconds. */
@Tag("long")
class ExcludedNodesTest extends NodesTest {
    private static final String SECRET = "0123456789abcdef".repeat(4);
    private static final String EXCLUDED = "kvorum_peer_excluded{node=\"node3\"}";

    private Path secret;

    @BeforeEach
    void startCluster() throws IOException {
        secret = Files.writeString(directory.resolve("secret"), SECRET);
        nodes.with(
                        "access.clusterSecretFile=" + secret,
                        "quorum.timeoutMs=1000",
                        "quorum.maxTimeoutMs=1000",
                        "quorum.peerTimeoutMs=1000",
                        "clock.maxSkewMs=1000",
                        "tasks.maxBytesPerSecond=65536")
                .start(3);
        for (String node : List.of("node1", "node2", "node3")) {
            awaitMetric(node, "kvorum_cluster_level", Level.EXCLUSIONS.number());
        }
        put("k?w=all", "sound");
    }

    private void put(String key, String value) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> Http.put(kv("node1", key), value).status() == 200);
    }

    private void awaitMetric(String node, String name, double value) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(
                        Http.get(nodes.url(node, "/metrics")).body().lines())
                .contains(name + " " + value));
    }

    private String warnings() {
        return Http.get(nodes.url("node1", "/cluster/status"))
                .json()
                .getJsonArray("warnings")
                .encode();
    }

    private int statusOfNode3(String path) {
        return Http.get(nodes.url("node3", path)).status();
    }

    private void assertAnswersOnTheEventBus() {
        KvClient client = KvClient.eventBus(nodes.vertx("node3"), "node3", PATIENCE);
        assertThat(Futures.await(client.get("k")).found()).isTrue();
    }

    @Test
    void operator_sees_the_exclusion_and_a_cold_start_is_ready_only_after_its_check() {
        nodes.stop("node3");
        await().atMost(PATIENCE).until(() -> Http.delete(kv("node1", "gone")).status() < 300);
        awaitMetric("node1", EXCLUDED, 1);
        awaitMetric("node1", "kvorum_purge_waiting", 1);
        assertThat(warnings()).contains("node3 is excluded", "purged without it");
        // Fetching these makes the check outlast the wait for readiness.
        for (int i = 0; i < 8; i++) {
            put("missed" + i, "v".repeat(500_000));
        }

        nodes.startWithoutAwaitingPeers("node3");

        assertAnswersOnTheEventBus();
        await().atMost(PATIENCE).until(() -> statusOfNode3("/health/ready") == 200);
        assertThat(Http.get(kv("node3", "k")).body()).doesNotContain("while it was away");
        awaitMetric("node1", EXCLUDED, 0);
        assertThat(warnings()).doesNotContain("excluded");
    }

    @Test
    void restart_waits_for_a_file_that_broke_while_the_node_was_frozen() throws IOException {
        CompletableFuture<Void> thawed = new CompletableFuture<>();
        try (LoggedLines lines = LoggedLines.of(Node.class.getName())) {
            for (Executor loop : VertxNetty.eventLoops(nodes.vertx("node3"))) {
                loop.execute(thawed::join);
            }
            awaitMetric("node1", EXCLUDED, 1);
            Files.delete(secret);
            thawed.complete(null);

            await().atMost(PATIENCE).untilAsserted(() -> assertThat(lines.all())
                    .anyMatch(line -> line.contains("cannot restart until you repair access.clusterSecretFile")));
        } finally {
            thawed.complete(null);
        }
        assertThat(List.of("/health/ready", "/health/serving", "/kv/k"))
                .map(this::statusOfNode3)
                .containsOnly(503);
        assertThat(nodes.node("node3").ready().failed()).isTrue();
        assertAnswersOnTheEventBus();

        Files.writeString(secret, SECRET);

        await().atMost(PATIENCE).ignoreExceptions().until(() -> statusOfNode3("/kv/k") == 200);
        assertThat(nodes.node("node3").failure().isComplete()).isFalse();
    }
}
