package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.bus.CoordinatorMessages.Read;
import io.kvorum.bus.CoordinatorMessages.Write;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.VertxBus;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WriteRequest;
import io.kvorum.request.YoungOption;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.version.Build;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole nodes rise to the next level together. */
@Tag("long")
class LevelNodesTest extends NodesTest {
    private static final int HIGHEST = Build.running("any").highest().number();
    private static final List<String> ALL = List.of("node1", "node2", "node3");

    private boolean uses(String node, int level) {
        return Http.get(nodes.url(node, "/metrics")).body().contains("\nkvorum_cluster_level " + level + ".0\n");
    }

    private void awaitAllUse(int level) {
        await().atMost(PATIENCE).until(() -> ALL.stream().allMatch(node -> uses(node, level)));
    }

    /** The zone that the list of nodes shows, null when none. */
    private String zone(String asked, String member) {
        return Http.get(nodes.url(asked, "/cluster/nodes")).json().getJsonArray("nodes").stream()
                .map(JsonObject.class::cast)
                .filter(node -> node.getString("id").equals(member))
                .map(node -> node.getString("zone", "none"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void one_held_node_holds_all_back_and_they_rise_when_it_starts_without_the_setting() {
        nodes.with("cluster.maxLevel=1", "node.zone=eu-1").start(3);
        ALL.subList(1, 3).forEach(node -> {
            nodes.stop(node);
            nodes.with("node.zone=eu-1").start(node);
        });
        assertThat(ALL).allMatch(node -> uses(node, 1));
        assertThat(zone("node2", "node3")).isEqualTo("none");

        nodes.stop("node1");
        nodes.with("node.zone=eu-2").start("node1");

        awaitAllUse(HIGHEST);
        await().atMost(PATIENCE).until(() -> ALL.stream()
                .allMatch(node -> zone(node, "node1").equals("eu-2")
                        && zone(node, "node3").equals("eu-1")));
        assertThat(Http.put(kv("node1", "k?w=all"), "v").status()).isEqualTo(200);
    }

    @Test
    void a_node_that_speaks_less_than_the_members_is_not_taken_in_and_hears_why() {
        nodes.start(3);
        awaitAllUse(HIGHEST);
        assertThatThrownBy(() -> nodes.with("cluster.maxLevel=1").join("node4", "node2"))
                .hasStackTraceContaining("This cluster requires protocol level " + HIGHEST
                        + ", but node4 is limited to level 1. Remove the cluster.maxLevel setting on node4");
        assertThat(nodes.node("node1").memberIds()).isEqualTo(ALL);
    }

    @Test
    void what_not_all_members_know_is_refused_and_names_who_holds_the_cluster_back() {
        nodes.with("cluster.maxLevel=1").start(2);
        NodeBus bus = new NodeBus(new VertxBus(nodes.vertx("node1")), "node1");
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        Read read = new Read(new ReadRequest("k", YoungOption.said(), deadline));

        // A node can be ready before it has heard the other's level.
        await().atMost(PATIENCE).untilAsserted(() -> assertRefused(bus.ask(read, PATIENCE.toMillis())));
        assertRefused(bus.ask(
                new Write(WriteRequest.put("k", Value.text("v"), YoungOption.said(), deadline)), PATIENCE.toMillis()));
        assertThat(held("node1", "k")).isNull();
    }

    private static void assertRefused(Future<?> answer) {
        assertThatThrownBy(() -> Futures.await(answer))
                .hasStackTraceContaining(
                        "needs protocol level 2, but the cluster is at level 1: node1 is limited to level 1 by cluster.maxLevel; node2"
                                + " is limited");
    }
}
