package io.kvorum.node.healing;

import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Sickness;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.HealingStatus;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.replication.Layout;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rule for a salvage without an operator. A salvage gives up whatever is unreadable, and the node then copies its
 * keys from the other replicas. That loses nothing only if every acknowledged write is on another replica too, and that
 * replica is intact. The other clauses keep a dying disk, or a bug that looks like damage, from being salvaged over and
 * over.
 */
final class HealingRule {
    private static final int MIN_COPIES = 3;

    private final KvorumConfig config;
    private final String self;
    private final DamagedDirectory directory;
    private final Topology members;
    /** The layout, and during a move the next one too. */
    private final List<Layout> layouts;

    /**
     * Why the node must not heal itself now.
     *
     * @param reason continues a sentence after "because"
     */
    record Obstacle(String reason, Kind kind) {
        /** The most serious first. */
        enum Kind {
            /** Waiting does not help. */
            LASTING,
            /** Another replica is damaged too, and waits for this node unless an operator salvages one of them. */
            DAMAGE,
            /** Another replica does not serve, and may do so at a later start. */
            ABSENCE,
            /** It may end soon, and otherwise needs an operator. */
            PASSING
        }

        static Optional<Obstacle> lasting(String reason) {
            return Optional.of(new Obstacle(reason, Kind.LASTING));
        }

        static Optional<Obstacle> passing(String reason) {
            return Optional.of(new Obstacle(reason, Kind.PASSING));
        }

        static Optional<Obstacle> absence(String reason) {
            return Optional.of(new Obstacle(reason, Kind.ABSENCE));
        }

        /** Whether a start should wait for it to end. */
        boolean mayPass() {
            return kind != Kind.LASTING;
        }
    }

    /** @param members the newest known member list, which may come from another node */
    HealingRule(KvorumConfig config, DamagedDirectory directory, Topology members) {
        this.config = config;
        this.self = config.node().id();
        this.directory = directory;
        this.members = members;
        Placement placement = directory.placement();
        Layout layout = Layout.of(members, config.quorum().spec().withN(placement.n()), placement.vnodes());
        this.layouts = layout.isMoving() ? List.of(layout, layout.next()) : List.of(layout);
    }

    /** Checks the clauses that need no member's status. */
    Optional<Obstacle> ownObstacle(long nowMillis) {
        if (!config.storage().heal()) {
            return Obstacle.lasting("storage.heal is false");
        }
        if (directory.isReplaced()) {
            return Obstacle.lasting("its data directory was moved or replaced");
        }
        if (ClusterId.of(directory.members()).isPresent() && ClusterId.mayDiffer(directory.members(), members)) {
            return Obstacle.lasting("its data directory belongs to another cluster than its peers");
        }
        if (!members.isNode(self)) {
            return Obstacle.lasting("it is in no readable member list");
        }
        for (Layout layout : layouts) {
            if (Math.min(layout.spec().n(), layout.ring().nodes().size()) < MIN_COPIES) {
                return Obstacle.lasting("keys have fewer than " + MIN_COPIES + " replicas");
            }
            if (!isMajority(layout.spec().w(), layout)) {
                return Obstacle.lasting("quorum.w is less than a majority");
            }
        }
        if (HealingStatus.isRecent(directory.healedMillis(), nowMillis)) {
            return Obstacle.lasting(
                    directory.unfinishedAttempts() > 0
                            ? "it has tried " + directory.unfinishedAttempts()
                                    + " times within a day, and never finished"
                            : "it has already done so within a day, so its disk may be failing");
        }
        if (directory.neededBytes() > directory.freeBytes()) {
            return Obstacle.lasting("its disk lacks room for a copy of its data, which takes about "
                    + ((directory.neededBytes() >> 20) + 1) + " MiB");
        }
        return Optional.empty();
    }

    private static boolean isMajority(long w, Layout layout) {
        return w >= layout.spec().majority();
    }

    /** The other nodes that share a key range with this one. While ranges change hands, any replica may. */
    List<Member> otherReplicas() {
        Ring ring = layouts.get(0).ring();
        KeyRanges own = ring.rangesOf(self);
        boolean isChanging = members.layout().isMoving() || own.isEmpty();
        return members.nodes().stream()
                .filter(node -> !node.id().equals(self) && members.isReplica(node.id()))
                .filter(node ->
                        isChanging || !ring.rangesOf(node.id()).within(own).isEmpty())
                .toList();
    }

    /** Checks the statuses of the {@link #otherReplicas} that gave one, by node id. */
    Optional<Obstacle> obstacleAmong(Map<String, NodeStatus> statuses) {
        return otherReplicas().stream()
                .flatMap(replica -> obstacleAt(replica.id(), statuses.get(replica.id())).stream())
                .min(Comparator.comparing(Obstacle::kind));
    }

    private Optional<Obstacle> obstacleAt(String id, NodeStatus status) {
        if (status == null) {
            return Obstacle.absence(id + " is not serving");
        }
        if (status.healing() != null && status.healing().damaged()) {
            return Optional.of(new Obstacle(id + " has damaged files too", Obstacle.Kind.DAMAGE));
        }
        if (status.healing() == null || status.settings() == null) {
            return Obstacle.passing(id + " has not reported whether its files are intact");
        }
        if (status.epoch() != members.epoch()) {
            return Obstacle.passing(id + " has another member list");
        }
        // Until a move sets W for all nodes, each coordinates writes with its own.
        if (!isMajority(status.settings().w(), layouts.get(0))) {
            return Obstacle.lasting("quorum.w is less than a majority on " + id);
        }
        if (!holdsItsData(status)) {
            return Obstacle.passing(id + " is still checking or receiving its own data");
        }
        if (status.sickness() != null && status.sickness() != Sickness.DISK_SLOW) {
            return Obstacle.passing(id + " is in the state " + status.sickness().wireName());
        }
        return Optional.empty();
    }

    private static boolean holdsItsData(NodeStatus status) {
        return status.state().equals(NodeStatus.UP)
                && (status.oldFiles() == null || !status.oldFiles().checking())
                && (status.voting() == null
                        || VotingStatus.READY.equals(status.voting().state()));
    }
}
