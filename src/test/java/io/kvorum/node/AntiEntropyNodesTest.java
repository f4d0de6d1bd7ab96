package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Http;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class AntiEntropyNodesTest extends NodesTest {
    private static final int KEYS = 200;

    @Test
    void a_node_that_was_away_gets_what_nobody_kept_for_it_and_nobody_reads() {
        nodes.withLongTimeouts().with("limits.hintRecords=0").start(3);
        nodes.stop("node3");
        for (int i = 0; i < KEYS; i++) {
            assertThat(Http.put(kv("node" + (1 + i % 2), "k" + i), "v").status())
                    .isEqualTo(200);
        }

        nodes.start("node3");

        nodes.fastForwardUntil(
                Duration.ofSeconds(10), () -> IntStream.range(0, KEYS).allMatch(i -> held("node3", "k" + i) != null));
        await("nothing is due any more").atMost(PATIENCE).until(() -> !Http.get(nodes.url("node1", "/metrics"))
                .body()
                .contains("kvorum_antientropy_due{node=\"node3\"} 1"));
    }
}
