package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole node on real RocksDB. */
class DiskNodeTest {
    @TempDir
    Path directory;

    private String engine;

    @Test
    @Tag("medium")
    void a_node_keeps_its_keys_over_restarts_with_either_engine() {
        List<String> engines = List.of("memory", "disk", "disk", "memory");
        try (TestNodes nodes =
                new TestNodes(directory).withLongTimeouts().withPerNode(id -> List.of("storage.engine=" + engine))) {
            for (int incarnation = 0; incarnation < engines.size(); incarnation++) {
                engine = engines.get(incarnation);
                if (incarnation == 0) {
                    nodes.start(1);
                } else {
                    nodes.stop("node1");
                    nodes.start("node1");
                }
                NodeApi api = NodeApi.onLoopback(nodes.node("node1").port());
                api.put("kept" + incarnation, "v" + incarnation);
                api.put("deleted" + incarnation, "v");
                api.delete("deleted" + incarnation);

                for (int i = 0; i <= incarnation; i++) {
                    assertThat(api.get("kept" + i).value()).isEqualTo("v" + i);
                    assertThat(api.get("deleted" + i).status()).isEqualTo(404);
                }
                assertThat(api.getPath("/kv").text())
                        .contains("kept0", "kept" + incarnation)
                        .doesNotContain("deleted");
                JsonNode storage = api.getPath("/cluster/status").body().at("/nodes/0/storage");
                assertThat(storage.path("engine").asText()).isEqualTo(engine);
                assertThat(List.of("tableBytes", "recordBytes"))
                        .allMatch(figure -> (storage.path(figure).asLong() > 0) == engine.equals("disk"));
                assertThat(Files.exists(directory.resolve("node1/table-1"))).isEqualTo(engine.equals("disk"));
            }
        }
    }
}
