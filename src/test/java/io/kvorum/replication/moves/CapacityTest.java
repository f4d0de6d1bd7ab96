package io.kvorum.replication.moves;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.withApplicants;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Applicant.StorageCapacity;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.replication.members.Membership;
import io.kvorum.testing.Rings;
import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

/** The capacity checks of changes beside a dead member. One copy of all keys takes 100 MiB, and the member d is dead. */
class CapacityTest implements MovePorts {
    private static final long MIB = 1 << 20;

    private final Membership membership =
            new Membership(founded("abcd"), Rings.DEFAULT_QUORUM, 20, topology -> Future.succeededFuture());
    private final FitCheck fit = new FitCheck(membership, this, null, node -> false);
    private final OperatorRequests requests = new OperatorRequests(membership, fit, this, null);
    private long limitBytes = 101 * MIB;

    @Test
    void a_member_does_not_leave_unless_the_others_can_hold_its_keys() {
        limitBytes = 99 * MIB;
        assertThat(requests.leave("d", 0).cause())
                .hasMessageContainingAll("a would hold 100.0 MiB in memory, but its limit is 99.0 MiB", "--force");
        assertThat(membership.topology().memberIds()).isEqualTo(ids("abcd"));

        limitBytes = 101 * MIB;
        assertThat(requests.leave("d", 0).succeeded()).isTrue();
        assertThat(membership.topology().memberIds()).isEqualTo(ids("abc"));
    }

    @Test
    void a_node_does_not_join_immediately_unless_it_can_hold_its_share() {
        assertThat(fit.requireRoom("e", new StorageCapacity(false, 59 * MIB), 0.6)
                        .cause())
                .hasMessageContaining("e would hold 60.0 MiB in memory, but its limit is 59.0 MiB");
        assertThat(fit.requireRoom("e", new StorageCapacity(false, 61 * MIB), 0.6)
                        .succeeded())
                .isTrue();
    }

    @Test
    void a_dead_member_is_not_replaced_by_a_node_that_cannot_hold_its_share() {
        membership.change(topology -> withApplicants(topology, "e"));
        limitBytes = 50 * MIB;

        assertThat(requests.set(new LayoutRequest(null, null, null, null, ids("abce")), false, false, 0)
                        .cause())
                .hasMessageContainingAll("Not enough space", "e would hold");
        assertThat(membership.topology().layout().wanted()).isNull();
    }

    @Override
    public boolean reachable(String node) {
        return !node.equals("d");
    }

    @Override
    public boolean answers(String node) {
        return reachable(node);
    }

    @Override
    public Future<NodeStatus> status(Member node) {
        long used = Math.round(membership.ring().rangesOf(node.id()).share() * 100 * MIB);
        return reachable(node.id())
                ? Future.succeededFuture(NodeStatus.builder(NodeStatus.UP, 1)
                        .memoryUsedBytes(used)
                        .memoryLimitBytes(limitBytes)
                        .build())
                : Future.failedFuture("down");
    }

    @Override
    public void emptied(long records) {
        throw new AssertionError("A capacity check removes no records");
    }

    @Override
    public Future<Void> announce() {
        throw new AssertionError("The caller announces the change");
    }

    @Override
    public void wakeVoters() {
        throw new AssertionError("An immediate change needs no election");
    }
}
