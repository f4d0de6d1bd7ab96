package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.KvorumException;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One real node becomes three, although the data directories have a past. */
@Tag("long")
class JoiningNodesTest {

    @TempDir
    Path directory;

    private TestNodes nodes;

    @BeforeEach
    void startFirstNode() {
        nodes = new TestNodes(directory).with("cluster.peers=");
        startAlone("node1");
        assertThat(api("node1").put("key", "value").status()).isEqualTo(200);
    }

    @AfterEach
    void stopAll() {
        nodes.close();
    }

    private NodeApi api(String id) {
        return new NodeApi(URI.create(nodes.url(id, "")));
    }

    private void startAlone(String id) {
        nodes.startWithoutAwaitingPeers(id);
        awaitVoters(id);
    }

    private void awaitVoters(String id) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> api(id).get("none", "?r=linearizable").status() == 404);
    }

    private void assertThreeCopies() {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> api("node1").get("key", "?r=3").status() == 200
                        && api("node1")
                                .getPath("/cluster/layout")
                                .body()
                                .path("waiting")
                                .isNull());
        assertThat(List.of("node2", "node3"))
                .extracting(id -> api(id).localValue("key"))
                .containsOnly("value");
    }

    @Test
    void an_empty_node_that_has_run_alone_joins_like_a_new_one() {
        startAlone("node2");
        nodes.stop("node2");

        nodes.rejoin("node2", "node1");
        nodes.join("node3", "node1");

        assertThreeCopies();
    }

    @Test
    void a_lone_node_with_records_stops_when_a_cluster_claims_it() {
        nodes.stop("node1");
        startAlone("node2");
        JsonObject member = JsonObject.of("id", "node1", "address", nodes.address("node1"));
        assertThat(Http.post(nodes.url("node2", "/cluster/join"), member).status())
                .isEqualTo(200);

        nodes.startWithoutAwaitingPeers("node1");

        assertThat(Futures.awaitFailure(nodes.node("node1").failure(), KvorumException.class))
                .hasMessageContainingAll("Only an empty node can join", "kvorum export");
        assertThat(api("node2").get("key", "").status()).isNotEqualTo(200);
    }

    @Test
    void a_lone_member_that_loses_its_voter_lists_while_a_node_waits_founds_others_that_this_one_follows()
            throws IOException {
        Futures.await(nodes.joinAsync("node2", "node1"));
        awaitVoters("node2");
        nodes.stop("node1");
        Files.delete(directory.resolve("node1").resolve("voters.json"));

        startAlone("node1");
        nodes.join("node3", "node1");

        assertThreeCopies();
    }
}
