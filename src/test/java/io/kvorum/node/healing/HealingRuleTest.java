package io.kvorum.node.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Sickness;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.HealingStatus;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.OldFilesStatus;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.node.healing.HealingRule.Obstacle;
import io.kvorum.port.DamagedTableException;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.Placement;
import io.kvorum.storage.StorageException;
import io.kvorum.testing.Configs;
import io.kvorum.testing.NodeStatuses;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test breaks one clause for node1, in a cluster in which the rule holds otherwise. */
class HealingRuleTest {
    private static final long DAY = TimeUnit.DAYS.toMillis(1);
    private static final long NOW = 100 * DAY;
    private static final QuorumSpec MAJORITIES = QuorumSpec.majoritiesOf(3);
    private static final NodeStatus UP = basic(NodeStatus.UP, 1, VotingStatus.READY);

    private Topology members = members(3);
    private Placement placement = new Placement(3, 8);
    private long freeBytes = 100;
    private long healedMillis;
    private long unfinishedAttempts;
    private boolean isReplaced;

    private static Topology members(int count) {
        return Topology.initial(IntStream.rangeClosed(1, count)
                .mapToObj(i -> new Member("node" + i, "host" + i + ":1"))
                .toList());
    }

    private static NodeStatus basic(String state, long epoch, String voting) {
        return NodeStatus.builder(state, epoch)
                .voting(new VotingStatus("1", voting, null))
                .build();
    }

    private static NodeStatus intact(NodeStatus basic) {
        return NodeStatuses.withHealing(basic, null, null, MAJORITIES, HealingStatus.INTACT);
    }

    private HealingRule rule(String... settings) {
        return new HealingRule(
                Configs.of(settings),
                new DamagedDirectory(members, placement, 100, freeBytes, healedMillis, unfinishedAttempts, isReplaced),
                members);
    }

    private String own(String... settings) {
        return describe(rule(settings).ownObstacle(NOW));
    }

    private String beside(NodeStatus ofNode3) {
        return describe(rule().obstacleAmong(Map.of("node2", intact(UP), "node3", ofNode3)));
    }

    private static String describe(Optional<Obstacle> obstacle) {
        return obstacle.map(one -> (one.mayPass() ? "waits: " : "fails: ") + one.reason())
                .orElse("heals");
    }

    @Test
    void a_node_beside_intact_replicas_heals_unless_that_is_turned_off() {
        assertThat(own()).isEqualTo("heals");
        assertThat(beside(intact(UP))).isEqualTo("heals");
        assertThat(own("storage.heal=false")).isEqualTo("fails: storage.heal is false");
    }

    @ParameterizedTest
    @CsvSource({"1,1", "3,1", "3,2", "2,3"})
    void keys_need_three_replicas(int n, int nodes) {
        placement = new Placement(n, 8);
        members = members(nodes);
        assertThat(own()).isEqualTo("fails: keys have fewer than 3 replicas");
    }

    @Test
    void every_replica_must_write_to_a_majority() {
        assertThat(own("cluster.peers=node2=host2:1,node3=host3:1", "quorum.w=1"))
                .startsWith("fails: quorum.w");
        assertThat(beside(NodeStatuses.withHealing(UP, null, null, new QuorumSpec(3, 1, 3), HealingStatus.INTACT)))
                .isEqualTo("fails: quorum.w is less than a majority on node3");
    }

    @Test
    void the_node_must_know_itself_a_member() {
        members = Topology.NONE;
        assertThat(own()).startsWith("fails: it is in no");
    }

    @Test
    void a_replaced_directory_is_left_alone() {
        isReplaced = true;
        assertThat(own()).isEqualTo("fails: its data directory was moved or replaced");
    }

    @Test
    void the_copy_must_fit() {
        freeBytes = 99;
        assertThat(own()).startsWith("fails: its disk lacks room");
    }

    @Test
    void a_node_heals_once_a_day() {
        healedMillis = NOW - DAY + 1;
        assertThat(own()).startsWith("fails: it has already");
        healedMillis = NOW - DAY;
        assertThat(own()).isEqualTo("heals");
        healedMillis = NOW + 2 * DAY;
        assertThat(own()).isEqualTo("heals");
    }

    @Test
    void attempts_that_never_finished_are_not_called_a_healing() {
        healedMillis = NOW - 1;
        unfinishedAttempts = 3;
        assertThat(own()).isEqualTo("fails: it has tried 3 times within a day, and never finished");
    }

    @Test
    void a_damaged_replica_matters_more_than_an_absent_one() {
        NodeStatus damaged =
                NodeStatuses.withHealing(UP, null, null, MAJORITIES, new HealingStatus(true, null, 0, List.of()));
        assertThat(rule().obstacleAmong(Map.of("node3", damaged)))
                .map(Obstacle::kind)
                .contains(Obstacle.Kind.DAMAGE);
    }

    @Test
    void every_replica_must_serve_and_report() {
        assertThat(describe(rule().obstacleAmong(Map.of("node2", intact(UP)))))
                .isEqualTo("waits: node3 is not serving");
        assertThat(beside(UP)).startsWith("waits: node3 has not reported whether");
        assertThat(beside(intact(basic(NodeStatus.UP, 2, VotingStatus.READY))))
                .isEqualTo("waits: node3 has another member list");
        assertThat(beside(NodeStatuses.withHealing(UP, Sickness.DISK_HUNG, null, MAJORITIES, HealingStatus.INTACT)))
                .startsWith("waits");
    }

    @Test
    void no_replica_may_lack_records_or_votes() {
        assertThat(List.of(
                        intact(basic(NodeStatus.RECEIVING, 1, VotingStatus.READY)),
                        intact(basic(NodeStatus.STARTING, 1, VotingStatus.READY)),
                        intact(basic(NodeStatus.UP, 1, VotingStatus.CHANGING)),
                        NodeStatuses.withHealing(
                                UP, null, new OldFilesStatus(true, 0, List.of()), MAJORITIES, HealingStatus.INTACT)))
                .map(this::beside)
                .containsOnly("waits: node3 is still checking or receiving its own data");
    }

    @Test
    void members_that_share_no_range_do_not_count() {
        members = members(12);
        placement = new Placement(3, 1);
        assertThat(rule().otherReplicas()).as("two neighbours on each side").hasSize(4);
    }

    @Test
    void only_corruption_is_damage() {
        assertThat(StorageException.Kind.values())
                .filteredOn(kind -> HealingWait.isDamage(new StorageException(kind, "refused")))
                .containsExactly(StorageException.Kind.CORRUPT);
        assertThat(HealingWait.isDamage(new DamagedTableException("bad block", null)))
                .isTrue();
        assertThat(HealingWait.isDamage(new IOException("Input/output error"))).isFalse();
    }
}
