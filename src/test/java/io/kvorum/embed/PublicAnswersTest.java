package io.kvorum.embed;

import static io.kvorum.embed.Answers.JSON;
import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.ClusterId;
import io.kvorum.config.ConfigLoader;
import io.kvorum.testing.ApiBaseline;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.Http;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Programs that were written against the released build find in today's answers and metrics all that they look for. */
@ExtendWith(VertxExtension.class)
class PublicAnswersTest {
    @TempDir
    static Path directory;

    private static final List<EmbeddedKvorum> NODES = new ArrayList<>();
    private static Vertx vertx;

    /** Three nodes that keep siblings: no answer lacks anything that one under {@code lww} has. */
    @BeforeAll
    static void start(Vertx provided) {
        vertx = provided;
        List<Integer> ports = FreePorts.allocate(3);
        List<Future<EmbeddedKvorum>> starting = new ArrayList<>();
        for (int port : ports) {
            JsonArray peers = new JsonArray();
            ports.stream().filter(other -> other != port).forEach(other -> peers.add(member(ports, other)));
            JsonObject config = new JsonObject()
                    .put("conflicts", "siblings")
                    .put("node", new JsonObject().put("id", id(ports, port)).put("dataDir", directory.toString()))
                    .put("http", new JsonObject().put("port", port))
                    .put("cluster", new JsonObject().put("peers", peers));
            starting.add(EmbeddedKvorum.start(vertx, ConfigLoader.fromJson(config)));
        }
        starting.forEach(started -> NODES.add(await(started)));
        Awaitility.await().until(() -> Http.get(url("/kv/none?r=all")).status() == 404);
        Awaitility.await().until(() -> Http.get(url("/cluster/nodes")).json().getJsonArray("nodes").stream()
                .allMatch(member -> ((JsonObject) member).getString("lastContact") != null));
        Awaitility.await().until(() -> Http.get(url("/health/live")).header(ClusterId.HEADER) != null);
    }

    private static String id(List<Integer> ports, int port) {
        return "node" + (ports.indexOf(port) + 1);
    }

    private static JsonObject member(List<Integer> ports, int port) {
        return new JsonObject().put("id", id(ports, port)).put("address", "localhost:" + port);
    }

    @AfterAll
    static void stop() {
        NODES.forEach(node -> await(node.stop()));
    }

    private static String url(String path) {
        return "http://localhost:" + NODES.get(0).port() + path;
    }

    @Test
    void every_route_answers_with_all_that_it_had_in_the_release() {
        Answers asked = new Answers(vertx, NODES.get(0).port());
        asked.http("PUT /kv/a", JSON, "{\"value\":\"one\"}");
        asked.http("GET /kv/a", JSON, "");
        asked.http("HEAD /kv/a", JSON, "");
        asked.http("GET /internal/fetch/a", JSON, "");
        asked.http("PUT /kv/a?w=all&timeoutMs=20000&returnBody=true", "image/png", "two");
        asked.http("GET /kv/a?r=all", JSON, "");
        asked.http("DELETE /kv/a?w=quorum", JSON, "");
        asked.http("GET /kv/a?r=quorum&timeoutMs=20000", JSON, "");
        asked.http("GET /kv/a?r=4", JSON, "");
        asked.http("POST /kv/a", JSON, "{}");
        asked.http("GET /cluster/nodes", JSON, "");
        asked.http("GET /cluster/ring", JSON, "");
        asked.http("GET /cluster/owners/a", JSON, "");
        asked.http("POST /cluster/join", JSON, "{\"id\":\"node1\",\"address\":\"localhost:1\"}");
        asked.http("POST /cluster/leave", JSON, "{\"id\":\"none\"}");
        asked.http("GET /health", JSON, "");
        asked.http("GET /health/live", JSON, "");
        asked.http("GET /health/ready", JSON, "");
        asked.http("GET /metrics", JSON, "");
        ApiBaseline.assertStillOffered(asked.lines(), "answers");
    }

    @Test
    void every_message_on_the_event_bus_is_answered_as_in_the_release() {
        Answers asked = new Answers(vertx, NODES.get(0).port());
        JsonObject key = new JsonObject().put("key", "b");
        asked.bus("put", key.copy().put("value", "one").put("w", "all").put("timeoutMs", 20_000));
        asked.bus("get", key.copy().put("r", "all"));
        asked.bus(
                "put",
                key.copy()
                        .put("valueBase64", "/w==")
                        .put("contentType", "image/png")
                        .put("returnBody", true));
        asked.bus("get", key);
        asked.bus("delete", key);
        asked.bus("get", key.copy().put("r", "quorum"));
        asked.bus("get", key.copy().put("r", 4));
        ApiBaseline.assertStillOffered(asked.lines(), "messages");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no file descriptors to count")
    void every_series_of_the_release_is_among_the_metrics() {
        assertThat(Http.put(url("/kv/c"), "one").status()).isEqualTo(200);
        ApiBaseline.assertStillOffered(Answers.series(Http.get(url("/metrics")).body()), "metrics");
    }
}
