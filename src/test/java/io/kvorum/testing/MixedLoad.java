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
 * {@link SteadyClients}, and beside them one client that in each turn adds to a counter, replaces a value under a condition, creates an
 * item, deletes an older one, and lists the items. It is the only writer of these, so it knows every answer beforehand. A watch follows
 * the items.
 */
public final class MixedLoad implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String ITEMS = "items/";
    private static final int KEPT_ITEMS = 10;
    private static final Duration THINK_TIME = Duration.ofMillis(50);

    private final SteadyClients plain;
    private final Load load = new Load(PATIENCE);
    private final Set<String> watched = ConcurrentHashMap.newKeySet();
    private final List<String> items = new ArrayList<>();
    private List<NodeApi> nodes;
    private KvConnection watcher;
    private volatile String lastEventId;
    private int calls;
    private String etag;
    private volatile int turns;

    /** @param watching where the watch may go; it moves on by itself when a node stops */
    public MixedLoad(List<NodeApi> nodes, KvClientOptions watching) {
        this.nodes = nodes;
        watchAt(watching);
        plain = new SteadyClients("plain", nodes);
        load.repeat(THINK_TIME, unused -> takeTurn());
    }

    /** Resumes the watch at other nodes, as a client does whose load balancer has dropped the one that it was at. */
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
            assertThat(listed()).as("listed in turn %d", turn).isEqualTo(items);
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

    /** Each call goes to the next node, once. */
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

    /** Returns when no request is under way at any other node. */
    public void use(List<NodeApi> others) {
        plain.use(others);
        load.whilePaused(() -> nodes = others);
    }

    /** Waits for some more requests of each kind, and until the watch has told of them; fails if any has failed so far. */
    public void awaitProgress() {
        int wanted = turns + 3;
        plain.awaitProgress();
        load.await("turns", () -> turns >= wanted);
        String item = item(wanted);
        load.await("the watch", () -> watched.stream().anyMatch(key -> key.compareTo(item) >= 0));
    }

    private static String item(int turn) {
        return ITEMS + "%06d".formatted(turn);
    }

    /** Ends the load, reads all that was written through this node, and waits until the watch has told of the last change. */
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
