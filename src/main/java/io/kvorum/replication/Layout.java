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
import io.kvorum.ring.RingMembers;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The ring together with N, W and R, which determine each key's preference list and how many of its replicas must
 * respond. During a move there are two layouts, and a request needs a quorum in both. Immutable, and callable from any
 * thread.
 *
 * @param version the version of the elected layout. A request that finds a different version when it ends asks the
 *     replicas again
 * @param next the layout that the current move leads to; null outside a move
 */
public record Layout(Ring ring, QuorumSpec spec, long version, Layout next) {
    public Layout {
        Invariant.check(
                ring.placement().n() == spec.n(),
                "the ring's replication factor to equal quorum.n",
                () -> ring.placement().n() + " and " + spec.n());
    }

    /** Creates the layout of a cluster that has never had a move. */
    public Layout(Ring ring, QuorumSpec spec) {
        this(ring, spec, 0, null);
    }

    /**
     * Derives the layout from a member list.
     *
     * @param configured the configured quorums, which apply until a move changes N, W or R
     */
    public static Layout of(Topology topology, QuorumSpec configured, int vnodes) {
        return of(topology, configured, vnodes, List.of());
    }

    /** The layout of a later member list. It reuses this layout's rings where the members and N are the same. */
    public Layout followedBy(Topology topology, QuorumSpec configured) {
        return of(topology, configured, ring.placement().vnodes(), rings());
    }

    private static Layout of(Topology topology, QuorumSpec configured, int vnodes, List<Ring> known) {
        ElectedLayout elected = topology.layout();
        QuorumSpec spec = elected.quorumOr(configured);
        Ring ring = ring(topology.epoch(), new Placement(spec.n(), vnodes), topology.ringMembers(), known);
        Layout present = new Layout(ring, spec, elected.version(), null);
        return elected.isMoving()
                ? new Layout(ring, spec, elected.version(), present.after(elected.next(), known))
                : present;
    }

    /** The layout that the given move leads to from this layout. */
    public Layout after(Move move) {
        return after(move, rings());
    }

    private Layout after(Move move, List<Ring> known) {
        QuorumSpec other = move.quorum() == null ? spec : move.quorum();
        Placement placement = new Placement(other.n(), ring.placement().vnodes());
        return new Layout(ring(ring.epoch(), placement, move.members(), known), other, version, null);
    }

    private List<Ring> rings() {
        return next == null ? List.of(ring) : List.of(ring, next.ring);
    }

    private static Ring ring(long epoch, Placement placement, RingMembers members, List<Ring> known) {
        return known.stream()
                .filter(ring ->
                        ring.placement().equals(placement) && ring.members().equals(members))
                .findFirst()
                .map(ring -> Placement.asOf(epoch, ring))
                .orElseGet(() -> placement.ring(epoch, members));
    }

    public boolean isMoving() {
        return next != null;
    }

    /** The members of both layouts, those of the current layout first. */
    public List<String> nodes() {
        return next == null
                ? ring.nodes()
                : Stream.concat(ring.nodes().stream(), next.nodes().stream())
                        .distinct()
                        .toList();
    }

    /** The quorum of a request for the key. {@code required} gives the number of responses needed in each layout. */
    public Quorum quorum(String key, ToIntFunction<QuorumSpec> required) {
        return new Quorum(
                ring.replicas(key).nodes(),
                required.applyAsInt(spec),
                next == null ? null : next.quorum(key, required));
    }

    /** The key's replicas in both layouts, those of the current layout first. */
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

    /**
     * Whether the key's replicas or the layout version have changed, so that responses given under the earlier layout
     * no longer count.
     */
    @SuppressWarnings("ReferenceEquality") // usually the same instance, which saves a ring lookup
    boolean hasMoved(String key, Layout earlier) {
        return this != earlier
                && (version != earlier.version || !ring.replicas(key).equals(earlier.ring.replicas(key)));
    }

    /**
     * The number of responses that a request needs in a layout: the request's own level if it has one, otherwise the
     * default.
     */
    public static ToIntFunction<QuorumSpec> required(QuorumLevel levelOrNull, ToIntFunction<QuorumSpec> otherwise) {
        return levelOrNull == null ? otherwise : spec -> levelOrNull.cappedAt(spec.n());
    }

    /**
     * Checks the quorum level that a request names.
     *
     * @throws io.kvorum.failure.KvorumException INVALID_QUORUM if neither layout has that many replicas
     */
    public void requirePossible(QuorumLevel levelOrNull) {
        if (levelOrNull != null) {
            levelOrNull.resolve(next == null ? spec.n() : Math.max(spec.n(), next.spec.n()));
        }
    }
}
