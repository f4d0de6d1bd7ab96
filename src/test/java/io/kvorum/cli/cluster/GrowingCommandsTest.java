package io.kvorum.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.kvorum.failure.Outcome;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that grow a cluster, against real nodes. */
@Tag("long")
class GrowingCommandsTest extends CliTest {
    @TempDir
    Path directory;

    @Test
    void a_lone_node_says_that_it_waits_for_a_third_and_then_stands_a_failure() {
        try (TestNodes nodes = new TestNodes(directory)) {
            nodes.start("node1");
            Map<String, String> first = Map.of("KVORUM_SERVER", nodes.address("node1"));

            Futures.await(nodes.joinAsync("node2", "node1"));
            awaitStatus(first, "node2  joining", "1 copy; start one more node", "A single node failure could now");
            assertThat(Http.get(nodes.url("node1", "/metrics")).body())
                    .contains("kvorum_move_pending 1", "kvorum_nodes_joining 1");
            assertThat(run(first, "cluster", "set", "--members", "node1,node2")
                            .failed(4, "member_conflict")
                            .err())
                    .contains("n=3 needs 3 members");

            nodes.join("node3", "node1");
            awaitStatus(first, "3 members.\nThe cluster can lose one node and still serve all operations.");
            assertThat(Http.get(nodes.url("node1", "/metrics")).body())
                    .contains("kvorum_move_pending 0", "kvorum_nodes_joining 0");
        }
    }

    private void awaitStatus(Map<String, String> env, String... texts) {
        Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> assertThat(
                        run(env, "cluster", "status").out())
                .contains(texts));
    }

    @Test
    void three_members_change_their_quorums_and_let_the_asked_node_go_and_come_back() {
        try (TestNodes nodes = new TestNodes(directory).with("quorum.n=3")) {
            nodes.start(3);
            Map<String, String> third = Map.of("KVORUM_SERVER", nodes.address("node3"));
            Map<String, String> first = Map.of("KVORUM_SERVER", nodes.address("node1"));
            run(first, "put", "cart", "milk").succeeded();

            assertThat(run(third, "cluster", "set", "--keep", "node1,node2")
                            .failed(4, "member_conflict")
                            .err())
                    .contains("n=3 needs 3 members");
            Outcome shrunk =
                    run(third, "cluster", "set", "--n", "2", "--keep", "node1,node2,node9", "--wait-seconds", "30");
            assertThat(shrunk.err())
                    .endsWith("the layout is n=2 w=2 r=2, zones off, 2 members. You can now stop node3\n");
            assertThat(shrunk.exit()).isZero();

            Outcome grown =
                    run(first, "cluster", "set", "--n", "3", "--members", "node1,node2,node3", "--wait-seconds", "30");
            assertThat(grown.err()).endsWith("the layout is n=3 w=2 r=2, zones off, 3 members\n");
            assertThat(grown.out()).contains("33.3% of the data in the new layout must be copied from other nodes.");
            assertThat(run(third, "get", "cart", "--r", "all").succeeded().out())
                    .startsWith("milk");
            assertThat(run(third, "cluster", "set", "--members", "node1,node2,node3", "--wait")
                            .succeeded()
                            .out())
                    .startsWith("Nothing to change");
        }
    }
}
