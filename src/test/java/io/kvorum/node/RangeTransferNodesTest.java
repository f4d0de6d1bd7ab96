package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Coverage;
import io.kvorum.testing.Http;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class RangeTransferNodesTest extends NodesTest {
    private static final int KEYS = Coverage.byDepth(40, 150);

    private final AtomicBoolean reading = new AtomicBoolean(true);

    private void start(int count) {
        nodes.start(count);
        for (int i = 0; i < KEYS; i++) {
            assertThat(Http.put(kv("node" + (1 + i % count), "k" + i), "v" + i).status())
                    .isEqualTo(200);
        }
    }

    /** A quorum that could not be reached for a moment says so with 503; only a value that was there is never missing. */
    private static void assertNeverNotFound(Map<Integer, Integer> statuses) {
        assertThat(statuses).containsKey(200);
        assertThat(statuses.keySet()).isSubsetOf(200, 503);
    }

    @AfterEach
    void stopReading() {
        reading.set(false);
    }

    @Test
    void nothing_is_ever_not_found_while_a_node_joins_and_afterwards_each_holds_what_it_owns() {
        nodes.withLongTimeouts();
        start(3);
        CompletableFuture<Map<Integer, Integer>> statuses = readAll("node1", "node2", "node3");
        nodes.join("node4", "node1");
        CompletableFuture<Map<Integer, Integer>> newcomer = readAll("node4");
        awaitSettled("node1", "node2", "node3", "node4");
        assertThat(held("node4")).isNotEmpty().hasSize(owned("node4").size());
        for (String node : List.of("node1", "node2", "node3")) {
            List<String> others = notOwned(node);
            nodes.fastForwardUntil(
                    Duration.ofSeconds(10), () -> others.stream().allMatch(key -> held(node, key) == null));
        }
        reading.set(false);
        assertNeverNotFound(statuses.join());
        assertNeverNotFound(newcomer.join());
        assertThat(Http.get(nodes.url("node4", "/metrics")).body())
                .contains("kvorum_transfer_pending 0.0")
                .doesNotContain("kvorum_transfer_records_total 0.0");
    }

    @Test
    void nothing_is_ever_not_found_while_a_node_leaves_and_the_others_hold_what_they_own() {
        start(4);
        CompletableFuture<Map<Integer, Integer>> statuses = readAll("node1", "node2", "node3");
        Http.post(nodes.url("node1", "/cluster/leave"), new JsonObject().put("id", "node4"));
        awaitSettled("node1", "node2", "node3", "node4");
        nodes.stop("node4");
        for (String node : List.of("node1", "node2", "node3")) {
            assertThat(owned(node)).hasSize(KEYS);
            assertThat(held(node)).hasSize(KEYS);
        }
        reading.set(false);
        assertNeverNotFound(statuses.join());
    }

    @Test
    void a_node_on_a_new_disk_waits_for_none_that_left_and_was_stopped() throws IOException {
        start(4);
        Http.post(nodes.url("node1", "/cluster/leave"), new JsonObject().put("id", "node4"));
        awaitSettled("node1", "node2", "node3");
        nodes.stop("node4");
        nodes.stop("node3");
        Files.move(directory.resolve("node3"), directory.resolve("lost"));

        nodes.start("node3");

        await().atMost(PATIENCE).until(() -> held("node3").size() == KEYS && !pending("node3"));
        for (int i = 0; i < KEYS; i++) {
            assertThat(Http.get(kv("node3", "k" + i)).status()).isEqualTo(200);
        }
    }

    @Test
    void a_join_that_a_stop_of_the_joiner_interrupted_goes_on_after_its_restart() {
        start(3);
        // With two of the three sources gone the joiner can learn the list and cannot receive enough.
        nodes.stop("node2");
        nodes.stop("node3");
        // While node1 takes them to be up, it lets a newcomer wait for a move.
        await().atMost(PATIENCE)
                .until(() -> Http.get(nodes.url("node1", "/health")).json().getInteger("reachable") == 1);
        nodes.join("node4", "node1");
        assertThat(pending("node4")).isTrue();
        nodes.stop("node4");
        nodes.start("node2");
        nodes.start("node3");
        CompletableFuture<Map<Integer, Integer>> statuses = readAll("node1", "node2", "node3");
        nodes.start("node4");
        awaitSettled("node1", "node2", "node3", "node4");
        assertThat(held("node4")).isNotEmpty().hasSize(owned("node4").size());
        reading.set(false);
        assertNeverNotFound(statuses.join());
    }

    /** The joiner cannot receive what two of the old replicas hold, and the third one missed it: nobody may say 404. */
    @Test
    void keys_that_a_joiner_has_not_received_are_unavailable_and_never_not_found() {
        // No room for redelivery, so node3 goes on missing what is written without it.
        nodes.with("limits.hintRecords=0").start(3);
        nodes.stop("node3");
        for (int i = 0; i < 50; i++) {
            assertThat(Http.put(kv("node1", "k" + i), "v").status()).isEqualTo(200);
        }
        nodes.stop("node1");
        nodes.stop("node2");
        nodes.start("node3");
        nodes.join("node4", "node3");
        assertThat(pending("node4")).isTrue();
        for (int i = 0; i < 50; i++) {
            assertThat(Http.get(kv("node3", "k" + i)).status()).isEqualTo(503);
            assertThat(Http.get(kv("node4", "k" + i)).status()).isEqualTo(503);
        }
        assertThat(Http.get(nodes.url("node4", "/internal/fetch/k0")).status()).isEqualTo(404);
        nodes.start("node1");
        nodes.start("node2");
        awaitSettled("node4");
        for (int i = 0; i < 50; i++) {
            assertThat(Http.get(kv("node4", "k" + i)).status()).isEqualTo(200);
        }
    }

    @Test
    void whoever_stays_to_the_last_has_every_acknowledged_write_also_those_it_missed() {
        // No room for redelivery, so node1 goes on missing what is written without it.
        nodes.with("limits.hintRecords=0").start(3);
        nodes.stop("node1");
        for (int i = 0; i < KEYS; i++) {
            assertThat(Http.put(kv("node2", "k" + i), "v").status()).isEqualTo(200);
        }
        nodes.start("node1");

        for (String leaver : List.of("node2", "node3")) {
            Http.post(nodes.url("node1", "/cluster/leave"), new JsonObject().put("id", leaver));
            awaitSettled("node1", "node3");
            nodes.stop(leaver);
        }

        assertThat(held("node1")).hasSize(KEYS);
    }

    @Test
    void writes_acked_while_a_node_joins_are_read_at_once_from_every_node() {
        start(3);
        List<String> old = List.of(nodes.url("node1", ""), nodes.url("node2", ""), nodes.url("node3", ""));
        CompletableFuture<Void> joining = CompletableFuture.runAsync(() -> nodes.join("node4", "node2"));
        int written = 0;
        while (written < 100 || !joining.isDone()) {
            String key = "/kv/new" + written;
            assertThat(Http.put(old.get(written % 3) + key, "v").status()).isEqualTo(200);
            assertThat(Http.get(old.get((written + 1) % 3) + key).status()).isEqualTo(200);
            written++;
        }
        joining.join();
        awaitSettled("node4");
        for (int i = 0; i < written; i++) {
            assertThat(Http.get(kv("node4", "new" + i)).status()).isEqualTo(200);
        }
    }

    /** Reads all keys round after round from these nodes; yields how often each status came. */
    private CompletableFuture<Map<Integer, Integer>> readAll(String... ids) {
        List<String> urls = new ArrayList<>();
        for (String id : ids) {
            urls.add(kv(id, "k"));
        }
        return CompletableFuture.supplyAsync(() -> {
            Map<Integer, Integer> statuses = new TreeMap<>();
            for (int i = 0; reading.get() || i < KEYS; i++) {
                String url = urls.get(i % urls.size()) + i % KEYS;
                statuses.merge(Http.get(url).status(), 1, Integer::sum);
            }
            return statuses;
        });
    }

    private void awaitSettled(String... ids) {
        for (String id : ids) {
            await(id).atMost(PATIENCE).until(() -> !pending(id));
        }
    }

    private boolean pending(String id) {
        return Http.get(nodes.url(id, "/health")).json().getBoolean("transferring");
    }

    /** Of the keys that the node is a replica of. */
    private List<String> owned(String id) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> "k" + i)
                .filter(key -> owners(key).contains(id))
                .toList();
    }

    private List<String> notOwned(String id) {
        List<String> owned = owned(id);
        return IntStream.range(0, KEYS)
                .mapToObj(i -> "k" + i)
                .filter(key -> !owned.contains(key))
                .toList();
    }

    /** Of the keys that the node is a replica of, those that it has on its own disk. */
    private List<String> held(String id) {
        return owned(id).stream().filter(key -> held(id, key) != null).toList();
    }
}
