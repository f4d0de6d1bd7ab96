package io.kvorum.embed;

import static io.kvorum.embed.Answers.JSON;
import static io.kvorum.embed.Answers.LINES;
import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ApiBaseline;
import io.kvorum.testing.EventSource;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** As {@link PublicAnswersTest}, for what came after 0.1.0. Much of it needs a node where the last write wins. */
class PublicLwwAnswersTest {
    private static final String VALUE = "{\"value\":\"one\"}";

    private static TestNodes nodes;

    private final Answers asked = new Answers(
            nodes.vertx("node1"), URI.create(nodes.url("node1", "/")).getPort());

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(directory).withLongTimeouts().with("node.zone=eu-1", "storage.quotas=quota/=1KiB");
        nodes.start(1);
        String ready = nodes.url("node1", "/health/ready");
        Awaitility.await().until(() -> Http.get(ready).header("X-Kvorum-Time") != null);
        Awaitility.await()
                .until(() -> Http.put(nodes.url("node1", "/kv/first"), "one", "If-None-Match", "*")
                                .status()
                        == 200);
        Awaitility.await()
                .until(() ->
                        Http.get(nodes.url("node1", "/cluster/nodes")).body().contains("eu-1"));
        Awaitility.await().until(() -> Http.get(nodes.url("node1", "/cluster/status"))
                .body()
                .matches("(?s).*\"diskUsedBytes\":\\d.*\"ready\".*"));
        Awaitility.await()
                .until(() ->
                        Http.get(nodes.url("node1", "/cluster/quotas")).body().contains("\"counting\":false"));
        Awaitility.await()
                .until(() ->
                        Http.get(nodes.url("node1", "/cluster/status")).body().contains("\"quota/\""));
        Awaitility.await()
                .until(() -> Http.get(nodes.url("node1", "/health/live")).header("X-Kvorum-Cluster-Id") != null);
        Awaitility.await()
                .until(() -> Http.get(nodes.url("node1", "/health/serving")).status() == 200);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void every_route_answers_with_all_that_it_had_in_the_release() {
        askForDocumentsAndEnds();
        askForLists();
        askForBatches();
        askWithConditions();
        askForCounters();
        askWithIds();
        askAboutQuotas();
        askAboutTheCluster();
        asked.http("GET /cluster/nodes", JSON, "");
        asked.http("GET /cluster/status", JSON, "");
        asked.http("POST /cluster/confirm", JSON, "");
        ApiBaseline.assertStillOffered(asked.lines(), "answers-lww");
    }

    private void askForDocumentsAndEnds() {
        asked.http("PUT /kv/a1", JSON, "{\"value\":{\"size\":1},\"ttl\":\"1h\"}");
        asked.http("GET /kv/a1", JSON, "");
        asked.http("PUT /kv/a2?raw&expires=2120-01-01T00:00:00Z", JSON, "{\"size\":1}");
        asked.http("GET /kv/a2?raw", JSON, "");
        asked.http("PUT /kv/a3?ttl=90", "image/png", "bytes");
        asked.http("PATCH /kv/a3?ttl=1h&returnBody=true", JSON, "");
        asked.http("PATCH /kv/a2?ttl=none", JSON, "");
        asked.http("PATCH /kv/none?ttl=1h", JSON, "");
    }

    private void askForLists() {
        asked.http("GET /kv?prefix=a&limit=2", JSON, "");
        asked.http("GET /kv?prefix=a&after=a1&values=true&r=all", JSON, "");
        asked.http("GET /kv?prefix=a&from=a2", JSON, "");
        asked.http("GET /kv?prefix=a&count=true", JSON, "");
        asked.http("GET /kv?prefix=a&delimiter=1&partial=true", JSON, "");
        asked.http("GET /kv?prefix=a&delimiter=1 in lines", LINES, "");
        asked.http("GET /kv?prefix=a&values=true in lines", LINES, "");
        asked.http("POST /backup/page?prefix=a&limit=2", JSON, "{}");
    }

    private void askForBatches() {
        asked.http("POST /kv?w=all of a put", JSON, "[{\"key\":\"b\",\"value\":1,\"ttl\":\"1h\"}]");
        asked.http("POST /kv of a get", JSON, "[{\"op\":\"get\",\"key\":\"b\",\"r\":\"all\"}]");
        asked.http("POST /kv of a patch", JSON, "[{\"op\":\"patch\",\"key\":\"b\",\"ttl\":\"2h\"}]");
        asked.http("POST /kv of a failed condition", JSON, "[{\"key\":\"b\",\"value\":2,\"ifNoneMatch\":\"*\"}]");
        asked.http("POST /kv of a delete in lines", LINES, "{\"op\":\"delete\",\"key\":\"b\",\"ifMatch\":\"*\"}\n");
        asked.http("POST /kv of a broken line", LINES, "{\n");
    }

    private void askForCounters() {
        asked.http("PATCH /kv/n?add=2&min=0&max=2&ttl=1h", JSON, "");
        asked.http("PATCH /kv/n?add=1&max=2", JSON, "");
        asked.http("PUT /kv/n?ttl=keep if present", JSON, "{\"value\":1}", "If-Match", "*");
        asked.http("GET /kv/n?wait=20s", JSON, "");
        asked.http("DELETE /kv/n?take=true", JSON, "");
        asked.http("DELETE /kv/n?take=true", JSON, "");
        asked.http("POST /kv of an add", JSON, "[{\"op\":\"patch\",\"key\":\"n\",\"add\":1}]");
        asked.http("POST /kv of a take", JSON, "[{\"op\":\"delete\",\"key\":\"n\",\"take\":true}]");
    }

    private void askWithIds() {
        asked.setNow(Long.parseLong(asked.http("GET /kv/i", JSON, "").header("X-Kvorum-Time")));
        asked.http("PATCH /kv/i?add=1&id=NOW-a&first=true", JSON, "");
        asked.http("PATCH /kv/i?add=1&id=NOW-a", JSON, "");
        asked.http("PATCH /kv/i?add=2&id=NOW-a", JSON, "");
        asked.http("PATCH /kv/i?add=1&id=1763846033123-b", JSON, "");
        asked.http("PUT /kv/j?id=1763846033123-c&first=true&window=1763846033123-1763846033223", JSON, VALUE);
        asked.http("DELETE /kv/i?take=true&id=NOW-d&done=1763846033123", JSON, "");
    }

    private void askAboutQuotas() {
        asked.http("PUT /kv/quota/q", "text/plain", "x".repeat(2048));
        asked.http("GET /cluster/quotas", JSON, "");
    }

    private void askAboutTheCluster() {
        asked.http("GET /cluster/layout", JSON, "");
        asked.http("POST /cluster/layout", JSON, "{\"zones\":true,\"dryRun\":true}");
        asked.http("POST /cluster/layout/cancel", JSON, "");
        asked.http("GET /cluster/ranges", JSON, "");
        asked.http("GET /cluster/explain/a1", JSON, "");
        asked.http("POST /cluster/tasks", JSON, "{\"id\":7,\"kind\":\"backup\",\"done\":1,\"ended\":true}");
        asked.http("GET /health/live", JSON, "");
        asked.http("GET /health/serving", JSON, "");
        asked.http("GET /console/", JSON, "");
    }

    private void askWithConditions() {
        String etag = asked.http("PUT /kv/c if absent", JSON, VALUE, "If-None-Match", "*")
                .header("ETag");
        asked.http("PUT /kv/c if absent", JSON, VALUE, "If-None-Match", "*");
        asked.http("GET /kv/c if changed", JSON, "", "If-None-Match", etag);
        asked.http("GET /kv/c?r=linearizable", JSON, "");
        asked.http("PUT /kv/c if unchanged", JSON, VALUE, "If-Match", etag);
        asked.http("DELETE /kv/c if unchanged", JSON, "", "If-Match", etag);
        asked.http("PATCH /kv/c?ttl=1h if present", JSON, "", "If-Match", "*");
        asked.http("DELETE /kv/c if present", JSON, "", "If-Match", "*");
    }

    @Test
    void every_series_of_a_quota_in_the_release_is_among_the_metrics() {
        List<String> all =
                Answers.series(Http.get(nodes.url("node1", "/metrics")).body());
        ApiBaseline.assertStillOffered(
                all.stream().filter(series -> series.contains("quota")).toList(), "metrics-quotas");
    }

    @Test
    void every_message_on_the_event_bus_is_answered_as_in_the_release() {
        JsonObject key = new JsonObject().put("key", "m1");
        JsonObject create = key.copy().put("value", new JsonObject().put("size", 1));
        create.put("ttl", "1h").put("ifNoneMatch", "*");
        asked.bus("put", create);
        asked.bus("put", create.copy().put("ttl", "2h"));
        asked.bus("get", key.copy().put("r", "linearizable"));
        asked.bus("patch", key.copy().put("expires", "2120-01-01T00:00:00Z").put("returnBody", true));
        asked.bus("put", new JsonObject().put("key", "m2").put("value", "two"));
        JsonObject prefix = new JsonObject().put("prefix", "m");
        asked.bus("list", prefix.copy().put("limit", 1));
        asked.bus("list", prefix.copy().put("after", "m1").put("values", true));
        asked.bus("list", prefix.copy().put("count", true));
        asked.bus("delete", key.copy().put("ifMatch", "*"));
        asked.bus("list", prefix.copy().put("delimiter", "2").put("partial", true));
        asked.bus("patch", key.copy().put("add", 1).put("min", 0).put("max", 1));
        asked.bus("get", key.copy().put("wait", "20s"));
        asked.bus("batch", JsonObject.of("items", JsonArray.of(key.copy().put("op", "get"))));
        asked.bus("delete", key.copy().put("take", true));
        ApiBaseline.assertStillOffered(asked.lines(), "messages-lww");
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void the_events_of_a_watch_have_all_that_they_had_in_the_release() {
        String url = nodes.url("node1", "/kv/w");
        assertThat(Http.put(url + "?ttl=1h", "one").status()).isEqualTo(200);
        JsonObject follower = asked.bus("watch", JsonObject.of("key", "w", "state", true, "values", true));
        EventBus bus = nodes.vertx("node1").eventBus();
        JsonObject pulled;
        do {
            pulled = await(bus.<JsonObject>request("kvorum.node1.kv.watch.next", follower))
                    .body();
            asked.add("watch.next", pulled);
        } while (!pulled.encode().contains("\"synced\""));
        await(bus.request("kvorum.node1.kv.watch.close", follower));

        try (EventSource events =
                new EventSource(URI.create(url).getPort(), "/kv?prefix=w&watch=true&state=true&values=true")) {
            for (String name : List.of("resync", "put", "synced")) {
                addNext(name, events);
            }
            assertThat(Http.delete(url).status()).isEqualTo(200);
            addNext("delete", events);
        }
        ApiBaseline.assertStillOffered(asked.lines(), "events");
    }

    private void addNext(String name, EventSource events) {
        EventSource.Event event = events.next(name);
        asked.add("event " + name, JsonObject.of("id", event.id(), "data", event.data()));
    }
}
