package io.kvorum.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.Outcome;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SetCommandTest extends CliTest {
    private static final JsonObject WANTED = JsonObject.of("n", 2, "w", 2, "r", 2);

    /** All its members are at the fake node's address. */
    private JsonObject layout(int n, String... ids) {
        JsonArray members = new JsonArray();
        Stream.of(ids).forEach(id -> members.add(JsonObject.of("id", id, "address", node.endpoint())));
        return JsonObject.of("n", n, "w", n / 2 + 1, "r", n / 2 + 1, "zones", false, "members", members);
    }

    private JsonObject plan() {
        JsonObject first = JsonObject.of("id", "a", "shareBefore", 0.5, "shareAfter", 1)
                .put("memoryUsedBytes", 1024)
                .put("memoryPeakBytes", 2048)
                .put("memoryLimitBytes", 4096);
        return JsonObject.of(
                        "epoch", 5, "version", 1, "elected", true, "wanted", WANTED, "copiesMoved", 0.5, "fits", true)
                .put("from", layout(1, "a", "b"))
                .put("to", layout(2, "a"))
                .put("nodes", JsonArray.of(first));
    }

    private static JsonObject view(int version, JsonObject present, JsonObject wanted) {
        return JsonObject.of("epoch", 4 + version, "version", version, "present", present, "wanted", wanted)
                .put("waiting", wanted == null ? null : JsonObject.of("detail", "The switch waits for a"));
    }

    private static void settled(FakeHttpNode member) {
        member.route("GET /health", 200, JsonObject.of("id", "a", "ready", true, "epoch", 9, "transferring", false));
    }

    @Test
    void a_dry_run_sends_what_was_named_and_prints_the_plan() {
        node.route("POST /cluster/layout", 200, plan().put("elected", false));

        assertThat(run("cluster", "set", "--n", "2", "--zones", "off", "--members", "a", "--dry-run")
                        .succeeded()
                        .lines())
                .containsExactly(
                        "From n=1 w=1 r=1, zones off, 2 members",
                        "to   n=2 w=2 r=2, zones off, 1 member",
                        "",
                        "ID  HOLDS  WILL-HOLD  MEMORY  PEAK    LIMIT",
                        "a   50.0%  100.0%     1.0KiB  2.0KiB  4.0KiB",
                        "",
                        "50.0% of the data in the new layout must be copied from other nodes.");
        assertThat(node.lastRequest())
                .isEqualTo(JsonObject.of("n", 2, "zones", false, "members", JsonArray.of("a"), "dryRun", true));
    }

    @Test
    void a_dry_run_that_does_not_fit_exits_as_the_refusal_would() {
        node.route(
                "POST /cluster/layout",
                200,
                plan().put("elected", false).put("fits", false).put("detail", "a is full"));

        Outcome outcome = run("cluster", "set", "--n", "2", "--dry-run").failed(4, "member_conflict");

        assertThat(outcome.err()).contains("a is full");
        assertThat(outcome.out()).contains("PEAK");
    }

    @Test
    void quorums_that_need_not_overlap_get_a_warning() {
        node.route("POST /cluster/layout", 200, plan().put("to", layout(3, "a").put("w", 1)));

        assertThat(run("cluster", "set", "--w", "1").err())
                .contains("warning: a read may miss", "W + R is not greater than N (n=3 w=1 r=2)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "--dry-run",
                "--cancel --n 3",
                "--members a --keep a",
                "--members a --peers-file peers",
                "--keep a --n 1 --peers-file peers",
                "--keep a --peers-file no/such/directory",
                "--n 3 --dry-run --wait",
                "--members a,,b",
                "--zones yes"
            })
    void flags_that_make_no_sense_reach_no_node(String flags) {
        run(("cluster set " + flags).split(" ")).failed(2, "usage");

        assertThat(node.requests()).isEmpty();
    }

    @Test
    void keep_asks_the_cluster_only_when_it_leaves_out_a_deployed_node(@TempDir Path directory) throws IOException {
        Path peers = directory.resolve("peers");
        String flag = "--peers-file=" + peers;
        assertThat(run("cluster", "set", "--keep", "a", flag).exit()).isZero();
        Files.writeString(peers, "");
        run("cluster", "set", "--keep", "a", flag).failed(2, "usage");
        Files.writeString(peers, "a=kv-a:8080,b=kv-b:8080\n");
        assertThat(run("cluster", "set", "--keep", "a,b,c", flag).exit()).isZero();
        assertThat(node.requests()).isEmpty();

        node.route(
                "GET /cluster/layout", 200, view(0, layout(1, "a", "b"), null).put("joining", JsonArray.of()));
        node.route("POST /cluster/layout", 200, plan());
        assertThat(run("cluster", "set", "--keep", "a", flag).exit()).isZero();
        assertThat(node.lastRequest()).isEqualTo(JsonObject.of("members", JsonArray.of("a")));
    }

    @Test
    void keep_names_only_nodes_that_are_there_and_asks_nothing_when_all_stay() {
        node.route(
                "GET /cluster/layout",
                200,
                view(0, layout(1, "a", "b"), null).put("joining", JsonArray.of(JsonObject.of("id", "c"))));
        node.route("POST /cluster/layout", 200, plan());

        assertThat(run("cluster", "set", "--keep", "a,b,c,d", "--wait")
                        .succeeded()
                        .out())
                .startsWith("Nothing to change");
        run("cluster", "set", "--keep", "d").failed(3, "unknown_member");
        assertThat(node.requests()).containsOnly("GET /cluster/layout");

        assertThat(run("cluster", "set", "--keep", "a,c,d").exit()).isZero();
        assertThat(node.lastRequest()).isEqualTo(JsonObject.of("members", JsonArray.of("a", "c")));
    }

    @Test
    void wait_passes_over_older_answers_and_ends_after_the_switch() {
        node.route("POST /cluster/layout", 200, plan());
        node.routeInTurn("GET /cluster/layout", view(0, layout(1, "a", "b"), null), view(3, layout(2, "a"), null));
        settled(node);

        Outcome outcome = run("cluster", "set", "--n", "2", "--members", "a", "--wait");

        assertThat(outcome.err()).endsWith("the layout is n=2 w=2 r=2, zones off, 1 member. You can now stop b\n");
        assertThat(outcome.exit()).isZero();
    }

    @Test
    void wait_goes_by_the_next_members_when_the_asked_node_tells_nothing_any_more() {
        FakeHttpNode staying = anotherNode();
        JsonObject to = layout(2, "a");
        to.getJsonArray("members").getJsonObject(0).put("address", staying.endpoint());
        node.route("POST /cluster/layout", 200, plan().put("to", to));
        staying.route("GET /cluster/layout", 200, view(3, to, null));
        settled(staying);

        assertThat(run("cluster", "set", "--members", "a", "--wait").exit()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--n=2", "--members=a", "--zones=on"})
    void wait_fails_when_the_change_is_no_longer_wanted(String change) {
        JsonObject plan = plan();
        plan.getJsonObject("to").getJsonArray("members").getJsonObject(0).put("zone", "eu-1");
        node.route("POST /cluster/layout", 200, plan);
        node.route("GET /cluster/layout", 200, view(3, layout(1, "a", "b"), null));

        run("cluster", "set", change, "--wait").failed(4, "cancelled");
    }

    @Test
    void wait_has_a_time_limit_and_says_what_is_waited_for() {
        node.route("POST /cluster/layout", 200, plan());
        node.route("GET /cluster/layout", 200, view(2, layout(1, "a", "b"), WANTED));

        Outcome outcome = run("cluster", "set", "--n", "2", "--wait-seconds", "1");

        assertThat(outcome.err())
                .endsWith("after 1 s. The change was accepted and is still in progress. The switch waits for a"
                        + " (still_waiting)\n");
        assertThat(outcome.exit()).isEqualTo(5);
    }

    @Test
    @Tag("medium")
    void only_wait_asks_again_for_an_unknown_id_and_never_after_a_conflict() {
        node.failWith(FailureCode.MEMBER_CONFLICT);
        run("cluster", "set", "--members", "a", "--wait").failed(4, "member_conflict");
        node.failWith(FailureCode.UNKNOWN_MEMBER);
        run("cluster", "set", "--members", "a").failed(3, "unknown_member");
        assertThat(node.requests()).hasSize(2);

        Outcome outcome = run("cluster", "set", "--members", "a", "--wait-seconds", "2");

        assertThat(outcome.err()).startsWith("kvorum: retrying the request. Last error: ");
        assertThat(outcome.exit()).isEqualTo(3);
        assertThat(node.requests()).hasSizeGreaterThan(3);
    }

    @Test
    void cancel_tells_the_layout_that_stays() {
        node.route("POST /cluster/layout/cancel", 200, view(3, layout(1, "a"), null));

        assertThat(run("cluster", "set", "--cancel").succeeded().out()).endsWith("n=1 w=1 r=1, zones off, 1 member.\n");
    }
}
