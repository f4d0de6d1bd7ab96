package io.kvorum.node;

import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Tests of whole nodes. Those of one test have a directory to themselves, and are stopped when it ends. */
public abstract class NodesTest {
    protected static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Where the nodes keep their data, each under its id. */
    @TempDir
    Path directory;

    /** None runs before the test starts it. */
    protected TestNodes nodes;

    @BeforeEach
    void prepareNodes(TestInfo test) {
        nodes = new TestNodes(directory);
        // Untagged tests belong to `mvn verify`, which must pass on any machine.
        if (test.getTags().isEmpty()) {
            nodes.withLongTimeouts();
        }
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    /**
     * Where a client finds a key.
     *
     * @param key with a query or without
     */
    protected String kv(String node, String key) {
        return nodes.url(node, "/kv/" + key);
    }

    /** The record of the key that the node has on its own disk; null when it has none. */
    String held(String node, String key) {
        Http.Response answer = Http.get(nodes.url(node, "/internal/fetch/" + key));
        return answer.status() == 200 ? answer.body() : null;
    }

    /** The members that the node tells of. */
    protected List<String> members(String node) {
        return ids(Http.get(nodes.url(node, "/cluster/nodes")), "nodes");
    }

    /** The nodes that have to hold the key. */
    List<String> owners(String key) {
        return ids(Http.get(nodes.url("node1", "/cluster/owners/" + key)), "owners");
    }

    private static List<String> ids(Http.Response answer, String field) {
        return answer.json().getJsonArray(field).stream()
                .map(member -> ((JsonObject) member).getString("id"))
                .toList();
    }
}
