package io.kvorum.replication;

import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.Invariant;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.Coverage;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Where each key lies and how many replicas must answer: the ring with N, W and R. During a move there are two, and a request needs
 * its quorum in both. Immutable; callable from any thread.
 *
 * @param version of the elected layout. A request that finds another one at its end asks the replicas again
 * @param next the layout that a move leads to; null outside a move
 */
public record Layout(Ring ring, QuorumSpec spec, long version, Layout next) {
    public Layout {
        Invariant.check(
                ring.placement().n() == spec.n(),
                "the ring's replication factor to equal quorum.n",
                () -> ring.placement().n() + " and " + spec.n());
    }

    /** Of a cluster that has never moved. */
    public Layout(Ring ring, QuorumSpec spec) {
        this(ring, spec, 0, null);
    }

    /**
     * The layout that follows from a member list.
     *
     * @param configured holds until a move changes N, W or R
     */
    public static Layout of(Topology topology, QuorumSpec configured, int vnodes) {
        ElectedLayout elected = topology.layout();
        QuorumSpec spec = elected.quorumOr(configured);
        Ring ring = new Placement(spec.n(), vnodes).ring(topology.epoch(), topology.ringMembers());
        Layout present = new Layout(ring, spec, elected.version(), null);
        return elected.isMoving() ? new Layout(ring, spec, elected.version(), present.after(elected.next())) : present;
    }

    /** The layout that a move from this one leads to. */
    public Layout after(Move move) {
        QuorumSpec other = move.quorum() == null ? spec : move.quorum();
        Placement placement = new Placement(other.n(), ring.placement().vnodes());
        return new Layout(placement.ring(ring.epoch(), move.members()), other, version, null);
    }

    public boolean isMoving() {
        return next != null;
    }

    /** The members of both layouts, the present ones first. */
    public List<String> nodes() {
        return next == null
                ? ring.nodes()
                : Stream.concat(ring.nodes().stream(), next.nodes().stream())
                        .distinct()
                        .toList();
    }

    /** Whose answers a request for the key needs, when it needs so many in each layout. */
    public Quorum quorum(String key, ToIntFunction<QuorumSpec> required) {
        return new Quorum(
                ring.replicas(key).nodes(),
                required.applyAsInt(spec),
                next == null ? null : next.quorum(key, required));
    }

    /** The replicas of the key in both layouts, the present ones first. */
    public List<String> replicas(String key) {
        return next == null
                ? ring.replicas(key).nodes()
                : quorum(key, QuorumSpec::n).nodes();
    }

    /** Whether every key has enough replicas among these nodes, in both layouts; see {@link Coverage#isWhole}. */
    public boolean isCoveredBy(Map<String, KeyRanges> holding, ToIntFunction<QuorumSpec> required) {
        return Coverage.isWhole(ring, required.applyAsInt(spec), holding)
                && (next == null || next.isCoveredBy(holding, required));
    }

    /** Whether answers about the key that were given under the earlier layout no longer count. */
    @SuppressWarnings("ReferenceEquality") // mostly it is the very same layout, which spares a look at the ring
    boolean hasMoved(String key, Layout earlier) {
        return this != earlier
                && (version != earlier.version || !ring.replicas(key).equals(earlier.ring.replicas(key)));
    }

    /** What a request needs in each layout: its own level if it has one, else the layout's. */
    public static ToIntFunction<QuorumSpec> required(QuorumLevel levelOrNull, ToIntFunction<QuorumSpec> otherwise) {
        return levelOrNull == null ? otherwise : spec -> levelOrNull.cutTo(spec.n());
    }

    /** @throws io.kvorum.failure.KvorumException INVALID_QUORUM when neither layout has so many replicas */
    void requirePossible(QuorumLevel levelOrNull) {
        if (levelOrNull != null) {
            levelOrNull.resolve(next == null ? spec.n() : Math.max(spec.n(), next.spec.n()));
        }
    }
}
