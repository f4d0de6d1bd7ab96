package io.kvorum.node.coordinator;

import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.bus.StatusMessages.ClusterStatus;
import io.kvorum.bus.StatusMessages.MemberStatus;
import io.kvorum.bus.StatusMessages.Tolerates;
import io.kvorum.bus.StatusMessages.WithoutQuorum;
import io.kvorum.cluster.Exclusions;
import io.kvorum.cluster.Sickness;
import io.kvorum.cluster.status.FuturePromises;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.replication.status.ClusterTasks;
import io.kvorum.replication.status.FaultTolerance;
import io.kvorum.replication.status.HealingWarnings;
import io.kvorum.replication.status.MoveProgress;
import io.kvorum.replication.status.NodeWarnings;
import io.kvorum.replication.status.PromiseWarnings;
import io.kvorum.replication.status.SettingWarnings;
import io.kvorum.replication.status.ZoneWarnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Combines the statuses of all nodes into the status of the cluster, with its fault tolerance and warnings. */
final class StatusSummary {
    private final ClusterView view;
    private final List<MemberStatus> nodes;
    private final Map<String, String> zones;
    private final Exclusions exclusions;

    /**
     * Creates a summary.
     *
     * @param nodes the statuses of the members and of the joining nodes
     */
    StatusSummary(ClusterView view, List<MemberStatus> nodes, Exclusions exclusions) {
        this.exclusions = exclusions;
        this.view = view;
        this.nodes = nodes;
        this.zones = view.topology().namedZones(view.topology().nodeIds());
    }

    ClusterStatus status(long nowMillis) {
        Layout layout = view.layout();
        ClusterTasks tasks = new ClusterTasks(told());
        return new ClusterStatus(
                view,
                nodes.stream()
                        .filter(node -> view.topology().isMember(id(node)))
                        .toList(),
                nodes.stream()
                        .filter(node -> view.topology().isJoining(id(node)))
                        .toList(),
                new WithoutQuorum(
                        FaultTolerance.shareWithoutQuorum(layout, QuorumSpec::r, ids(StatusSummary::reads)),
                        FaultTolerance.shareWithoutQuorum(layout, QuorumSpec::w, ids(StatusSummary::writes))),
                tolerates(layout),
                view.move() == null ? null : MoveProgress.of(layout, view.move(), told()),
                tasks,
                warnings(layout, tasks, nowMillis));
    }

    private List<String> warnings(Layout layout, ClusterTasks tasks, long nowMillis) {
        List<String> warnings = new ArrayList<>(HealingWarnings.of(told(), nowMillis));
        warnings.addAll(NodeWarnings.of(told(), view.topology()::isMember));
        warnings.addAll(NodeWarnings.excluded(
                view.topology().memberIds().stream()
                        .filter(exclusions::excludes)
                        .toList(),
                told().keySet()));
        warnings.addAll(PromiseWarnings.of(futurePromises()));
        SettingWarnings settings = new SettingWarnings(told());
        warnings.addAll(settings.differences());
        // Once a move has set the quorums, the nodes ignore their own.
        if (view.topology().layout().quorum() == null) {
            settings.missingOverlap(layout.spec().n()).ifPresent(warnings::add);
        }
        warnings.addAll(tasks.warnings());
        // Omit zone warnings during a layout change, which may be their remedy.
        if (view.move() == null) {
            ZoneWarnings.missing(layout).ifPresent(warnings::add);
            warnings.addAll(ZoneWarnings.of(layout.ring(), zones));
        }
        return List.copyOf(warnings);
    }

    private Map<String, FuturePromises> futurePromises() {
        return told().entrySet().stream()
                .filter(node -> node.getValue().futurePromises() != null)
                .collect(Collectors.toMap(
                        Map.Entry::getKey, node -> node.getValue().futurePromises()));
    }

    private Tolerates tolerates(Layout layout) {
        boolean hasVoters = told().values().stream().anyMatch(status -> status.voting() != null);
        return new Tolerates(
                FaultTolerance.of(layout, QuorumSpec::r, ids(StatusSummary::readsAll), zones),
                FaultTolerance.of(layout, QuorumSpec::w, ids(StatusSummary::isHealthy), zones),
                hasVoters
                        ? FaultTolerance.of(
                                layout, spec -> Math.max(spec.w(), spec.majority()), ids(this::votes), zones)
                        : null);
    }

    /** Whether the node accepts writes. It does so even while it is starting and serves no reads. */
    private static boolean writes(MemberStatus node) {
        return answers(node) && (sickness(node) == null || !sickness(node).blocksWrites());
    }

    /**
     * Whether the node counts toward fault tolerance. Even a slow disk does not, because after one more failure every
     * write would wait for it.
     */
    private static boolean isHealthy(MemberStatus node) {
        return answers(node) && sickness(node) == null && !isDamaged(node);
    }

    /** A damaged node fails both reads and writes of some keys, and does not know which. */
    private static boolean isDamaged(MemberStatus node) {
        return node.status() != null
                && node.status().healing() != null
                && node.status().healing().damaged();
    }

    private static Sickness sickness(MemberStatus node) {
        return node.status() == null ? null : node.status().sickness();
    }

    private static boolean answers(MemberStatus node) {
        return node.status() != null;
    }

    private static boolean reads(MemberStatus node) {
        return answers(node) && !node.state().equals(NodeStatus.STARTING);
    }

    /**
     * Whether the node serves reads of all its ranges. A node does not report which ranges it still lacks, so a
     * receiving node counts for none.
     */
    private static boolean readsAll(MemberStatus node) {
        return reads(node) && !node.state().equals(NodeStatus.RECEIVING) && !isDamaged(node);
    }

    private boolean votes(MemberStatus node) {
        VotingStatus voting = node.status() == null ? null : node.status().voting();
        return readsAll(node)
                && isHealthy(node)
                && (view.topology().isJoining(id(node))
                        || (voting != null && VotingStatus.READY.equals(voting.state())));
    }

    private Set<String> ids(Predicate<MemberStatus> wanted) {
        return nodes.stream().filter(wanted).map(StatusSummary::id).collect(Collectors.toSet());
    }

    private Map<String, NodeStatus> told() {
        return nodes.stream()
                .filter(node -> node.status() != null)
                .collect(Collectors.toMap(StatusSummary::id, MemberStatus::status));
    }

    private static String id(MemberStatus node) {
        return node.view().member().id();
    }
}
