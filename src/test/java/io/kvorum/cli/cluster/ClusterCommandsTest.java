package io.kvorum.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.Outcome;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterCommandsTest extends CliTest {
    private final JsonObject members = new JsonObject()
            .put("cluster", "kvorum")
            .put("epoch", 4)
            .put(
                    "nodes",
                    new JsonArray()
                            .add(member("node1", "localhost:8080", true, true).putNull("lastContact"))
                            .add(member("node-two", "localhost:8081", false, false)
                                    .put("lastContact", "2026-11-22T10:00:00.123Z")));

    private static JsonObject member(String id, String address, boolean self, boolean reachable) {
        return new JsonObject()
                .put("id", id)
                .put("address", address)
                .put("self", self)
                .put("reachable", reachable);
    }

    @Test
    void nodes_are_listed_in_aligned_columns() {
        node.route("GET /cluster/nodes", 200, members);
        assertThat(run("cluster", "nodes").succeeded().lines())
                .containsExactly(
                        "ID        ADDRESS         SELF  REACHABLE  LAST-CONTACT",
                        "node1     localhost:8080  yes   yes        -",
                        "node-two  localhost:8081  no    no         2026-11-22T10:00:00.123Z");
        assertThat(new JsonObject(
                        run("cluster", "nodes", "-o", "json").succeeded().out()))
                .isEqualTo(members);
    }

    @Test
    void status_shows_engines_and_the_room_that_counts_once_a_node_has_records_on_disk() {
        node.route("GET /cluster/status", 200, new JsonObject("""
                {"nodes":[{"id":"a","diskFreeBytes":900,"storage":{"engine":"disk","reserveBytes":200}},
                  {"id":"b","diskFreeBytes":900,"memoryUsedBytes":10,"memoryLimitBytes":50,"storage":{"engine":"memory","reserveBytes":200}},
                  {"id":"c","diskFreeBytes":100,"storage":{"engine":"disk","reserveBytes":200}},
                  {"id":"older","diskFreeBytes":900}]}"""));

        assertThat(run("cluster", "status").succeeded().lines())
                .map(line -> line.replaceFirst(".* (\\S+) +(\\S+)$", "$1 $2"))
                .containsExactly("ENGINE ROOM", "disk 700B", "memory 40B", "disk 0B", "- -");
    }

    @Test
    void status_shows_each_member_in_a_row_whatever_it_told() {
        JsonObject status = new JsonObject()
                .put("cluster", "kvorum")
                .put("epoch", 4)
                .put(
                        "nodes",
                        new JsonArray()
                                .add(new JsonObject()
                                        .put("id", "node1")
                                        .put("state", "up")
                                        .put("keys", 1234)
                                        .put("share", 0.6666)
                                        .put("diskUsedBytes", 1_610_612_736L)
                                        .put("diskFreeBytes", 512)
                                        .put("memoryUsedBytes", 2048)
                                        .put("memoryLimitBytes", 1 << 20)
                                        .put("version", "0.1.0")
                                        .put("level", 2)
                                        .put("lastContact", "2026-11-22T10:00:00.123Z"))
                                .add(new JsonObject()
                                        .put("id", "node2")
                                        .put("state", "down")
                                        .put("share", 0.3334)
                                        .putNull("version")));
        node.route("GET /cluster/status", 200, status);
        assertThat(run("cluster", "status").succeeded().lines())
                .containsExactly(
                        "ID     STATE  KEYS  SHARE  DISK-USED  DISK-FREE  MEMORY         VERSION  LEVEL  LAST-CONTACT",
                        "node1  up     1234  66.7%  1.5GiB     512B       2.0KiB/1.0MiB  0.1.0    2      2026-11-22T10:00:00.123Z",
                        "node2  down   -     33.3%  -          -          -              -        -      -");
        assertThat(new JsonObject(
                        run("cluster", "status", "-o", "json").succeeded().out()))
                .isEqualTo(status);
    }

    @Test
    void status_is_asked_of_the_next_node_when_the_first_is_dead() {
        node.route("GET /cluster/status", 200, members);
        assertThat(run("cluster", "status", "--server", "127.0.0.1:1," + node.endpoint())
                        .succeeded()
                        .lines())
                .hasSize(3);
    }

    @Test
    void zones_are_listed_where_a_node_has_one() {
        JsonObject zoned = members.copy();
        zoned.getJsonArray("nodes").getJsonObject(0).put("zone", "eu-1");
        node.route("GET /cluster/nodes", 200, zoned);
        assertThat(run("cluster", "nodes").succeeded().lines())
                .containsExactly(
                        "ID        ADDRESS         SELF  REACHABLE  LAST-CONTACT              ZONE",
                        "node1     localhost:8080  yes   yes        -                         eu-1",
                        "node-two  localhost:8081  no    no         2026-11-22T10:00:00.123Z  -");
    }

    @Test
    void join_sends_id_and_address_and_shows_the_members() {
        node.route("POST /cluster/join", 200, members);
        assertThat(run("cluster", "join", "node4", "localhost:8083").succeeded().lines())
                .hasSize(3);
        assertThat(node.lastRequest())
                .isEqualTo(new JsonObject().put("id", "node4").put("address", "localhost:8083"));
        node.failWith(FailureCode.MEMBER_CONFLICT);
        run("cluster", "join", "node1", "other:1").failed(4, "member_conflict");
    }

    @Test
    void leave_sends_the_id_and_an_unknown_one_exits_3() {
        node.route("POST /cluster/leave", 200, members);
        run("cluster", "leave", "node4").succeeded();
        assertThat(node.lastRequest()).isEqualTo(new JsonObject().put("id", "node4"));
        node.failWith(FailureCode.UNKNOWN_MEMBER);
        run("cluster", "leave", "nobody").failed(3, "unknown_member");
    }

    @Test
    void confirm_shows_the_members_and_exits_5_while_one_is_silent() {
        node.route("POST /cluster/confirm", 200, members);
        assertThat(run("cluster", "confirm").succeeded().lines()).hasSize(3);
        node.failWith(FailureCode.VOTERS_UNAVAILABLE);
        run("cluster", "confirm").failed(5, "voters_unavailable");
    }

    @ParameterizedTest
    @CsvSource({"0.4812, 0.4812, 48.1%, 48.1%", "0, 1, 0.0%, 100.0%", "0.00001, 0.99999, 0.1%, 99.9%"})
    void status_says_which_share_of_the_keys_has_no_quorum(double read, double write, String reads, String writes) {
        node.route(
                "GET /cluster/status",
                200,
                members.copy().put("withoutQuorum", JsonObject.of("read", read, "write", write)));

        assertThat(run("cluster", "status").succeeded().out())
                .contains(": " + reads + " of the keys have no read quorum, and " + writes + " have no write quorum");
    }

    @ParameterizedTest
    @CsvSource({
        "memory-full, disk-full, Too few replicas have room: 100.0% of the keys cannot take new values. Reads and deletes still work.",
        "memory-full, down, Too few replicas are responding or have room:",
        "up, down, Too few replicas are responding:"
    })
    void status_tells_full_nodes_from_silent_ones(String one, String other, String note) {
        JsonArray nodes =
                JsonArray.of(JsonObject.of("id", "a", "state", one), JsonObject.of("id", "b", "state", other));
        node.route(
                "GET /cluster/status",
                200,
                JsonObject.of("nodes", nodes, "withoutQuorum", JsonObject.of("read", 0, "write", 1)));

        assertThat(run("cluster", "status").succeeded().out()).contains(note);
    }

    @Test
    void status_shows_joining_nodes_the_move_and_which_failures_each_kind_of_request_can_stand() {
        JsonObject one = JsonObject.of("nodes", 1, "zone", true);
        JsonObject status = members.copy()
                .put("joining", JsonArray.of(JsonObject.of("id", "node3", "state", "joining", "zone", "eu-3")))
                .put(
                        "layout",
                        JsonObject.of("n", 3, "w", 3, "r", 2, "zones", true, "members", members.getJsonArray("nodes")))
                .put("move", JsonObject.of("summary", "about to move", "detail", "It does not fit"))
                .put("tolerates", JsonObject.of("read", one, "write", JsonObject.of("nodes", 0), "conditional", one))
                .put("warnings", JsonArray.of("Mind the zones."));
        node.route("GET /cluster/status", 200, status);

        List<String> lines = run("cluster", "status").succeeded().lines();

        assertThat(lines.get(3)).matches("node3 +joining .* eu-3");
        assertThat(lines)
                .endsWith(
                        "Layout: n=3 w=3 r=2, zones on, 2 members.",
                        "Change: about to move.",
                        "It does not fit.",
                        "The cluster can lose one node, or one zone, and still serve reads, listings and"
                                + " conditional writes.",
                        "A single node failure could now interrupt writes.",
                        "",
                        "Warning: Mind the zones.");
    }

    @Test
    void status_says_nothing_of_quorums_while_all_keys_have_one() {
        node.route(
                "GET /cluster/status", 200, members.copy().put("withoutQuorum", JsonObject.of("read", 0, "write", 0)));

        assertThat(run("cluster", "status").succeeded().lines()).hasSize(3);
    }

    private static JsonObject cutOff(String id, String state, String... unreachable) {
        JsonArray ids = state.equals("down") ? null : new JsonArray(List.of(unreachable));
        return JsonObject.of("id", id, "self", id.equals("a"), "state", state, "unreachable", ids);
    }

    @Test
    void status_says_who_cannot_reach_a_node_that_somebody_else_reaches() {
        JsonArray nodes = JsonArray.of(
                cutOff("a", "up", "c", "d"), cutOff("b", "up", "d"), cutOff("c", "down"), cutOff("d", "down"));
        JsonArray joining = JsonArray.of(cutOff("e", "joining", "b", "c", "d"));
        node.route("GET /cluster/status", 200, JsonObject.of("nodes", nodes, "joining", joining));

        assertThat(run("cluster", "status").succeeded().lines())
                .filteredOn(line -> line.contains("reach"))
                .containsExactly(
                        "a cannot reach c. If this persists, check the network between them.",
                        "e cannot reach b and c. If this persists, check the network between them.");
    }

    @Test
    void status_blames_no_network_when_only_the_asked_node_has_yet_to_list_one_that_is_down() {
        JsonArray nodes = JsonArray.of(cutOff("a", "up"), cutOff("b", "up", "c"), cutOff("c", "down"));
        node.route("GET /cluster/status", 200, JsonObject.of("nodes", nodes));

        assertThat(run("cluster", "status").succeeded().lines()).hasSize(4);
    }

    @Test
    void status_says_what_is_wrong_with_a_sick_node() {
        JsonObject sick = cutOff("b", "disk-hung").put("epoch", 1).put("detail", "Node b has a hung disk.");
        node.route("GET /cluster/status", 200, JsonObject.of("nodes", JsonArray.of(cutOff("a", "up"), sick)));

        assertThat(run("cluster", "status").succeeded().lines()).contains("Node b has a hung disk.");
    }

    @Test
    void status_names_the_node_whose_clock_is_wrong() {
        JsonObject status = members.copy();
        status.getJsonArray("nodes").getJsonObject(0).put("clock", JsonObject.of("state", "ok", "detail", null));
        status.getJsonArray("nodes").getJsonObject(1).put("clock", JsonObject.of("detail", "It is ahead."));
        node.route("GET /cluster/status", 200, status);

        assertThat(run("cluster", "status").succeeded().lines())
                .hasSize(5)
                .endsWith("Warning for node-two: It is ahead.");
    }

    @Test
    void status_names_the_node_that_is_down_because_of_its_clock() {
        JsonObject status = members.copy();
        status.getJsonArray("nodes")
                .getJsonObject(1)
                .put("detail", "Its signature is 7200 s from this node's time: set the clocks of both nodes");
        node.route("GET /cluster/status", 200, status);

        assertThat(run("cluster", "status").succeeded().out())
                .contains("Warning: node-two cannot communicate", "their clocks differ too much");
    }

    @Test
    void status_says_once_what_conditional_writes_wait_for() {
        JsonObject status = members.copy();
        status.getJsonArray("nodes")
                .forEach(member -> ((JsonObject) member).put("voting", new JsonObject().put("detail", "Start node3")));
        node.route("GET /cluster/status", 200, status);
        assertThat(run("cluster", "status").succeeded().lines())
                .hasSize(5)
                .endsWith("Conditional writes are unavailable on node1 and node-two. Start node3");
    }

    @Test
    void status_names_the_nodes_whose_accounts_differ_but_not_silent_ones() {
        JsonObject status = members.copy();
        status.getJsonArray("nodes").getJsonObject(0).put("epoch", 1).put("accounts", "0a1b");
        node.route("GET /cluster/status", 200, status);
        assertThat(run("cluster", "status").succeeded().lines()).hasSize(3);

        status.getJsonArray("nodes").getJsonObject(1).put("epoch", 1);
        node.route("GET /cluster/status", 200, status);
        assertThat(run("cluster", "status").out())
                .contains("Account settings differ between nodes (node1: checksum 0a1b; node-two: no accounts).");
    }

    @Test
    void ring_shows_shares_and_token_counts() {
        JsonObject ring = new JsonObject()
                .put("epoch", 4)
                .put("vnodes", 2)
                .put("shares", new JsonObject().put("node1", 0.6666).put("node2", 0.3334))
                .put(
                        "tokens",
                        new JsonArray()
                                .add(new JsonObject().put("token", 1).put("node", "node1"))
                                .add(new JsonObject().put("token", 2).put("node", "node2"))
                                .add(new JsonObject().put("token", 3).put("node", "node1")));
        node.route("GET /cluster/ring", 200, ring);
        assertThat(run("cluster", "ring").succeeded().lines())
                .containsExactly("NODE   SHARE  TOKENS", "node1  66.7%  2", "node2  33.3%  1");
        assertThat(new JsonObject(run("cluster", "ring", "-o", "json").out())).isEqualTo(ring);
    }

    @Test
    void owners_are_listed_in_order() {
        JsonObject owners = new JsonObject()
                .put("key", "a/b")
                .put("hash", 7)
                .put("n", 1)
                .put("owners", new JsonArray().add(member("node1", "localhost:8080", true, true)));
        node.route("GET /cluster/owners/a%2Fb", 200, owners);
        assertThat(run("cluster", "owners", "a/b").succeeded().lines())
                .containsExactly("ID     ADDRESS         SELF  REACHABLE", "node1  localhost:8080  yes   yes");
    }

    @Test
    void health_exits_0_only_when_the_node_is_ready() {
        JsonObject health = new JsonObject()
                .put("status", "up")
                .put("id", "node1")
                .put("keys", 12)
                .put("ready", true)
                .put("quorum", new JsonObject().put("n", 3).put("w", 2).put("r", 2));
        node.route("GET /health", 200, health);
        assertThat(run("health").succeeded().lines())
                .containsExactly("status  up", "id      node1", "keys    12", "ready   true", "quorum  n=3 w=2 r=2");
        assertThat(new JsonObject(run("health", "-o", "json").succeeded().out()))
                .isEqualTo(health);

        node.route("GET /health", 200, health.copy().put("status", "starting").put("ready", false));
        Outcome starting = run("health").failed(5, "not_ready");
        assertThat(starting.out()).contains("status  starting");
        assertThat(starting.err()).contains("node1 is starting");
        node.stop();
        run("health").failed(5, "unavailable");
    }

    @Test
    void a_cluster_command_needs_its_arguments() {
        run("cluster").failed(2, "usage");
        run("cluster", "join", "node4").failed(2, "usage");
        run("cluster", "leave").failed(2, "usage");
        run("cluster", "owners").failed(2, "usage");
        run("cluster", "explode").failed(2, "usage");
        assertThat(node.requests()).isEmpty();
    }
}
