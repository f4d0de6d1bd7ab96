package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Http;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The policy that a node adopts must reach all its parts, although most of them start before it finds its cluster. */
class AdoptedConflictsNodesTest extends NodesTest {
    private static final String[] SETTINGS = {"quorum.n=2", "limits.valueBytes=1024", "limits.batchBytes=8192"};

    /** Together they exceed the largest record that a node without siblings accepts. */
    private static final int SIBLINGS = 60;

    @Test
    @Tag("medium")
    void node_without_the_setting_keeps_siblings_like_its_cluster_also_after_a_restart() {
        nodes.with(SETTINGS)
                .withPerNode(id -> id.equals("node1") ? List.of("conflicts=siblings") : List.of())
                .start(2);
        for (int i = 0; i < SIBLINGS; i++) {
            assertThat(Http.put(kv("node" + (1 + i % 2), "cart"), "x".repeat(1_000) + i)
                            .status())
                    .isEqualTo(200);
        }

        nodes.stop("node2");
        nodes.start("node2");

        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> assertThat(
                        Http.get(kv("node2", "cart")).json().getJsonArray("siblings"))
                .hasSize(SIBLINGS));
    }
}
