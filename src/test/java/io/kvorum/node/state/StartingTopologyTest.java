package io.kvorum.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.testing.Configs;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.ManualClock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The list on disk has node1 to node3 at a:1, b:1 and c:1. */
class StartingTopologyTest {
    private static final Topology KNOWN = Topology.initial(
            List.of(new Member("node1", "a:1"), new Member("node2", "b:1"), new Member("node3", "c:1")));

    /** What node1 starts with at the address, when these are its peers. */
    private static List<Member> started(Topology onDisk, String address, Member... peers) throws IOException {
        String configured =
                Stream.of(peers).map(peer -> peer.id() + "=" + peer.address()).collect(Collectors.joining(","));
        KvorumConfig config = Configs.of("node.id=node1", "cluster.peers=" + configured);
        FaultyDisk disk = FaultyDisk.withFiles(Map.of(StateFile.TOPOLOGY.name(), onDisk.toJson()));
        return StartingTopology.read(new StateDirectory(disk, new ManualClock(), false), config, address)
                .members();
    }

    @Test
    void nodes_that_changed_places_are_where_the_configuration_says() throws IOException {
        assertThat(started(KNOWN, "b:1", new Member("node2", "a:1"), new Member("node3", "c:1")))
                .containsExactly(new Member("node1", "b:1"), new Member("node2", "a:1"), new Member("node3", "c:1"));
        assertThat(started(KNOWN, "b:1", new Member("node2", "c:1"), new Member("node3", "a:1")))
                .containsExactly(new Member("node1", "b:1"), new Member("node2", "c:1"), new Member("node3", "a:1"));
    }

    @Test
    void the_configuration_moves_members_and_brings_nobody_in() throws IOException {
        assertThat(started(KNOWN, "a:1", new Member("node4", "b:1"), new Member("node2", "d:1")))
                .containsExactly(new Member("node1", "a:1"), new Member("node2", "d:1"), new Member("node3", "c:1"));
    }

    @Test
    void nobody_moves_to_where_another_member_stays() throws IOException {
        Topology four = KNOWN.join(new Member("node4", "d:1"));
        // An old configuration, from before node4 came; with node2 left out, node3 cannot take its place.
        assertThat(started(four, "a:1", new Member("node2", "d:1"), new Member("node3", "b:1")))
                .isEqualTo(four.members());
    }

    @Test
    void a_node_is_where_it_says_itself_whoever_is_listed_there() throws IOException {
        assertThat(started(KNOWN, "b:1", new Member("node3", "c:1"))).contains(new Member("node1", "b:1"));
    }

    @Test
    void peers_that_the_stored_list_overrides_are_reported() throws IOException {
        Member[] peers = {new Member("node2", "b:1"), new Member("node3", "c:1")};
        try (LoggedLines lines = LoggedLines.of(StartingTopology.class.getName())) {
            started(KNOWN, "a:1", peers);
            assertThat(lines.all()).isEmpty();

            started(KNOWN, "a:1", peers[0]);
            started(KNOWN.leave("node3"), "a:1", peers);
            assertThat(lines.all())
                    .satisfiesExactly(
                            line -> assertThat(line).contains("cluster.peers, which omits node3"),
                            line -> assertThat(line).contains("node3", "has left the cluster"));
        }
    }

    @Test
    void member_without_any_seed_is_warned_that_it_would_start_alone_after_losing_its_disk() throws IOException {
        try (LoggedLines lines = LoggedLines.of(StartingTopology.class.getName())) {
            started(Topology.initial(List.of(new Member("node1", "a:1"))), "a:1");
            assertThat(lines.all()).isEmpty();

            started(KNOWN, "a:1");
            assertThat(lines.all()).singleElement().asString().contains("may start alone", "--join b:1");
        }
    }
}
