package io.kvorum.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.kvorum.node.Node;
import io.kvorum.node.NodesTest;
import io.kvorum.testing.Coverage;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/** Nodes that come to a cluster, or to what they take for one. */
@ExtendWith(VertxExtension.class)
@Tag("long")
class BootstrapNodesTest extends NodesTest {
    private static final int KEYS = Coverage.byDepth(40, 150);

    private void put(String node) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(Http.put(kv(node, "k" + i), "v" + i).status()).isEqualTo(200);
        }
    }

    /** Statuses that the node answers for the keys. */
    private List<Integer> read(String node) {
        List<Integer> statuses = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            statuses.add(Http.get(kv(node, "k" + i)).status());
        }
        return statuses;
    }

    private long epoch(String node) {
        return Http.get(nodes.url(node, "/cluster/nodes")).json().getLong("epoch");
    }

    @Test
    void several_new_nodes_that_all_configurations_name_never_say_that_a_key_does_not_exist() {
        nodes.start(3);
        put("node1");

        nodes.add("node4", "node5");

        for (String node : List.of("node4", "node5", "node1")) {
            assertThat(read(node)).as(node).isSubsetOf(200, 503);
        }
        await().atMost(PATIENCE)
                .until(() -> !read("node4").contains(503) && !read("node5").contains(503));
        nodes.awaitMember("node4");
        nodes.awaitMember("node5");
        assertThat(members("node4")).containsExactly("node1", "node2", "node3", "node4", "node5");
        await().atMost(PATIENCE).until(() -> epoch("node1") == epoch("node5"));
    }

    @Test
    void nodes_that_name_one_that_was_alone_receive_its_keys_first() {
        nodes.with("quorum.n=3", "quorum.w=1", "quorum.r=1").start(1);
        put("node1");

        nodes.add("node2", "node3");

        assertThat(read("node2")).isSubsetOf(200, 503);
        assertThat(read("node3")).isSubsetOf(200, 503);
        await().atMost(PATIENCE)
                .until(() -> !read("node2").contains(503) && !read("node3").contains(503));
    }

    @Test
    void a_node_that_was_alone_keeps_its_keys_when_it_starts_again_beside_new_ones() {
        nodes.with("quorum.n=1").start(1);
        put("node1");
        nodes.stop("node1");

        nodes.with().add("node1", "node2", "node3");

        for (String node : List.of("node2", "node3", "node1")) {
            assertThat(read(node)).as(node).isSubsetOf(200, 503);
        }
        await().atMost(PATIENCE)
                .until(() -> !read("node2").contains(503) && !read("node3").contains(503));
    }

    @Test
    void a_new_node_that_keeps_another_number_of_copies_is_told_which_one_and_may_start_again_with_it() {
        nodes.start(2);
        nodes.with("quorum.n=1");
        assertThatThrownBy(() -> nodes.add("node3"))
                .hasMessageContaining("n=3,vnodes=150")
                .hasMessageContaining("n=1,vnodes=150")
                .hasMessageContaining("node3 with \"--n 3");
        assertThat(members("node1")).containsExactly("node1", "node2");

        nodes.with().start("node3");
        nodes.awaitMember("node3");
        assertThat(members("node1")).containsExactly("node1", "node2", "node3");
    }

    @Test
    void a_new_node_without_n_does_not_take_that_of_a_cluster_whose_quorums_are_no_majorities() {
        nodes.with("quorum.n=2", "quorum.w=1").start(2);
        nodes.with();
        assertThatThrownBy(() -> nodes.add("node3")).hasMessageContaining("node3 with \"--n 2");
    }

    @Test
    void a_member_whose_configuration_names_a_new_node_does_not_bring_it_in() {
        nodes.start(2);
        nodes.stop("node2");
        nodes.with("cluster.peers=node1=" + nodes.address("node1") + ",node9=localhost:1")
                .start("node2");
        assertThat(members("node2")).containsExactly("node1", "node2");
    }

    @Test
    void a_second_process_of_one_id_waits_for_the_end_of_the_first_and_the_others_do_not_notice_it(Vertx vertx) {
        nodes.start(2);
        long epoch = epoch("node1");
        Logger logger = (Logger) LoggerFactory.getLogger(Discovery.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            Future<Node> twin = nodes.startDuplicate("node2", vertx);
            String found = "Another process is running as node2 at " + nodes.address("node2");
            await().atMost(PATIENCE).until(() -> List.copyOf(lines.list).stream()
                    .anyMatch(line -> line.getFormattedMessage().startsWith(found)));
            assertThat(twin.isComplete()).isFalse();
            assertThat(epoch("node1")).isEqualTo(epoch);
            assertThat(Http.put(kv("node2", "k?w=2"), "v").status()).isEqualTo(200);

            nodes.stop("node2");
            Futures.await(Futures.await(twin).stop());
        } finally {
            logger.detachAppender(lines);
        }
    }

    @Test
    void members_that_all_come_back_at_other_addresses_find_each_other_by_their_peers() {
        nodes.start(3);
        put("node1");
        List.of("node1", "node2", "node3").forEach(nodes::stop);
        nodes.reassignPorts();

        nodes.startWithoutAwaitingPeers("node3");
        nodes.startWithoutAwaitingPeers("node1");
        nodes.start("node2");

        assertThat(read("node2")).containsOnly(200);
    }

    @Test
    void members_that_all_come_back_at_other_addresses_find_each_other_by_the_ones_they_join() {
        nodes.start(3);
        put("node1");
        List.of("node1", "node2", "node3").forEach(nodes::stop);
        nodes.reassignPorts();

        nodes.rejoinWithoutAwaitingPeers("node3", "node2");
        nodes.rejoinWithoutAwaitingPeers("node2", "node1");
        nodes.rejoin("node1", "node3");

        assertThat(read("node2")).containsOnly(200);
    }
}
