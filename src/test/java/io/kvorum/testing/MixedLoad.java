package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.testing.NodeApi.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A workload that covers the main kinds of request, none of which may fail. It runs {@link SteadyClients} and one more client. In each
 * iteration, that client increments a counter, does a conditional write, creates an item, deletes an old one, and lists the items. It
 * is the only writer of those keys, so it can predict every response. A watch mirrors the items.
 */
public final class MixedLoad implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String ITEMS = "items/";
    private static final int KEPT_ITEMS = 10;
    private static final Duration THINK_TIME = Duration.ofMillis(50);

    private final SteadyClients plain;
    private final Load load = new Load(PATIENCE);

    /** The keys of the items that exist according to the watch. */
    private final Set<String> watched = ConcurrentHashMap.newKeySet();

    /** The keys of the items that must exist, oldest first. */
    private final List<String> items = new ArrayList<>();

    /** The nodes that receive requests. The list is replaced only while the load is paused. */
    private List<NodeApi> nodes;

    private KvConnection watcher;
    private volatile String lastEventId;
    private int calls;

    /** The ETag of the last conditional write, or null before the first. */
    private String etag;

    private volatile int turns;

    /** @param watching the options of the watch's client, which fails over between its nodes by itself */
    public MixedLoad(List<NodeApi> nodes, KvClientOptions watching) {
        this.nodes = nodes;
        watchAt(watching);
        plain = new SteadyClients("plain", nodes);
        load.repeat(THINK_TIME, unused -> takeTurn());
    }

    /** Resumes the watch at other nodes, as a client does when a load balancer drains its node. */
    public void watchAt(KvClientOptions watching) {
        if (watcher != null) {
            watcher.close();
        }
        watcher = KvClient.connect(watching);
        var unused = watcher.watch(WatchOptions.ofPrefix(ITEMS).since(lastEventId), this::follow);
    }

    private void follow(WatchEvent event) {
        switch (event.type()) {
            case PUT -> watched.add(event.key());
            case DELETE, EXPIRE -> watched.remove(event.key());
            case RESYNC -> watched.clear();
            default -> {}
        }
        if (event.id() != null) {
            lastEventId = event.id();
        }
    }

    private void takeTurn() {
        if (!nodes.isEmpty()) {
            int turn = turns + 1;
            add(turn);
            replace(turn);
            changeItems(turn);
            assertThat(listed()).as("listed in iteration %d", turn).isEqualTo(items);
            turns = turn;
        }
    }

    private void add(int turn) {
        assertThat(call("PATCH", "/kv/counter?add=1", Map.of(), null)
                        .body()
                        .path("value")
                        .asInt())
                .as("the counter")
                .isEqualTo(turn);
    }

    private void replace(int turn) {
        Map<String, String> condition = etag == null ? Map.of("If-None-Match", "*") : Map.of("If-Match", etag);
        etag = call("PUT", "/kv/guarded", condition, "turn " + turn).etag();
    }

    private void changeItems(int turn) {
        String item = item(turn);
        call("PUT", "/kv/" + item, Map.of(), "item");
        items.add(item);
        if (items.size() > KEPT_ITEMS) {
            call("DELETE", "/kv/" + items.remove(0), Map.of(), null);
        }
    }

    private List<String> listed() {
        return call("GET", "/kv?prefix=" + ITEMS, Map.of(), null).body().findValuesAsText("key");
    }

    /** Sends a request to the next node in round-robin order, without retries, and asserts that it succeeds. */
    private Answer call(String method, String target, Map<String, String> headers, String valueOrNull) {
        NodeApi node = nodes.get(calls++ % nodes.size());
        Answer answer = node.call(
                method,
                target,
                headers,
                valueOrNull == null
                        ? null
                        : JsonNodeFactory.instance.objectNode().put("value", valueOrNull),
                PATIENCE);
        assertThat(answer.status())
                .as("%s %s at %s: %s", method, target, node.base(), answer.text())
                .isEqualTo(200);
        return answer;
    }

    /** Routes all further requests to the given nodes. Waits for the requests in flight first. */
    public void use(List<NodeApi> others) {
        plain.use(others);
        load.whilePaused(() -> nodes = others);
    }

    /** Waits until a few more requests of each kind have completed and the watch has caught up. Fails if any request has failed. */
    public void awaitProgress() {
        int wanted = turns + 3;
        plain.awaitProgress();
        load.await("iterations", () -> turns >= wanted);
        String item = item(wanted);
        load.await("the watch", () -> watched.stream().anyMatch(key -> key.compareTo(item) >= 0));
    }

    private static String item(int turn) {
        return ITEMS + "%06d".formatted(turn);
    }

    /** Stops the load, verifies the written data through the given node, and waits for the watch to converge. */
    public void assertNothingFailedOrLost(NodeApi node) {
        awaitProgress();
        plain.assertNothingFailedOrLost(node);
        use(List.of());
        load.assertNothingFailed();
        assertThat(node.get("guarded").value()).isEqualTo("turn " + turns);
        await("the watch").atMost(PATIENCE).untilAsserted(() -> assertThat(watched)
                .containsExactlyInAnyOrderElementsOf(items));
    }

    @Override
    public void close() {
        load.stop();
        plain.close();
        watcher.close();
    }
}
