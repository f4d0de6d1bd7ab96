package io.kvorum.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvorum.testing.Java;
import io.kvorum.testing.NodeApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of the released build and of today's are members of one cluster: so does everybody upgrade, one node after the other. */
@Tag("released")
class MixedClusterIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private static Path released;
    private static Path today;

    @BeforeAll
    static void findJars() {
        assumeTrue(ReleasedJar.isGiven(), ReleasedJar.HOW);
        released = ReleasedJar.path();
        today = Java.kvorumJar();
    }

    private static void assertFoundByWayOfAll(String set, List<NodeApi> nodes) {
        nodes.forEach(node -> SampleKeys.assertFound(set, node));
    }

    @Test
    void a_node_that_was_away_gets_from_either_build_what_it_missed_and_goes_on_as_either() {
        try (NodeProcesses cluster = new NodeProcesses(directory, 3, 0)) {
            cluster.startFounders(released, today);
            List<NodeApi> all = cluster.founders();
            SampleKeys.write("at first: ", all);
            assertFoundByWayOfAll("at first: ", all);
            assertNewRequestsAreRefused(cluster.api(2));

            cluster.kill(1);
            SampleKeys.write("without the released one: ", all.subList(1, 3), "2");
            cluster.start(today, 1);
            awaitHeldByAll("without the released one: ", all);

            cluster.stop(2);
            SampleKeys.write("without the one of today: ", List.of(all.get(0), all.get(2)), "2");
            cluster.start(released, 2);
            awaitHeldByAll("without the one of today: ", all);

            assertFoundByWayOfAll("at first: ", all);
            assertFoundByWayOfAll("without the released one: ", all);
            assertFoundByWayOfAll("without the one of today: ", all);
        }
    }

    private static void assertNewRequestsAreRefused(NodeApi node) {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.putArray("value");
        assertThat(List.of(
                        node.ask("/kv"),
                        node.put("new", "v", "?ttl=1h"),
                        node.get("new", "?r=linearizable"),
                        node.call("PUT", "/kv/new", document, PATIENCE)))
                .extracting(NodeApi.Answer::code)
                .containsOnly("level_not_reached");
    }

    private static void awaitHeldByAll(String set, List<NodeApi> nodes) {
        await(set).atMost(PATIENCE).until(() -> SampleKeys.isHeldAlike(set, nodes));
    }

    @Test
    void nodes_of_either_build_join_and_leave_by_way_of_the_other() {
        try (NodeProcesses cluster = new NodeProcesses(directory, 3, 2)) {
            cluster.startFounders(released, today);
            SampleKeys.write("of three: ", cluster.founders());

            cluster.join(today, 4, 1);
            cluster.join(released, 5, 2);
            List<NodeApi> five =
                    List.of(cluster.api(1), cluster.api(2), cluster.api(3), cluster.api(4), cluster.api(5));
            assertFoundByWayOfAll("of three: ", five);
            // Each node is asked for keys that it has to pass on to others.
            SampleKeys.write("of five: ", five);
            assertFoundByWayOfAll("of five: ", five);

            cluster.leave(1, 4);
            cluster.leave(2, 5);
            List<NodeApi> three = five.subList(2, 5);
            assertFoundByWayOfAll("of three: ", three);
            assertFoundByWayOfAll("of five: ", three);
        }
    }

    @Test
    void a_new_node_that_names_released_ones_as_its_peers_becomes_a_member_of_their_cluster() {
        try (NodeProcesses cluster = new NodeProcesses(directory, 3, 1)) {
            cluster.startFounders(released);
            SampleKeys.write("of three: ", cluster.founders());

            cluster.start(today, 4);
            List<NodeApi> four = List.of(cluster.api(1), cluster.api(2), cluster.api(3), cluster.api(4));
            assertFoundByWayOfAll("of three: ", four);
            SampleKeys.write("of four: ", four);
            assertFoundByWayOfAll("of four: ", four);
        }
    }
}
