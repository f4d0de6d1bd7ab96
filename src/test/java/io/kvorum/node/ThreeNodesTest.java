package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.version.Build;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("medium")
class ThreeNodesTest extends NodesTest {
    @BeforeEach
    void start() {
        nodes.start(3);
    }

    @Test
    void what_one_node_took_every_node_answers() {
        Http.Response written = Http.put(kv("node1", "hello"), "world");
        assertThat(written.status()).isEqualTo(200);
        JsonObject replicas = written.json().getJsonObject("replicas");
        assertThat(replicas.getInteger("n")).isEqualTo(3);
        assertThat(replicas.getInteger("required")).isEqualTo(2);
        assertThat(replicas.getInteger("acked")).isGreaterThanOrEqualTo(2);
        for (String node : List.of("node1", "node2", "node3")) {
            assertThat(Http.get(kv(node, "hello")).json().getString("value")).isEqualTo("world");
        }
    }

    @Test
    void with_one_node_down_reads_and_writes_go_on_and_it_catches_up_later() {
        nodes.stop("node3");
        for (int i = 0; i < 20; i++) {
            assertThat(Http.put(kv("node" + (1 + i % 2), "k" + i), "v" + i).status())
                    .isEqualTo(200);
        }
        for (int i = 0; i < 20; i++) {
            assertThat(Http.get(kv("node" + (1 + i % 2), "k" + i)).json().getString("value"))
                    .isEqualTo("v" + i);
        }
        nodes.start("node3");
        for (int i = 0; i < 20; i++) {
            String key = "k" + i;
            await(key).atMost(PATIENCE).until(() -> held("node3", key) != null);
        }
    }

    @Test
    void with_two_nodes_down_writes_are_refused_or_unknown_and_reads_unavailable() {
        Http.put(kv("node1", "k"), "old");
        nodes.stop("node2");
        nodes.stop("node3");
        Http.Response first = Http.put(kv("node1", "k"), "new");
        assertThat(first.status()).isIn(503, 504);
        Http.Response read = Http.get(kv("node1", "k"));
        assertThat(read.status()).isEqualTo(503);
        assertThat(read.json().getString("code")).isEqualTo("read_quorum_unavailable");
        // A write that comes when the peers are due for a probe finds them down only after it began.
        Http.Response second = await().atMost(PATIENCE)
                .until(() -> Http.put(kv("node1", "other"), "new"), answer -> answer.status() == 503);
        assertThat(second.json().getString("outcome")).isEqualTo("not_applied");
        assertThat(Http.get(kv("node1", "k?r=one")).json().getString("value")).isNotEmpty();
    }

    @Test
    void a_node_that_starts_again_before_all_others_says_that_its_reads_wait_for_one_of_them() {
        Http.put(kv("node1", "k?w=all"), "v");
        List.of("node1", "node2", "node3").forEach(nodes::stop);
        nodes.startWithoutAwaitingPeers("node1");

        Http.Response refused = Http.get(kv("node1", "k?r=one"));
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.json().getString("detail"))
                .contains("node1 has just started and cannot serve reads until other members verify");
        assertThat(Http.get(nodes.url("node1", "/health/ready")).status()).isEqualTo(200);
        assertThat(Http.get(nodes.url("node1", "/health")).json().getString("reads"))
                .isEqualTo("none");

        nodes.start("node2");
        await().atMost(PATIENCE).until(() -> Http.get(nodes.url("node1", "/health"))
                .json()
                .getString("reads")
                .equals("all"));
        assertThat(Http.get(kv("node1", "k?r=one")).json().getString("value")).isEqualTo("v");
    }

    @Test
    void a_fourth_node_joins_is_known_to_all_and_survives_a_restart_of_the_list() {
        nodes.join("node4", "node2");
        assertThat(nodes.node("node4").memberIds()).containsExactly("node1", "node2", "node3", "node4");
        for (String node : List.of("node1", "node2", "node3", "node4")) {
            await(node).atMost(PATIENCE).until(() -> members(node).equals(List.of("node1", "node2", "node3", "node4")));
        }
        nodes.stop("node1");
        nodes.start("node1");
        assertThat(members("node1")).containsExactly("node1", "node2", "node3", "node4");
        for (int i = 0; i < 30; i++) {
            assertThat(Http.put(kv("node" + (1 + i % 4), "k" + i), "v").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void nodes_that_changed_places_find_each_other_again() {
        Http.put(kv("node1", "k"), "v");
        nodes.stop("node1");
        nodes.stop("node2");
        nodes.swapPorts("node1", "node2");
        nodes.start("node1");
        nodes.start("node2");
        for (String node : List.of("node1", "node2", "node3")) {
            assertThat(Http.get(kv(node, "k?r=all")).json().getString("value")).isEqualTo("v");
        }
    }

    @Test
    void nodes_that_changed_places_do_not_take_what_is_known_of_the_other_for_a_loss_of_their_own() {
        nodes.stop("node1");
        nodes.stop("node2");
        String oldPlaces = "node1=" + nodes.address("node1") + ",node2=" + nodes.address("node2");
        nodes.swapPorts("node1", "node2");
        nodes.start("node1");
        nodes.start("node2");
        nodes.stop("node3");
        nodes.with("cluster.peers=" + oldPlaces).start("node3");

        for (String node : List.of("node1", "node2", "node3")) {
            Http.Response answer = Http.get(
                    nodes.url(node, "/internal/ping"),
                    "X-Kvorum-Node",
                    "node9",
                    "X-Kvorum-Level",
                    "build=%1$d,speaks=%1$d,requires=%1$d,uses=%1$d"
                            .formatted(Build.running("test").highest()));
            assertThat(answer.header("X-Kvorum-Life")).as(node).startsWith("1-");
        }
    }

    @Test
    void a_node_that_joined_before_starts_again_although_the_member_that_took_it_in_is_down() {
        nodes.join("node4", "node2");
        nodes.stop("node4");
        nodes.stop("node2");

        nodes.rejoin("node4", "node2");

        assertThat(members("node4")).containsExactly("node1", "node2", "node3", "node4");
        assertThat(Http.put(kv("node4", "k"), "v").status()).isEqualTo(200);
    }

    @Test
    void a_node_that_joined_before_starts_again_at_another_address_with_the_same_request_to_join() {
        nodes.join("node4", "node2");
        String before = nodes.address("node4");
        nodes.stop("node4");

        nodes.join("node4", "node2");

        assertThat(nodes.address("node4")).isNotEqualTo(before);
        assertThat(Http.get(nodes.url("node1", "/cluster/nodes")).body())
                .contains(nodes.address("node4"))
                .doesNotContain(before);
        assertThat(Http.put(kv("node4", "k"), "v").status()).isEqualTo(200);
    }

    @Test
    void a_node_that_left_and_came_back_with_its_old_configuration_starts_again_without_the_member_it_asked() {
        Http.post(nodes.url("node1", "/cluster/leave"), new JsonObject().put("id", "node3"));
        nodes.stop("node3");
        nodes.with("cluster.join=" + nodes.address("node1")).start("node3");
        nodes.awaitMember("node3");
        nodes.stop("node3");
        nodes.stop("node1");

        nodes.start("node3");

        assertThat(members("node2")).containsExactly("node1", "node2", "node3");
        assertThat(Http.put(kv("node3", "k"), "v").status()).isEqualTo(200);
    }

    @Test
    void a_node_that_joined_and_starts_again_as_if_it_were_alone_keeps_the_clusters_n_and_refuses_another() {
        nodes.join("node4", "node2");
        nodes.stop("node4");

        nodes.with("cluster.peers=", "quorum.n=1");
        assertThatThrownBy(() -> nodes.startWithoutAwaitingPeers("node4")).hasMessageContaining("start with --n 3");

        nodes.with("cluster.peers=").start("node4");
        assertThat(Http.get(nodes.url("node4", "/health"))
                        .json()
                        .getJsonObject("quorum")
                        .getInteger("n"))
                .isEqualTo(3);
        assertThat(Http.put(kv("node4", "k"), "v").status()).isEqualTo(200);
    }

    @Test
    void a_node_that_never_joined_waits_for_the_member_it_asks() {
        nodes.stop("node2");
        Future<Node> joining = nodes.joinAsync("node4", "node2");
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> Http.get(nodes.url("node4", "/health/live")).status() == 200);
        assertThat(joining.isComplete()).isFalse();
        assertThat(members("node1")).doesNotContain("node4");

        nodes.startWithoutAwaitingPeers("node2");

        Futures.await(joining);
        nodes.awaitMember("node4");
        assertThat(members("node2")).contains("node4");
    }

    @Test
    void joining_twice_is_harmless_and_under_another_address_a_conflict() {
        JsonObject known = new JsonObject().put("id", "node2").put("address", nodes.address("node2"));
        assertThat(Http.post(nodes.url("node1", "/cluster/join"), known).status())
                .isEqualTo(200);
        JsonObject elsewhere = new JsonObject().put("id", "node2").put("address", "localhost:1");
        Http.Response conflict = Http.post(nodes.url("node1", "/cluster/join"), elsewhere);
        assertThat(conflict.status()).isEqualTo(409);
        assertThat(conflict.json().getString("code")).isEqualTo("member_conflict");
    }

    @Test
    void a_member_that_leaves_is_gone_for_all_and_an_unknown_one_is_not_found() {
        Http.Response left = Http.post(nodes.url("node1", "/cluster/leave"), new JsonObject().put("id", "node3"));
        assertThat(left.status()).isEqualTo(200);
        await().atMost(PATIENCE).until(() -> members("node2").equals(List.of("node1", "node2")));
        Http.Response unknown = Http.post(nodes.url("node1", "/cluster/leave"), new JsonObject().put("id", "node9"));
        assertThat(unknown.status()).isEqualTo(404);
        assertThat(unknown.json().getString("code")).isEqualTo("unknown_member");
    }

    /** The actor under which the node writes a key that nobody wrote before. */
    private String actorOfPut(String node, String key) {
        Http.Response answer = Http.put(kv(node, key), "v");
        assertThat(answer.status()).isEqualTo(200);
        Set<String> actors = answer.json().getJsonObject("clock").fieldNames();
        assertThat(actors).hasSize(1);
        return actors.iterator().next();
    }

    @Test
    void a_node_that_was_stopped_cleanly_keeps_its_actor_while_all_are_there_to_say_that_it_forgot_nothing() {
        String actor = actorOfPut("node1", "before");
        nodes.stop("node1");
        nodes.start("node1");
        assertThat(actorOfPut("node1", "after")).isEqualTo(actor);
    }

    @Test
    void a_node_that_was_stopped_cleanly_takes_another_actor_while_one_is_away_that_may_know_of_more() {
        String actor = actorOfPut("node1", "before");
        nodes.stop("node3");
        nodes.stop("node1");
        nodes.start("node1");
        assertThat(actorOfPut("node1", "after")).isNotEqualTo(actor);
    }

    @Test
    void a_node_that_owns_nothing_of_a_key_forwards_its_write() {
        nodes.join("node4", "node1");
        await().atMost(PATIENCE).until(() -> members("node3").size() == 4);
        String key = keyNotOwnedBy("node4");
        Http.Response written = Http.put(kv("node4", key), "forwarded");
        assertThat(written.status()).isEqualTo(200);
        assertThat(written.json().getJsonObject("clock").fieldNames()).noneMatch(actor -> actor.startsWith("node4@"));
        assertThat(Http.get(kv("node4", key)).json().getString("value")).isEqualTo("forwarded");
        assertThat(held("node4", key)).isNull();
    }

    private String keyNotOwnedBy(String node) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "key" + i)
                .filter(key -> !owners(key).contains(node))
                .findFirst()
                .orElseThrow();
    }
}
