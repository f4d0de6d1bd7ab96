package io.kvorum.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Topology;
import io.kvorum.testing.LoggedLines;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The log of one of 48 nodes, of which every third is in the same zone. */
class LargeClusterLogTest {
    private final List<Member> members = IntStream.rangeClosed(1, 48)
            .mapToObj(number -> new Member("node" + number, "kv" + number + ":1"))
            .toList();
    private Topology topology = Topology.initial(members);
    private final PeerLog log = new PeerLog(() -> topology);
    private final LoggedLines lines = LoggedLines.of(PeerLog.class.getName());

    @AfterEach
    void stopListening() {
        lines.close();
    }

    private void nameZone(int index) {
        topology = topology.describe(members.get(index).id(), Map.of(MemberEntry.ZONE, "z" + index % 3));
    }

    @Test
    void founding_is_one_line_and_a_change_names_only_what_changed() {
        for (int i = 0; i < members.size(); i++) {
            log.notYetReachable(members.get(i).id(), members.get(i).address(), "refused");
            log.reachable(members.get(i).id(), members.get(i).address());
            nameZone(i);
            log.members(topology);
            log.flush();
        }
        log.members(topology.leave("node7").join(new Member("node49", "kv49:1")));

        assertThat(lines.all())
                .map(line -> line.replaceFirst(" at epoch [0-9]+", ""))
                .containsExactly(
                        "INFO The cluster has 48 members",
                        "INFO The cluster has 48 members; new or at a new address: node49=kv49:1; removed: node7");
    }

    @Test
    void zone_that_goes_and_comes_back_leaves_one_line_each() {
        IntStream.range(0, members.size()).forEach(this::nameZone);
        List<Member> zone =
                IntStream.range(0, 16).mapToObj(i -> members.get(3 * i + 2)).toList();

        zone.forEach(node -> log.unavailable(node.id(), node.address(), "refused"));
        log.flush();
        zone.forEach(node -> log.reachableAgain(node.id(), node.address()));
        log.flush();

        String subject = "16 nodes in zone z2 (node3, node6, node9 and 13 more)";
        assertThat(lines.all())
                .containsExactly(
                        "WARN " + subject + " are unavailable (retrying with backoff). node3 at kv3:1: refused",
                        "INFO " + subject + " are reachable again");
    }

    @Test
    void last_line_about_a_flapping_node_gives_its_current_state() {
        log.unavailable("node2", "kv2:1", "refused");
        log.reachableAgain("node2", "kv2:1");
        log.unavailable("node2", "kv2:1", "reset");
        log.flush();

        assertThat(lines.all())
                .containsExactly(
                        "WARN Node node2 at kv2:1 is unavailable (retrying with backoff): refused",
                        "INFO Node node2 at kv2:1 is reachable again",
                        "WARN Node node2 at kv2:1 is unavailable (retrying with backoff): reset");
    }
}
