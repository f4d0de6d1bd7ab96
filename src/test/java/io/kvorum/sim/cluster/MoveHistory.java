package io.kvorum.sim.cluster;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.testing.Coverage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * A global view of the cluster's layout changes (moves), built by inspecting each node's topology after every event. It checks that nodes
 * never disagree on a layout version, and announces each phase of a move, so that faults can target it.
 */
public final class MoveHistory {
    private final SimCluster cluster;
    /** The topology that each node had when it was last inspected. */
    private final Map<String, Topology> lastSeen = new HashMap<>();
    /** The first layout seen with each version. All later ones must equal it. */
    private final Map<Long, ElectedLayout> byVersion = new HashMap<>();

    private final Set<Move> begun = new HashSet<>();
    /** The nodes that get no more client requests, because the operator is about to stop them. */
    private final Set<String> retired = new HashSet<>();

    private BiConsumer<Phase, SimNode> listener = (phase, node) -> {};
    private Topology newest = Topology.NONE;
    /** The cluster's count of election calls at the previous event. */
    private long electionCalls;

    private boolean avoidsQuorumAll;

    /** The phases of a move that faults and requests target. */
    public enum Phase {
        /** An election call has arrived while no move is in progress. */
        BEFORE_BEGINNING,
        /** The move has first appeared in a node's topology. */
        BEGINNING,
        /** An election call has arrived during a move. */
        BEFORE_END,
        /** The first node has switched to the new layout, or cancelled the move. */
        END
    }

    MoveHistory(SimCluster cluster) {
        this.cluster = cluster;
        cluster.time().afterEachEvent(this::observe);
    }

    /** Sets the listener for phases. It also receives the first node to reach the phase, or null for an election call. */
    public void onPhase(BiConsumer<Phase, SimNode> newListener) {
        listener = newListener;
    }

    /** Returns the merge of all topologies that any node has had. */
    public Topology newest() {
        return newest;
    }

    /** Returns the current N, W and R, followed by those of a move in progress if it sets any. */
    public List<QuorumSpec> quorums() {
        ElectedLayout layout = newest.layout();
        QuorumSpec present = layout.quorumOr(cluster.settings().spec());
        return layout.isMoving() && layout.next().quorum() != null
                ? List.of(present, layout.next().quorum())
                : List.of(present);
    }

    /** Whether no move is in progress or requested, and no node is joining. */
    public boolean isStable() {
        return !newest.layout().isMoving()
                && newest.layout().wanted() == null
                && newest.joining().isEmpty();
    }

    /** Whether a load balancer would send requests to the node. */
    public boolean serves(SimNode node) {
        return node.isRunning()
                && node.process().isUp()
                && node.process().coordinator() != null
                && !retired.contains(node.id());
    }

    /** Stops clients from using the quorum level ALL, for runs in which members are down but no request may fail. */
    public void setAvoidsQuorumAll(boolean avoids) {
        avoidsQuorumAll = avoids;
    }

    public boolean avoidsQuorumAll() {
        return avoidsQuorumAll;
    }

    public void retire(SimNode node) {
        retired.add(node.id());
    }

    public void reinstate(SimNode node) {
        retired.remove(node.id());
    }

    /** Whether a node's own topology lacks a join or leave that happened without a move. */
    boolean lacksUnelectedChange(Topology own, Topology merged) {
        return merged.entries().stream()
                .filter(entry -> begun.stream().noneMatch(move -> isCauseOf(move, entry)))
                .anyMatch(entry -> own.entries().stream()
                        .noneMatch(known -> known.id().equals(entry.id())
                                && known.changedAt() == entry.changedAt()
                                && known.isMember() == entry.isMember()));
    }

    private static boolean isCauseOf(Move move, MemberEntry entry) {
        return move.epoch() == entry.changedAt()
                && (entry.isMember()
                        ? move.joining().contains(entry.member())
                        : move.leaving().contains(entry.id()));
    }

    @SuppressWarnings("ReferenceEquality") // nearly every event leaves the same instance in place
    private void observe() {
        for (SimNode node : cluster.nodes()) {
            Topology known = node.isRunning() ? node.process().topology() : null;
            if (known != null && known.epoch() > 0 && lastSeen.put(node.id(), known) != known) {
                recordTopology(node, known);
            }
        }
        if (cluster.electionCalls() > electionCalls) {
            electionCalls = cluster.electionCalls();
            listener.accept(newest.layout().isMoving() ? Phase.BEFORE_END : Phase.BEFORE_BEGINNING, null);
        }
    }

    private void recordTopology(SimNode node, Topology known) {
        cluster.log(() -> node.id() + " goes by " + known.memberIds() + " at epoch " + known.epoch() + ", all nodes "
                + known.nodeIds() + ", layout " + known.layout());
        ElectedLayout layout = known.layout();
        ElectedLayout sameVersion = byVersion.putIfAbsent(layout.version(), layout);
        if (sameVersion != null && !sameVersion.equals(layout)) {
            cluster.reportViolation(new Violation(
                    Promise.MOVES_END_ONCE,
                    node.id() + " goes by " + layout + ", and another node went by " + sameVersion));
        }
        ElectedLayout before = newest.layout();
        newest = newest.merge(known);
        ElectedLayout after = newest.layout();
        if (before.isMoving() && !before.next().equals(after.next())) {
            countCoverage(before, after);
            listener.accept(Phase.END, node);
        }
        if (after.isMoving() && begun.add(after.next())) {
            cluster.coverage().count("move begun");
            listener.accept(Phase.BEGINNING, node);
        }
    }

    private void countCoverage(ElectedLayout before, ElectedLayout after) {
        Move move = before.next();
        Coverage coverage = cluster.coverage();
        if (!move.equals(after.last())) {
            coverage.count("move called off");
            return;
        }
        coverage.count("move switched");
        if (!after.absentFromLast().isEmpty()) {
            coverage.count("switched without a dead member");
        }
        QuorumSpec from = before.quorumOr(cluster.settings().spec());
        QuorumSpec to = after.quorumOr(from);
        if (!from.equals(to)) {
            coverage.count(from.n() == to.n() ? "switched W and R" : "switched from n=" + from.n() + " to n=" + to.n());
        }
        if (before.zones().isEmpty() != after.zones().isEmpty()) {
            coverage.count(after.zones().isEmpty() ? "switched zones off" : "switched zones on");
        }
        coverage.add("member came by a move", move.joining().size());
        coverage.add("member went by a move", move.leaving().size());
    }
}
