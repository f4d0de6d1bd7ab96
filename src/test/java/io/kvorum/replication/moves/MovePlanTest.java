package io.kvorum.replication.moves;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.moving;
import static io.kvorum.testing.Topologies.withApplicants;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.StorageStatus;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.RingMembers;
import io.kvorum.testing.Rings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MovePlanTest {

    private static final long MIB = 1 << 20;

    private static NodeStatus status(long usedMib, long limitMib, long freeMib) {
        return NodeStatus.builder(NodeStatus.UP, 1)
                .diskFreeBytes(freeMib * MIB)
                .memoryUsedBytes(usedMib * MIB)
                .memoryLimitBytes(limitMib * MIB)
                .build();
    }

    /** One node with 100 MiB becomes three. It is over its limit, which is no matter, for it gains nothing. */
    private static MovePlan growing(NodeStatus b, NodeStatus c) {
        return growing(status(100, 90, 0), b, c);
    }

    private static MovePlan growing(NodeStatus a, NodeStatus b, NodeStatus c) {
        Topology moving = moving(withApplicants(founded("a"), "bc"), new RingMembers(ids("abc")), Rings.DEFAULT_QUORUM);
        Layout layout = Layout.of(moving, QuorumSpec.majoritiesOf(1), 8);
        return MovePlan.of(layout, layout.next(), Map.of("a", a, "b", b, "c", c));
    }

    @Test
    void a_joining_node_needs_room_for_its_share_in_place_of_what_it_holds() {
        MovePlan plan = growing(status(0, 100, 100), status(80, 100, 100));

        assertThat(plan.nodes()).extracting(MovePlan.NodePlan::peakBytes).containsOnly(100 * MIB);
        assertThat(plan.shareCopied()).isEqualTo(2.0 / 3);
        assertThat(plan.misfit()).isNull();
    }

    @Test
    void a_misfit_names_each_node_with_its_figures() {
        assertThat(growing(status(0, 99, 100), status(0, 100, 50)).misfit())
                .contains(
                        "b would hold 100.0 MiB in memory, but its limit is 99.0 MiB",
                        "c would receive 100.0 MiB, but its disk has only 50.0 MiB free");
    }

    private static NodeStatus voting(String state) {
        return NodeStatus.builder(NodeStatus.UP, 1)
                .voting(new VotingStatus(null, state, null))
                .build();
    }

    @Test
    void only_a_member_that_waits_for_its_voters_blocks_the_move() {
        NodeStatus ready = voting(VotingStatus.READY);
        NodeStatus waiting = voting(VotingStatus.WAITING);

        assertThat(growing(ready, waiting, waiting).hasBlockedVoter()).isFalse();
        assertThat(growing(waiting, ready, ready).hasBlockedVoter()).isTrue();
    }

    private static NodeStatus onDisk(long tableMib, long recordMib, long freeMib) {
        StorageStatus storage = new StorageStatus("disk", 30 * MIB, tableMib * MIB, recordMib * MIB);
        return NodeStatus.builder(NodeStatus.UP, 1)
                .diskUsedBytes(999 * MIB)
                .diskFreeBytes(freeMib * MIB)
                .storage(storage)
                .build();
    }

    @Test
    void a_table_needs_room_above_the_reserve_and_grows_in_memory_to_its_uncompressed_size() {
        assertThat(growing(onDisk(100, 400, 0), onDisk(0, 0, 130), status(0, 400, 400))
                        .misfit())
                .isNull();
        assertThat(growing(onDisk(100, 400, 0), onDisk(0, 0, 129), status(0, 399, 400))
                        .misfit())
                .contains(
                        "b would hold 100.0 MiB on disk, but its limit is 99.0 MiB",
                        "c would hold 400.0 MiB in memory");
    }
}
