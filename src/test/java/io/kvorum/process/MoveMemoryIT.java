package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.NodeApi.Response;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A move among processes with small heaps, whose real memory decides whether it fits. */
@Tag("long")
class MoveMemoryIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String VALUE = "x".repeat(200_000);

    @TempDir
    private Path directory;

    @Test
    void a_second_copy_that_does_not_fit_is_refused_with_the_figures_until_keys_are_deleted() {
        try (LocalNode first = node(0);
                LocalNode second = node(1)) {
            List<LocalNode> nodes = List.of(first, second);
            nodes.forEach(node -> node.peers(nodes).start());
            nodes.forEach(LocalNode::awaitReady);
            NodeApi api = first.api();
            JsonNode plan = await().atMost(PATIENCE)
                    .until(() -> setTwoCopies(api, true), answer -> answer.status() == 200)
                    .body();
            long keys = plan.at("/nodes/0/memoryLimitBytes").asLong() * 5 / 4 / VALUE.length();
            for (int i = 0; i < keys; i++) {
                assertThat(api.put("k" + i, VALUE, "?timeoutMs=15000").status()).isEqualTo(200);
            }

            Response refused = setTwoCopies(api, false);
            assertThat(refused.status()).as(refused.text()).isEqualTo(409);
            assertThat(refused.body().path("detail").asText())
                    .containsPattern("node0 would hold [0-9.]+ MiB in memory, but its limit is [0-9.]+ MiB; node1 ");
            assertThat(api.getPath("/cluster/layout").body().path("wanted").isNull())
                    .isTrue();

            for (int i = 0; i < keys / 2; i++) {
                assertThat(api.delete("k" + i).status()).isEqualTo(200);
            }
            await().atMost(PATIENCE).until(() -> setTwoCopies(api, false).status() == 200);
            await().atMost(PATIENCE)
                    .until(() -> api.health().body().at("/quorum/n").asInt() == 2);
            assertThat(api.get("k" + (keys - 1), "?r=all").value()).isEqualTo(VALUE);
            assertThat(first.process().output() + second.process().output()).doesNotContain("OutOfMemoryError");
        }
    }

    private static Response setTwoCopies(NodeApi api, boolean dryRun) {
        return api.call(
                "POST",
                "/cluster/layout",
                JsonNodeFactory.instance.objectNode().put("n", 2).put("dryRun", dryRun),
                PATIENCE);
    }

    private LocalNode node(int number) {
        return new LocalNode(directory, number)
                .use(Jvm.current().withG1().withFlags("-Xmx64m"))
                .option("--n", 1)
                .set("quorum.peerTimeoutMs=5000");
    }
}
