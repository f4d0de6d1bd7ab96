package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Http;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ExplainTest extends NodesTest {
    private JsonObject explain(String node) {
        Http.Response answer = Http.get(nodes.url(node, "/cluster/explain/colour"));
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        assertThat(answer.body().length()).isLessThan(10_000);
        return answer.json();
    }

    private void awaitSummary(String node, String summary) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(explain(node).getString("summary"))
                .isEqualTo(summary));
    }

    @Test
    @Tag("medium")
    void a_stale_replica_and_a_dead_one_are_shown_with_the_hint_that_another_node_keeps() {
        // No disk has so much free space, so node3 refuses the write and stays stale.
        nodes.withPerNode(id -> id.equals("node3") ? List.of("limits.diskReserveBytes=" + (1L << 40)) : List.of())
                .start(3);
        assertThat(Http.put(kv("node1", "colour"), "g".repeat(200_000)).status())
                .isEqualTo(200);

        awaitSummary(
                "node2",
                "The replicas differ: a read would return a value of 200000 bytes. node3 is stale, and a hint stored on node1 will repair it.");
        JsonObject value = explain("node1")
                .getJsonObject("merged")
                .getJsonArray("siblings")
                .getJsonObject(0);
        assertThat('"' + value.getString("etag") + '"')
                .isEqualTo(Http.get(kv("node1", "colour?r=1")).header("ETag"));
        assertThat(value.getJsonObject("value").getString("preview")).isEqualTo("g".repeat(256));

        nodes.stop("node3");
        awaitSummary(
                "node2",
                "2 of 3 replicas answered, and they agree: a read would return a value of 200000 bytes. node3 did not answer, and a"
                        + " hint stored on node1 will repair it.");
        assertThat(explain("node2")
                        .getJsonArray("hintsUnknown")
                        .getJsonObject(0)
                        .getString("node"))
                .isEqualTo("node3");
    }
}
