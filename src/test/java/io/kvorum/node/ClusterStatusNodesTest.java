package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.config.BuildVersion;
import io.kvorum.testing.Http;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What any member tells of all of them. */
@ExtendWith(VertxExtension.class)
class ClusterStatusNodesTest extends NodesTest {
    private Map<String, JsonObject> statusAt(String node) {
        Http.Response answer = Http.get(nodes.url(node, "/cluster/status"));
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        Map<String, JsonObject> members = new LinkedHashMap<>();
        answer.json().getJsonArray("nodes").forEach(entry -> {
            JsonObject member = (JsonObject) entry;
            members.put(member.getString("id"), member);
        });
        return members;
    }

    @Test
    @Tag("long")
    void every_member_tells_how_all_are_and_since_when_one_is_silent() {
        nodes.with("quorum.n=3", "quorum.w=3").start(3);
        assertThat(Http.put(kv("node1", "hello"), "world").status()).isEqualTo(200);
        for (String asked : List.of("node1", "node2", "node3")) {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(statusAt(asked)).hasSize(3).allSatisfy((id, member) -> {
                        assertThat(member.getString("state")).isEqualTo("up");
                        assertThat(member.getBoolean("self")).isEqualTo(id.equals(asked));
                        assertThat(member.getLong("keys")).isEqualTo(1);
                        assertThat(member.getDouble("share")).isBetween(0.2, 0.5);
                        assertThat(member.getString("version")).isEqualTo(BuildVersion.read());
                        assertThat(member.getLong("level")).isPositive();
                        assertThat(member.getJsonObject("voting"))
                                .isEqualTo(JsonObject.of("list", "0.1", "state", "ready", "detail", null));
                        assertThat(member.getJsonObject("clock").getString("state"))
                                .isEqualTo("ok");
                        assertThat(member.getLong("diskUsedBytes")).isPositive();
                        assertThat(member.getLong("diskFreeBytes")).isPositive();
                        assertThat(member.getLong("memoryUsedBytes")).isBetween(1L, member.getLong("memoryLimitBytes"));
                        assertThat(member.getJsonArray("unreachable")).isEmpty();
                        JsonObject writes = member.getJsonObject("requests").getJsonObject("write");
                        assertThat(writes.getLong("count")).isEqualTo(id.equals("node1") ? 1 : 0);
                        assertThat(writes.getJsonArray("buckets")
                                        .getJsonObject(0)
                                        .getDouble("le"))
                                .isEqualTo(0.001);
                    }));
        }

        nodes.stop("node3");
        JsonObject silent = statusAt("node2").get("node3");
        assertThat(silent.getString("state")).isEqualTo("down");
        assertThat(silent.getString("detail")).contains(nodes.address("node3"));
        assertThat(silent.getString("lastContact")).isNotEmpty();
        assertThat(silent.getValue("keys")).isNull();
        assertThat(silent.getMap()).containsEntry("unreachable", null).containsEntry("requests", null);
        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> assertThat(
                        statusAt("node1").get("node2").getJsonArray("unreachable"))
                .containsExactly("node3"));
        assertThat(statusAt("node2").get("node1").getString("state")).isEqualTo("up");
        assertThat(Http.get(nodes.url("node2", "/cluster/status")).json().getJsonObject("withoutQuorum"))
                .as("two of three replicas are enough for r=2, but not for w=3")
                .isEqualTo(JsonObject.of("read", 0.0, "write", 1.0));
    }

    @Test
    void members_of_other_versions_are_shown_as_far_as_they_tell(Vertx vertx) {
        nodes.start(1);
        String newer = member(
                vertx,
                200,
                new JsonObject().put("state", "moving").put("epoch", 99).put("moons", 3));
        String behind = member(vertx, 200, new JsonObject().put("state", "up").put("epoch", 1));
        join("newer", newer);
        join("behind", behind);

        Map<String, JsonObject> members = statusAt("node1");
        assertThat(members.get("newer").getString("state")).isEqualTo("moving");
        assertThat(members.get("newer").getValue("keys")).isNull();
        assertThat(members.get("behind").getMap())
                .containsEntry("unreachable", null)
                .containsEntry("requests", null);
        assertThat(members.get("behind").getString("state")).isEqualTo("behind");
    }

    private void join(String id, String address) {
        JsonObject member = new JsonObject().put("id", id).put("address", address);
        assertThat(Http.post(nodes.url("node1", "/cluster/join"), member).status())
                .isEqualTo(200);
    }

    /** Somebody who answers so to all questions, whoever is meant; yields the address. */
    private static String member(Vertx vertx, int status, JsonObject answer) {
        HttpServer server = await(vertx.createHttpServer()
                .requestHandler(request -> request.response()
                        .setStatusCode(status)
                        .putHeader("X-Kvorum-Node", request.getHeader("X-Kvorum-Receiver"))
                        .end(answer.encode()))
                .listen(0, "127.0.0.1"));
        return "127.0.0.1:" + server.actualPort();
    }

    @Test
    void status_names_the_settings_that_differ_after_a_member_has_restarted_with_others() {
        nodes.with("quorum.n=2").start(2);
        assertThat(warnings()).isEmpty();

        nodes.stop("node2");
        nodes.with("quorum.n=2", "quorum.w=1", "quorum.r=1", "conflicts=siblings", "limits.valueBytes=2000")
                .start("node2");

        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> assertThat(String.join("\n", warnings()))
                .hasLineCount(3)
                .contains(
                        "conflicts differs between nodes (node1: lww; node2: siblings)",
                        "limits.valueBytes differs between nodes (node1: 1048576; node2: 2000)",
                        "(node1: W=2 R=2; node2: W=1 R=1), so with N=2 a read can miss"));
    }

    private List<String> warnings() {
        return Http.get(nodes.url("node1", "/cluster/status")).json().getJsonArray("warnings").stream()
                .map(String::valueOf)
                .toList();
    }
}
