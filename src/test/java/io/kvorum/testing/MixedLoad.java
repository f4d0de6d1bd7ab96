package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.testing.NodeApi.Response;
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
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String ITEMS = "items/";
    private static final int KEPT_ITEMS = 10;
    private static final Duration THINK_TIME = Duration.ofMillis(50);

    private final SteadyClients steadyClients;
    private final Load load = new Load(TIMEOUT);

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

    private volatile int iterations;

    /** @param watchClientOptions the options of the watch's client, which fails over between its nodes by itself */
    public MixedLoad(List<NodeApi> nodes, KvClientOptions watchClientOptions) {
        this.nodes = nodes;
        watchAt(watchClientOptions);
        steadyClients = new SteadyClients("plain", nodes);
        load.startWorker(THINK_TIME, unused -> runIteration());
    }

    /** Resumes the watch at other nodes, as a client does when a load balancer drains its node. */
    public void watchAt(KvClientOptions watchClientOptions) {
        if (watcher != null) {
            watcher.close();
        }
        watcher = KvClient.connect(watchClientOptions);
        var unused = watcher.watch(WatchOptions.ofPrefix(ITEMS).since(lastEventId), this::onWatchEvent);
    }

    private void onWatchEvent(WatchEvent event) {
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

    private void runIteration() {
        if (!nodes.isEmpty()) {
            int iteration = iterations + 1;
            incrementCounter(iteration);
            writeConditionally(iteration);
            changeItems(iteration);
            assertThat(listItems()).as("listed in iteration %d", iteration).isEqualTo(items);
            iterations = iteration;
        }
    }

    private void incrementCounter(int iteration) {
        assertThat(call("PATCH", "/kv/counter?add=1", Map.of(), null)
                        .body()
                        .path("value")
                        .asInt())
                .as("the counter")
                .isEqualTo(iteration);
    }

    private void writeConditionally(int iteration) {
        Map<String, String> condition = etag == null ? Map.of("If-None-Match", "*") : Map.of("If-Match", etag);
        etag = call("PUT", "/kv/guarded", condition, "turn " + iteration).etag();
    }

    private void changeItems(int iteration) {
        String item = itemKey(iteration);
        call("PUT", "/kv/" + item, Map.of(), "item");
        items.add(item);
        if (items.size() > KEPT_ITEMS) {
            call("DELETE", "/kv/" + items.remove(0), Map.of(), null);
        }
    }

    private List<String> listItems() {
        return call("GET", "/kv?prefix=" + ITEMS, Map.of(), null).body().findValuesAsText("key");
    }

    /** Sends a request to the next node in round-robin order, without retries, and asserts that it succeeds. */
    private Response call(String method, String target, Map<String, String> headers, String valueOrNull) {
        NodeApi node = nodes.get(calls++ % nodes.size());
        Response response = node.call(
                method,
                target,
                headers,
                valueOrNull == null
                        ? null
                        : JsonNodeFactory.instance.objectNode().put("value", valueOrNull),
                TIMEOUT);
        assertThat(response.status())
                .as("%s %s at %s: %s", method, target, node.base(), response.text())
                .isEqualTo(200);
        return response;
    }

    /** Routes all further requests to the given nodes. Waits for the requests in flight first. */
    public void routeTo(List<NodeApi> targets) {
        steadyClients.routeTo(targets);
        load.whilePaused(() -> nodes = targets);
    }

    /** Waits until a few more requests of each kind have completed and the watch has caught up. Fails if any request has failed. */
    public void awaitProgress() {
        int wanted = iterations + 3;
        steadyClients.awaitProgress();
        load.await("iterations", () -> iterations >= wanted);
        String item = itemKey(wanted);
        load.await("the watch", () -> watched.stream().anyMatch(key -> key.compareTo(item) >= 0));
    }

    private static String itemKey(int iteration) {
        return ITEMS + "%06d".formatted(iteration);
    }

    /** Stops the load, verifies the written data through the given node, and waits for the watch to converge. */
    public void assertNothingFailedOrLost(NodeApi node) {
        awaitProgress();
        steadyClients.assertNothingFailedOrLost(node);
        routeTo(List.of());
        load.assertNothingFailed();
        assertThat(node.get("guarded").value()).isEqualTo("turn " + iterations);
        await("the watch").atMost(TIMEOUT).untilAsserted(() -> assertThat(watched)
                .containsExactlyInAnyOrderElementsOf(items));
    }

    @Override
    public void close() {
        load.stop();
        steadyClients.close();
        watcher.close();
    }
}
