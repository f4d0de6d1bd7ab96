package io.kvorum.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.bus.CoordinatorMessages.Confirm;
import io.kvorum.bus.CoordinatorMessages.Join;
import io.kvorum.bus.CoordinatorMessages.Leave;
import io.kvorum.bus.StorageMessages.Stats;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.ApiFixture;
import io.kvorum.http.health.HealthSource;
import io.kvorum.replication.Layout;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.Rings;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterRoutesTest {
    private static ApiFixture api;

    @BeforeAll
    static void start() {
        api = ApiFixture.serving("quorum.n=3");
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @BeforeEach
    void answer() {
        api.asked.clear();
        api.coordinateWith(message -> Future.succeededFuture(api.view()));
        api.storage = message -> Future.succeededFuture(new Stats(42));
    }

    private static void assertProblem(RawHttp.Response answer, int status, String code) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
        assertThat(answer.header("Content-Type")).isEqualTo("application/problem+json");
        assertThat(answer.json().getString("code")).isEqualTo(code);
    }

    @Test
    void nodes_shows_every_member() {
        RawHttp.Response answer = api.send("GET", "/cluster/nodes");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json())
                .isEqualTo(new JsonObject()
                        .put("cluster", "kvorum")
                        .put("epoch", 1)
                        .put(
                                "nodes",
                                new JsonArray()
                                        .add(new JsonObject()
                                                .put("id", "node1")
                                                .put("address", "localhost:8080")
                                                .put("self", true)
                                                .put("reachable", true)
                                                .put("lastContact", "2026-01-02T03:04:05Z"))
                                        .add(new JsonObject()
                                                .put("id", "node2")
                                                .put("address", "localhost:8081")
                                                .put("self", false)
                                                .put("reachable", false)
                                                .putNull("lastContact"))));
    }

    @Test
    void nodes_shows_the_zone_of_a_member_that_has_one() {
        Topology before = api.topology;
        api.topology = before.describe("node2", Map.of("zone", "eu-1"));
        JsonArray nodes = api.send("GET", "/cluster/nodes").json().getJsonArray("nodes");
        api.topology = before;
        assertThat(nodes.getJsonObject(0).containsKey("zone")).isFalse();
        assertThat(nodes.getJsonObject(1).getString("zone")).isEqualTo("eu-1");
    }

    @Test
    void join_and_leave_answer_with_the_members() {
        RawHttp.Response joined =
                api.sendBody("POST", "/cluster/join", "{\"id\":\"node4\",\"address\":\"localhost:8083\"}");
        assertThat(joined.status()).isEqualTo(200);
        assertThat(joined.json().getJsonArray("nodes")).hasSize(2);
        assertThat(api.lastAsked(Join.class).member()).hasToString("node4=localhost:8083");
        RawHttp.Response left = api.sendBody("POST", "/cluster/leave", "{\"id\":\"node4\"}");
        assertThat(left.status()).isEqualTo(200);
        assertThat(api.lastAsked(Leave.class)).isEqualTo(new Leave("node4", true));
    }

    @Test
    void a_leave_may_run_as_a_move_only_if_the_caller_says_so() {
        String body = "{\"id\":\"node4\"}";
        assertProblem(api.sendBody("POST", "/cluster/leave", body, "X-Kvorum-Graceful", "yes"), 400, "invalid_request");
        assertThat(api.asked).isEmpty();

        api.sendBody("POST", "/cluster/leave", body, "X-Kvorum-Graceful", "True");
        assertThat(api.lastAsked(Leave.class)).isEqualTo(new Leave("node4", false));
        api.sendBody("POST", "/cluster/leave", body, "X-Kvorum-Graceful", "false");
        assertThat(api.lastAsked(Leave.class)).isEqualTo(new Leave("node4", true));
    }

    @Test
    void confirm_takes_no_body_or_an_empty_one() {
        assertProblem(api.sendBody("POST", "/cluster/confirm", "{\"id\":\"node4\"}"), 400, "invalid_request");
        assertThat(api.asked).isEmpty();
        assertThat(api.send("POST", "/cluster/confirm").json().getJsonArray("nodes"))
                .hasSize(2);
        assertThat(api.sendBody("POST", "/cluster/confirm", "").status()).isEqualTo(200);
        assertThat(api.sendBody("POST", "/cluster/confirm", "{}").status()).isEqualTo(200);
        assertThat(api.asked).hasSize(3).containsOnly(new Confirm());
    }

    @Test
    void a_node_of_another_cluster_cannot_change_the_members() {
        String node4 = "{\"id\":\"node4\",\"address\":\"localhost:8083\"}";
        assertProblem(
                api.sendBody("POST", "/cluster/join", node4, "X-Kvorum-Cluster", "other"), 403, "foreign_cluster");
        assertProblem(
                api.sendBody("POST", "/cluster/leave", "{\"id\":\"node2\"}", "X-Kvorum-Cluster", "other"),
                403,
                "foreign_cluster");
        assertThat(api.asked).isEmpty();
        assertThat(api.sendBody("POST", "/cluster/join", node4, "X-Kvorum-Cluster", "kvorum")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void a_web_page_cannot_change_the_members() {
        for (String origin : new String[] {"https://example.org", "null", "http://localhost:" + api.port()}) {
            assertProblem(
                    api.sendBody("POST", "/cluster/join", "{\"id\":\"n\",\"address\":\"a:1\"}", "Origin", origin),
                    403,
                    "foreign_origin");
            assertProblem(
                    api.sendBody("POST", "/cluster/leave", "{\"id\":\"node2\"}", "Origin", origin),
                    403,
                    "foreign_origin");
        }
        assertThat(api.asked).isEmpty();
    }

    /** Browsers send any page's POST without asking when its headers are plain; of all other methods they ask first. */
    @Test
    void no_path_takes_a_post_from_a_web_page() {
        for (String path : new String[] {"replicate", "fetch", "coordinate", "transfer", "topology"}) {
            assertProblem(
                    api.sendBody("POST", "/internal/" + path, "{}", "Origin", "https://example.org"),
                    403,
                    "foreign_origin");
        }
    }

    @Test
    void contradictions_and_unknown_members_keep_their_codes() {
        api.coordinateWith(message -> Future.failedFuture(new KvorumException(
                message instanceof Join ? FailureCode.MEMBER_CONFLICT : FailureCode.UNKNOWN_MEMBER, "no")));
        assertProblem(
                api.sendBody("POST", "/cluster/join", "{\"id\":\"n\",\"address\":\"a:1\"}"), 409, "member_conflict");
        assertProblem(api.sendBody("POST", "/cluster/leave", "{\"id\":\"n\"}"), 404, "unknown_member");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "/cluster/join | {\"id\":\"-bad\",\"address\":\"a:1\"} | A node id must be",
                "/cluster/join | {\"id\":\"n\",\"address\":\"a\"} | An address must be host:port",
                "/cluster/join | {\"id\":\"n\",\"address\":\"a:99999\"} | An address must be host:port",
                "/cluster/join | {\"id\":\"n\",\"address\":\"0.0.0.0:80\"} | 0.0.0.0 is a wildcard address",
                "/cluster/join | {\"id\":\"n\",\"address\":\"[::]:80\"} | :: is a wildcard address",
                "/cluster/join | {\"id\":\"n\"} | An address must be host:port",
                "/cluster/join | {\"address\":\"a:1\"} | A node id must be",
                "/cluster/join | {\"id\":\"n\",\"adress\":\"a:1\"} | Valid fields: address, id",
                "/cluster/join | {\"id\":7} | \"id\" must be a string, got a number",
                "/cluster/join | nonsense | is not valid JSON",
                "/cluster/join | `` | is empty",
                "/cluster/leave | {\"id\":\"\"} | A node id must be",
                "/cluster/leave | {} | A node id must be",
                "/cluster/leave?x=1 | {\"id\":\"n\"} | query parameter \"x\"",
            })
    void bad_changes_are_refused_with_the_expected_form(String path, String body, String expected) {
        RawHttp.Response answer = api.sendBody("POST", path, body);
        assertProblem(answer, 400, "invalid_request");
        assertThat(answer.json().getString("detail")).contains(expected);
        assertThat(api.asked).isEmpty();
    }

    @Test
    void changes_must_come_as_json() {
        assertProblem(
                api.sendBody("POST", "/cluster/join", "id=n", "Content-Type", "application/x-www-form-urlencoded"),
                415,
                "unsupported_media_type");
        assertProblem(api.send("POST", "/cluster/join"), 411, "length_required");
        assertProblem(api.sendBody("POST", "/cluster/join", " ".repeat(70_000)), 413, "too_large");
        assertProblem(api.send("GET", "/cluster/nodes", "Accept", "text/html"), 406, "not_acceptable");
    }

    @Test
    void ring_shows_tokens_and_shares() {
        JsonObject ring = api.send("GET", "/cluster/ring").json();
        assertThat(ring.getLong("epoch")).isEqualTo(1);
        assertThat(ring.getInteger("vnodes")).isEqualTo(150);
        assertThat(ring.getJsonArray("tokens")).hasSize(300);
        assertThat(ring.getJsonArray("tokens").getJsonObject(0).fieldNames()).containsExactly("token", "node");
        JsonObject shares = ring.getJsonObject("shares");
        assertThat(shares.getDouble("node1") + shares.getDouble("node2")).isBetween(0.9999, 1.0001);
    }

    @Test
    void a_member_of_a_small_cluster_has_all_ranges() {
        JsonObject told = new JsonObject(api.send("GET", "/cluster/ranges").text());

        assertThat(told.getString("ranges")).isEqualTo("0-4294967296");
        assertThat(KeyRanges.parse(told.getString("first"))).isNotIn(KeyRanges.NONE, KeyRanges.ALL);
    }

    @Test
    void the_ranges_of_a_member_of_a_large_cluster_have_the_keys_that_it_owns() {
        ClusterView two = api.view();
        Ring ring = Rings.of(1, List.of("node1", "node2", "node3", "node4", "node5"), 150);
        ClusterView five = new ClusterView(
                "kvorum", two.topology(), two.members(), List.of(), new Layout(ring, Rings.DEFAULT_QUORUM), null);
        KeyRanges ranges = KeyRanges.parse(new JsonObject(Buffer.buffer(ClusterJson.ranges(five))).getString("ranges"));
        assertThat(ranges.share()).isBetween(0.4, 0.8);
        assertThat(IntStream.range(0, 200).mapToObj(i -> "k" + i))
                .allMatch(key -> ranges.contains(key) == ring.replicas(key).contains("node1"));
    }

    @Test
    void owners_takes_any_key() {
        JsonObject owners = api.send("GET", "/cluster/owners/a%2F..//b").json();
        assertThat(owners.getString("key")).isEqualTo("a/..//b");
        assertThat(owners.getLong("hash")).isEqualTo(KeyHash.hash("a/..//b"));
        assertThat(owners.getInteger("n")).isEqualTo(3);
        assertThat(owners.getJsonArray("owners")).hasSize(2);
        assertThat(owners.getJsonArray("owners").getJsonObject(0).fieldNames())
                .containsExactly("id", "address", "self", "reachable");
        assertProblem(api.send("GET", "/cluster/owners/%ff"), 400, "invalid_key");
        assertProblem(api.send("GET", "/cluster/owners/"), 400, "invalid_key");
    }

    @Test
    void health_tells_all_about_the_node() {
        RawHttp.Response answer = api.send("GET", "/health");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json())
                .isEqualTo(new JsonObject()
                        .put("status", "up")
                        .put("id", "node1")
                        .put("cluster", "kvorum")
                        .put("epoch", 1)
                        .put("keys", 42)
                        .put("uptimeMs", 1234)
                        .put("version", "9.9.9")
                        .put("ready", true)
                        .put("quorum", new JsonObject().put("n", 3).put("w", 2).put("r", 2))
                        .put("members", 2)
                        .put("reachable", 1)
                        .put("reads", "all")
                        .put("transferring", false));
        assertThat(api.send("GET", "/health/live").json()).isEqualTo(new JsonObject().put("status", "up"));
        assertThat(api.send("GET", "/health/ready").json().getBoolean("ready")).isTrue();
        assertThat(api.send("HEAD", "/health").status()).isEqualTo(200);
    }

    @Test
    void serving_tells_why_not() {
        api.status = HealthSource.Status.STARTING;
        RawHttp.Response starting = api.send("GET", "/health/serving");
        assertProblem(starting, 503, "not_ready");
        assertThat(starting.json().getString("stage")).isEqualTo("starting");
        api.status = HealthSource.Status.UP;
        assertThat(api.send("GET", "/health/serving").json().getString("stage")).isEqualTo("unreached");
        Topology both = api.topology;
        api.topology = both.leave("node2");
        RawHttp.Response alone = api.send("GET", "/health/serving");
        api.topology = both;
        assertThat(alone.json()).isEqualTo(new JsonObject().put("status", "up").put("serving", true));
    }

    @Test
    void metrics_come_in_the_format_of_prometheus() {
        RawHttp.Response answer = api.send("GET", "/metrics");
        assertThat(answer.header("Content-Type")).isEqualTo("text/plain; version=0.0.4; charset=utf-8");
        assertThat(answer.text()).contains("# TYPE kvorum_http_connections gauge");
    }
}
