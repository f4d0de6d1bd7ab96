package io.kvorum.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.cluster.Sickness;
import io.kvorum.request.Attempt;
import io.kvorum.runtime.VertxNetty;
import io.kvorum.testing.Http;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What callers and operators see of a real node that is paused or full. */
class SickNodesTest {
    private static final String FULL_DISK = "limits.diskReserveBytes=" + (1L << 40);
    private static final String NDJSON = "application/x-ndjson";
    private static final byte[] ITEM = "{\"op\":\"put\",\"key\":\"order\",\"value\":\"pending\"}\n".getBytes(UTF_8);
    private static final List<byte[]> WRITES = List.of(
            RawHttp.request("PUT", "/kv/order", "pending".getBytes(UTF_8), "Content-Type", "text/plain"),
            RawHttp.request("DELETE", "/kv/order", null),
            RawHttp.request("POST", "/kv", ITEM, "Content-Type", NDJSON),
            RawHttp.request("POST", "/kv", ITEM, "Content-Type", NDJSON, "X-Kvorum-Buffer", "true"));

    private TestNodes nodes;

    @BeforeEach
    void prepare(@TempDir Path directory) {
        nodes = new TestNodes(directory).withLongTimeouts();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Http.Response get(String node, String path) {
        return Http.get(nodes.url(node, path));
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    private void payOrder() {
        until(() -> Http.put(nodes.url("node1", "/kv/order"), "paid").status() == 200);
    }

    /** Blocks all event loops of node1 until the result is completed. */
    private CompletableFuture<Void> pause() {
        CompletableFuture<Void> wake = new CompletableFuture<>();
        VertxNetty.eventLoops(nodes.vertx("node1")).forEach(loop -> {
            CompletableFuture<Void> blocked = new CompletableFuture<>();
            loop.execute(() -> {
                blocked.complete(null);
                wake.join();
            });
            blocked.join();
        });
        return wake;
    }

    private RawHttp send(byte[] request) {
        RawHttp connection = new RawHttp(nodes.node("node1").port());
        connection.write(request);
        return connection;
    }

    private double abandonedRequests() {
        return get("node1", "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("kvorum_http_requests_seconds_count") && line.contains("\"499\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void writes_whose_callers_hung_up_during_the_shortest_pause_are_not_applied() {
        nodes.start(1);
        payOrder();
        CompletableFuture<Void> wake = pause();
        WRITES.forEach(write -> send(write).close());
        wake.complete(null);

        until(() -> abandonedRequests() == WRITES.size());
        // The log commits in order, so whatever was applied is visible after this.
        assertThat(Http.put(nodes.url("node1", "/kv/later"), "x").status()).isEqualTo(200);
        assertThat(get("node1", "/kv/order").body()).contains("paid");
    }

    @Test
    void writes_that_waited_through_a_long_pause_are_refused_although_their_connections_are_open() {
        nodes.with("quorum.timeoutMs=1000", "quorum.peerTimeoutMs=1000").start(1);
        payOrder();
        CompletableFuture<Void> wake = pause();
        List<RawHttp> waiting = WRITES.stream().map(this::send).toList();
        await().pollDelay(Duration.ofSeconds(1)).until(() -> wake.complete(null));

        for (RawHttp connection : waiting) {
            try (connection) {
                assertThat(new String(connection.read().body(), UTF_8)).contains("deadline_expired", "was paused");
            }
        }
        assertThat(get("node1", "/kv/order?timeoutMs=20000").body()).contains("paid");
        payOrder();
    }

    @Test
    @Tag("medium")
    void full_node_is_named_everywhere_and_leaves_the_load_balancer_only_while_the_others_are_healthy() {
        nodes.withPerNode(id -> id.equals("node1") ? List.of(FULL_DISK) : List.of())
                .start(3);
        until(() -> get("node1", "/health/usable").body().contains("disk-full"));
        until(() -> get("node1", "/health/serving").status() == 200);
        until(() -> get("node3", "/health/usable").status() == 200);

        assertThat(get("node1", "/health/live").header(Sickness.HEADER)).isNotNull();
        assertThat(get("node1", "/health/live").header(Attempt.TIME_HEADER)).containsOnlyDigits();
        assertThat(get("node1", "/metrics").body()).contains("kvorum_sick{reason=\"disk-full\"} 1");
        JsonObject status = get("node3", "/cluster/status").json();
        JsonObject full = status.getJsonArray("nodes").getJsonObject(0);
        assertThat(full.getString("state")).isEqualTo("disk-full");
        assertThat(full.getString("detail")).contains("node1", "its disk is full");
        assertThat(List.of("read", "write", "conditional"))
                .map(kind ->
                        status.getJsonObject("tolerates").getJsonObject(kind).getInteger("nodes"))
                .containsExactly(1, 0, 0);

        nodes.stop("node2");
        nodes.withPerNode(id -> List.of(FULL_DISK)).start("node2");
        until(() -> get("node3", "/cluster/status")
                .json()
                .getJsonArray("nodes")
                .getJsonObject(1)
                .getString("state")
                .equals("disk-full"));
        until(() -> get("node1", "/health/usable").status() == 200
                && get("node2", "/health/usable").status() == 200);
    }
}
