package io.kvorum.embed;

import static io.kvorum.embed.Answers.JSON;
import static io.kvorum.embed.Answers.LINES;

import io.kvorum.testing.Http;
import io.kvorum.testing.PublicList;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** As {@link PublicAnswersTest}, for what came with 0.2.0: documents, ends, lists, batches, conditions and the status of members. */
class PublicLwwAnswersTest {
    private static final String VALUE = "{\"value\":\"one\"}";

    private static TestNodes nodes;

    private final Answers asked = new Answers(
            nodes.vertx("node1"), URI.create(nodes.url("node1", "/")).getPort());

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(directory).with("node.zone=eu-1");
        nodes.start(1);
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
        asked.http("GET /cluster/nodes", JSON, "");
        asked.http("GET /cluster/status", JSON, "");
        asked.http("POST /cluster/confirm", JSON, "");
        PublicList.mustBeAmong(asked.lines(), "answers-lww");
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
        asked.http("GET /kv?prefix=a&count=true", JSON, "");
        asked.http("GET /kv?prefix=a&values=true in lines", LINES, "");
    }

    private void askForBatches() {
        asked.http("POST /kv?w=all of a put", JSON, "[{\"key\":\"b\",\"value\":1,\"ttl\":\"1h\"}]");
        asked.http("POST /kv of a get", JSON, "[{\"op\":\"get\",\"key\":\"b\",\"r\":\"all\"}]");
        asked.http("POST /kv of a patch", JSON, "[{\"op\":\"patch\",\"key\":\"b\",\"ttl\":\"2h\"}]");
        asked.http("POST /kv of a failed condition", JSON, "[{\"key\":\"b\",\"value\":2,\"ifNoneMatch\":\"*\"}]");
        asked.http("POST /kv of a delete in lines", LINES, "{\"op\":\"delete\",\"key\":\"b\",\"ifMatch\":\"*\"}\n");
        asked.http("POST /kv of a broken line", LINES, "{\n");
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
        PublicList.mustBeAmong(asked.lines(), "messages-lww");
    }
}
