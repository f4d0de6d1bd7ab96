package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Http;
import io.kvorum.version.Build;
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

    @Test
    void one_held_node_holds_all_back_and_they_rise_when_it_starts_without_the_setting() {
        nodes.with("cluster.maxLevel=8").start(3);
        ALL.subList(1, 3).forEach(node -> {
            nodes.stop(node);
            nodes.with().start(node);
        });
        assertThat(ALL).allMatch(node -> uses(node, 8));

        nodes.stop("node1");
        nodes.with().start("node1");

        awaitAllUse(HIGHEST);
        assertThat(Http.put(kv("node1", "k?w=all"), "v").status()).isEqualTo(200);
    }

    @Test
    void a_node_that_speaks_less_than_the_members_is_not_taken_in_and_hears_why() {
        nodes.start(3);
        awaitAllUse(HIGHEST);
        assertThatThrownBy(() -> nodes.with("cluster.maxLevel=8").join("node4", "node2"))
                .hasStackTraceContaining("This cluster requires protocol level " + HIGHEST
                        + ", but node4 is limited to level 8. Remove the cluster.maxLevel setting on node4");
        assertThat(nodes.node("node1").memberIds()).isEqualTo(ALL);
    }
}
