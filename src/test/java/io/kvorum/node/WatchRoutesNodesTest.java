package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.Addresses;
import io.kvorum.testing.EventSource;
import io.kvorum.testing.EventSource.Event;
import io.kvorum.testing.Http;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.TestNodes;
import io.vertx.core.Future;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches and waiting reads on real nodes, as programs without Kvorum's client use them. */
class WatchRoutesNodesTest {
    private static final String WATCH = "/kv?prefix=app/&watch=true&state=true&values=true";

    @TempDir
    Path directory;

    private static void put(TestNodes nodes, String node, String target, String value) {
        assertThat(Http.put(nodes.url(node, target), value).status()).isEqualTo(200);
    }

    private static Future<JsonObject> ask(TestNodes nodes, String address, JsonObject message) {
        return nodes.vertx("node1")
                .eventBus()
                .<JsonObject>request(new Addresses("node1").kv(address), message)
                .map(Message::body);
    }

    private static void awaitFollowers(TestNodes nodes, String node, int followers) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(20))
                .until(() -> RawHttp.send(nodes.node(node).port(), "GET", "/metrics", null)
                        .text()
                        .contains("\nkvorum_followers " + followers + ".0"));
    }

    @Test
    void a_stream_ends_with_its_node_and_resumes_on_another_where_a_wait_hears_of_a_write() {
        try (TestNodes nodes = new TestNodes(directory).withLongTimeouts()) {
            nodes.start(3);
            put(nodes, "node2", "/kv/app/a", "one");
            String id;
            try (EventSource stream = new EventSource(nodes.node("node1").port(), WATCH)) {
                assertThat(stream.next("resync").id()).isNotNull();
                assertThat(stream.next("put").data().getString("value")).isEqualTo("one");
                id = stream.next("synced").id();
                put(nodes, "node3", "/kv/app/b", "two");
                assertThat(stream.next("put").data().getString("key")).isEqualTo("app/b");

                nodes.stop("node1");

                List<String> last = new ArrayList<>();
                for (Event event = stream.next(); event != null; event = stream.next()) {
                    last.add(event.name());
                    id = event.id() == null ? id : event.id();
                }
                assertThat(last).endsWith("stale");
            }
            int port = nodes.node("node2").port();
            try (RawHttp wait = new RawHttp(port)) {
                wait.write(RawHttp.request("GET", "/kv/app/c?wait=60s&raw", null));
                awaitFollowers(nodes, "node2", 1);
                put(nodes, "node3", "/kv/app/c", "three");
                assertThat(wait.read().text()).isEqualTo("three");
            }
            try (EventSource resumed = new EventSource(port, WATCH, "Last-Event-ID", id)) {
                List<String> keys = new ArrayList<>();
                for (Event event = resumed.next(); !event.name().equals("synced"); event = resumed.next()) {
                    keys.add(event.data().getString("key"));
                }
                assertThat(keys).contains("app/c");
            }
        }
    }

    @Test
    void the_event_bus_watches_and_waits() {
        try (TestNodes nodes = new TestNodes(directory).withLongTimeouts()) {
            nodes.start(1);
            put(nodes, "node1", "/kv/app/a", "one");
            JsonObject follower = await(ask(nodes, "watch", JsonObject.of("key", "app/a", "state", true)));
            List<JsonObject> events = new ArrayList<>();
            while (events.size() < 3) {
                await(ask(nodes, "watch.next", follower))
                        .getJsonArray("events")
                        .forEach(event -> events.add((JsonObject) event));
            }
            assertThat(events).map(event -> event.getString("event")).startsWith("resync", "put", "synced");

            String etag = events.get(1).getString("etag");
            Future<JsonObject> ended =
                    ask(nodes, "get", JsonObject.of("key", "app/a", "wait", "25s", "ifNoneMatch", etag));
            awaitFollowers(nodes, "node1", 2);
            await(ask(nodes, "patch", JsonObject.of("key", "app/a", "ttl", "1h")));
            assertThat(await(ended).getString("etag")).isNotNull().isNotEqualTo(etag);

            await(ask(nodes, "watch.close", follower));
            awaitFollowers(nodes, "node1", 0);
        }
    }
}
