package io.kvorum.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.kvorum.client.FakeHttpNode;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WaitOptionTest extends CliTest {
    private FakeHttpNode other;
    private JsonObject members;

    @BeforeEach
    void startAnotherNode() {
        other = anotherNode();
        members = new JsonObject()
                .put("epoch", 4)
                .put(
                        "nodes",
                        new JsonArray()
                                .add(new JsonObject().put("id", "node1").put("address", node.endpoint()))
                                .add(new JsonObject().put("id", "node4").put("address", other.endpoint())));
        node.route("POST /cluster/join", 200, members);
        node.route("POST /cluster/leave", 200, members);
        node.route("GET /cluster/nodes", 200, members);
        node.route("GET /health", 200, health("node1", 4, false));
    }

    private static JsonObject health(String id, int epoch, boolean transferring) {
        return new JsonObject()
                .put("id", id)
                .put("ready", true)
                .put("epoch", epoch)
                .put("keys", 7)
                .put("transferring", transferring);
    }

    @Test
    @Tag("medium")
    void a_join_waits_until_every_member_holds_its_keys_by_the_new_list() {
        other.routeInTurn(
                "GET /health",
                health("node4", 0, false).put("ready", false),
                health("node4", 3, false),
                health("node4", 4, true),
                health("node4", 4, false));

        Outcome joined = run("cluster", "join", "node4", other.endpoint(), "--wait", "-o", "json");

        assertThat(joined.exit()).isZero();
        assertThat(new JsonObject(joined.out())).isEqualTo(members);
        assertThat(joined.err().lines())
                .containsExactly(
                        "kvorum: waiting: node4 is starting",
                        "kvorum: waiting: node4 has not seen the change yet",
                        "kvorum: waiting: node4 is receiving keys (7 so far)",
                        "kvorum: all keys have been transferred; it is safe to make the next change");
    }

    @Test
    void the_wait_shows_how_far_the_slowest_transfer_is() {
        other.routeInTurn("GET /health", health("node4", 4, true), health("node4", 4, false));
        JsonArray tasks = JsonArray.of(
                JsonObject.of("kind", "transfer", "done", 0.9, "idleSeconds", 0),
                JsonObject.of("kind", "rebuild", "done", 0.625, "secondsLeft", 768, "idleSeconds", 0));
        node.route(
                "GET /cluster/status",
                200,
                JsonObject.of("nodes", JsonArray.of(JsonObject.of("id", "node4", "tasks", tasks))));

        assertThat(run("cluster", "leave", "node5", "--wait").err())
                .startsWith("kvorum: waiting: node4 is receiving keys (7 so far); 62.5% done, 12m48s left\n");
    }

    @Test
    void a_leave_waits_for_a_voter_list_that_changes() {
        other.route("GET /health", 200, health("node4", 4, false));
        node.routeInTurn("GET /cluster/status", voting("changing", "It is elected."), voting("ready", null));
        assertThat(run("cluster", "leave", "node5", "--wait").err().lines())
                .containsExactly(
                        "kvorum: waiting: node4 is updating the list of nodes that vote on conditional writes",
                        "kvorum: all keys have been transferred; you can now stop node5");
    }

    @Test
    void a_node_that_left_is_to_be_kept_while_the_voters_cannot_follow() {
        other.route("GET /health", 200, health("node4", 4, false));
        node.route("GET /cluster/status", 200, voting("waiting", "Add a node."));

        Outcome left = run("cluster", "leave", "node5", "--wait");

        assertThat(left.exit()).isZero();
        assertThat(left.err())
                .contains("do not stop any node yet", "removed nodes may still be needed", "Add a node.")
                .doesNotContain("can now stop");
    }

    private static JsonObject voting(String state, String detail) {
        JsonObject voting = JsonObject.of("state", state, "detail", detail);
        return JsonObject.of("nodes", JsonArray.of(JsonObject.of("id", "node4", "voting", voting)));
    }

    @Test
    void the_list_that_counts_is_the_newest() {
        other.stop();
        node.route(
                "GET /cluster/nodes",
                200,
                new JsonObject()
                        .put("epoch", 5)
                        .put(
                                "nodes",
                                new JsonArray()
                                        .add(new JsonObject().put("id", "node1").put("address", node.endpoint()))));
        node.routeInTurn("GET /health", health("node1", 4, false), health("node1", 5, false));

        Outcome left = run("cluster", "leave", "node5", "--wait");

        assertThat(left.exit()).isZero();
        assertThat(left.err().lines())
                .containsExactly(
                        "kvorum: waiting: node1 has not seen the change yet",
                        "kvorum: all keys have been transferred; you can now stop node5");
    }

    /** As those of a cluster in containers are: the servers that the command was given say who they are. */
    @Test
    void a_member_whose_address_leads_nowhere_from_here_is_asked_at_a_server() {
        other.route("GET /health", 200, health("node4", 4, false));
        members.getJsonArray("nodes").getJsonObject(1).put("address", "localhost:1");
        node.route("POST /cluster/join", 200, members);
        node.route("GET /cluster/nodes", 200, members);

        Outcome joined = run(
                "cluster",
                "join",
                "node4",
                "node4.invalid:8080",
                "--wait",
                "--server",
                node.endpoint() + "," + other.endpoint());

        assertThat(joined.exit()).isZero();
    }

    @Test
    void who_waits_too_long_hears_who_is_behind_and_exits_5() {
        other.stop();

        Outcome joined = run("cluster", "join", "node4", other.endpoint(), "--wait-seconds", "0m1s");

        assertThat(joined.exit()).isEqualTo(5);
        assertThat(joined.out()).contains("node4");
        assertThat(joined.err().lines().toList()).first().isEqualTo("kvorum: waiting: node4 is not responding");
        assertThat(joined.err())
                .endsWith("after 1 s. The change is still being applied: node4 is not responding."
                        + " Do not stop a node or make another change yet (still_waiting)\n");
    }

    /** Adds node3, which nobody can reach. */
    private void addDeadMember() {
        members.getJsonArray("nodes").add(JsonObject.of("id", "node3", "address", "localhost:1", "reachable", false));
        List.of("POST /cluster/join", "POST /cluster/leave", "GET /cluster/nodes")
                .forEach(route -> node.route(route, 200, members));
    }

    @Test
    void the_removal_of_a_joining_node_does_not_wait_for_a_member_that_is_down() {
        addDeadMember();
        other.route("GET /health", 200, health("node4", 4, false));
        node.route(
                "GET /cluster/nodes", 200, members.copy().put("joining", JsonArray.of(JsonObject.of("id", "node5"))));

        Outcome left = run("cluster", "leave", "node5", "--wait-seconds", "1");

        assertThat(left.exit()).isZero();
        assertThat(left.err()).contains("node3 is down, and will catch up", "you can now stop node5");
    }

    @Test
    @Tag("medium")
    void the_lookup_before_a_leave_outlasts_the_timeout_of_an_ordinary_command() {
        other.route("GET /health", 200, health("node4", 4, false));
        CompletableFuture<HttpServerRequest> lookup = new CompletableFuture<>();
        node.override(lookup::complete);
        CompletableFuture<Outcome> leave =
                CompletableFuture.supplyAsync(() -> run("cluster", "leave", "node5", "--wait"));
        HttpServerRequest held = lookup.orTimeout(1, TimeUnit.MINUTES).join();

        assertThat(run("cluster", "nodes").err()).contains("within 5000 ms");
        node.override(null);
        held.response().end(members.encode());

        assertThat(leave.join().err()).contains("you can now stop node5");
    }

    @Test
    void a_join_does_not_wait_for_a_member_that_is_down() {
        addDeadMember();
        other.route("GET /health", 200, health("node4", 4, false));

        Outcome joined = run("cluster", "join", "node4", other.endpoint(), "--wait");

        assertThat(joined.exit()).isZero();
        assertThat(joined.err()).startsWith("kvorum: node3 is down, and will catch up after a restart\n");
    }

    @Test
    void a_leave_gives_up_early_when_all_that_is_left_needs_a_member_that_is_down() {
        addDeadMember();
        other.route("GET /health", 200, health("node4", 4, true));
        other.route(
                "GET /cluster/nodes",
                200,
                JsonObject.of(
                        "nodes",
                        JsonArray.of(JsonObject.of("id", "node4", "self", true)),
                        "receivesFrom",
                        JsonArray.of("node3")));

        Outcome left = run("cluster", "leave", "node5", "--wait-seconds", "1");

        assertThat(left.exit()).isEqualTo(5);
        assertThat(left.err())
                .contains("node3 is down; node4 is receiving keys (7 so far) and needs node3")
                .contains("The change cannot finish while node3 is down");
    }

    @Test
    void a_leave_that_runs_as_a_move_waits_for_the_switch_even_if_another_change_is_added() {
        other.route("GET /health", 200, health("node4", 4, false));
        addDeadMember();
        node.route("POST /cluster/leave", 200, members.copy().put("leaving", JsonArray.of("node5")));
        JsonObject after =
                JsonObject.of("n", 3, "w", 2, "r", 2, "zones", false, "members", members.getJsonArray("nodes"));
        JsonObject before = after.copy();
        before.getJsonArray("members").add(JsonObject.of("id", "node5", "address", "localhost:1"));
        JsonObject waiting = JsonObject.of("epoch", 4, "version", 1, "present", before)
                .put("wanted", JsonObject.of("leaving", JsonArray.of("node5", "node6")))
                .put("waiting", JsonObject.of("detail", "Waiting for node4"));
        node.routeInTurn(
                "GET /cluster/layout", waiting, waiting, JsonObject.of("epoch", 4, "version", 3, "present", after));

        Outcome left = run("cluster", "leave", "node5", "--wait");

        assertThat(left.exit()).isZero();
        assertThat(left.err())
                .contains("node5 will leave once", "Waiting for node4", "node3 is down")
                .endsWith("You can now stop node5\n");
    }

    @Test
    void a_leave_has_the_body_that_released_nodes_accept_and_is_graceful_unless_forced() {
        List<String> asked = new CopyOnWriteArrayList<>();
        node.overrideWithBody((request, body) -> {
            asked.add(body + " " + request.getHeader("X-Kvorum-Graceful"));
            request.response().end(members.toBuffer());
        });

        run("cluster", "leave", "node5").succeeded();
        run("cluster", "leave", "node5", "--force").succeeded();

        assertThat(asked).containsExactly("{\"id\":\"node5\"} true", "{\"id\":\"node5\"} null");
    }

    @Test
    void a_wait_of_no_time_is_refused_before_anything_changes() {
        run("cluster", "leave", "node4", "--wait-seconds", "0").failed(2, "usage");
        assertThat(node.requests()).isEmpty();
    }
}
