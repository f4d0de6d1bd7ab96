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

/** Looks at the member list of each node after every event, and so knows of a step of a move as soon as any node does. */
public final class MoveHistory {
    private final SimCluster cluster;
    private final Map<String, Topology> lastSeen = new HashMap<>();
    private final Map<Long, ElectedLayout> byVersion = new HashMap<>();
    private final Set<Move> begun = new HashSet<>();
    /** Nodes that the operator is about to stop. */
    private final Set<String> retired = new HashSet<>();

    private BiConsumer<Moment, SimNode> listener = (moment, node) -> {};
    private Topology newest = Topology.NONE;
    private long electionCalls;
    private boolean avoidsAll;

    /** The moments of a move that faults and requests aim at. */
    public enum Moment {
        /** A call of an election has arrived while no move is under way. */
        BEFORE_BEGINNING,
        /** The first node has the move in its member list. */
        BEGINNING,
        /** A call of an election has arrived during a move. */
        BEFORE_END,
        /** The first node has switched, or called the move off. */
        END
    }

    MoveHistory(SimCluster cluster) {
        this.cluster = cluster;
        cluster.time().afterEachEvent(this::observe);
    }

    /** Sets who hears of each moment, and of the node that knows more than the others then; that is null in an election. */
    public void onMoment(BiConsumer<Moment, SimNode> other) {
        listener = other;
    }

    /** All that any node has ever known. */
    public Topology newest() {
        return newest;
    }

    /** N, W and R in force, and those of a move under way. */
    public List<QuorumSpec> quorums() {
        ElectedLayout layout = newest.layout();
        QuorumSpec present = layout.quorumOr(cluster.settings().spec());
        return layout.isMoving() && layout.next().quorum() != null
                ? List.of(present, layout.next().quorum())
                : List.of(present);
    }

    /** Whether no move is under way or wanted, and nobody is joining. */
    public boolean isAtRest() {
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

    /** Keeps clients from asking for all replicas, while members may be dead and yet no request may fail. */
    public void avoidAll(boolean avoids) {
        avoidsAll = avoids;
    }

    public boolean avoidsAll() {
        return avoidsAll;
    }

    public void retire(SimNode node) {
        retired.add(node.id());
    }

    public void recall(SimNode node) {
        retired.remove(node.id());
    }

    /** Whether a member came or went without a move, and the first list does not know it. */
    boolean lacksUnelectedChange(Topology own, Topology merged) {
        return merged.entries().stream()
                .filter(entry -> begun.stream().noneMatch(move -> makes(move, entry)))
                .anyMatch(entry -> own.entries().stream()
                        .noneMatch(known -> known.id().equals(entry.id())
                                && known.changedAt() == entry.changedAt()
                                && known.isMember() == entry.isMember()));
    }

    private static boolean makes(Move move, MemberEntry entry) {
        return move.epoch() == entry.changedAt()
                && (entry.isMember()
                        ? move.joining().contains(entry.member())
                        : move.leaving().contains(entry.id()));
    }

    @SuppressWarnings("ReferenceEquality") // nearly every event leaves the very same list in force
    private void observe() {
        for (SimNode node : cluster.nodes()) {
            Topology known = node.isRunning() ? node.process().topology() : null;
            if (known != null && known.epoch() > 0 && lastSeen.put(node.id(), known) != known) {
                learn(node, known);
            }
        }
        if (cluster.electionCalls() > electionCalls) {
            electionCalls = cluster.electionCalls();
            listener.accept(newest.layout().isMoving() ? Moment.BEFORE_END : Moment.BEFORE_BEGINNING, null);
        }
    }

    private void learn(SimNode node, Topology known) {
        cluster.log(() -> node.id() + " goes by " + known.memberIds() + " at epoch " + known.epoch() + ", all nodes "
                + known.nodeIds() + ", layout " + known.layout());
        ElectedLayout layout = known.layout();
        ElectedLayout namesake = byVersion.putIfAbsent(layout.version(), layout);
        if (namesake != null && !namesake.equals(layout)) {
            cluster.broken(new Violation(
                    Promise.MOVES_END_ONCE,
                    node.id() + " goes by " + layout + ", and another node went by " + namesake));
        }
        ElectedLayout before = newest.layout();
        newest = newest.merge(known);
        ElectedLayout after = newest.layout();
        if (before.isMoving() && !before.next().equals(after.next())) {
            count(before, after);
            listener.accept(Moment.END, node);
        }
        if (after.isMoving() && begun.add(after.next())) {
            cluster.coverage().count("move begun");
            listener.accept(Moment.BEGINNING, node);
        }
    }

    private void count(ElectedLayout before, ElectedLayout after) {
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
