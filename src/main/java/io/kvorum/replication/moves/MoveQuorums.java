package io.kvorum.replication.moves;

import io.kvorum.cluster.VoterList;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.Coverage;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Decides whether a move can do without some nodes. Pure logic. */
final class MoveQuorums {
    /** How many replicas a read, a write and a Paxos round need. */
    private static final List<ToIntFunction<QuorumSpec>> REQUESTS =
            List.of(QuorumSpec::r, QuorumSpec::w, QuorumSpec::majority);

    private MoveQuorums() {}

    /**
     * Whether the keys can be copied from this layout without the absent members. The remaining replicas of each key
     * serve all requests, and include one that has each acknowledged write, even if W + R is at most N.
     */
    static boolean canMoveFrom(Layout present, Collection<String> absent) {
        return holdWithout(present, absent, spec -> Math.max(ofRequests(spec), spec.n() - spec.w() + 1));
    }

    /** Whether this layout can serve all requests, and elect voter lists, without the absent members. */
    static boolean canMoveTo(Layout next, Collection<String> absent) {
        return holdWithout(next, absent, MoveQuorums::ofRequests);
    }

    /** Whether the layout can serve all requests while these nodes are down. Its next layout does not count. */
    static boolean servesAll(Layout layout, Collection<String> down) {
        return keysLacking(layout, down, MoveQuorums::ofRequests).isEmpty();
    }

    /** Whether, while these nodes are down, the running move fails requests that the current layout alone would serve. */
    static boolean failsRequests(Layout moving, Collection<String> down) {
        return !servesAll(moving.next(), down)
                && REQUESTS.stream().anyMatch(required -> !keysLacking(moving.next(), down, required)
                        .minus(keysLacking(moving, down, required))
                        .isEmpty());
    }

    /** The keys that have fewer than the required replicas while these nodes are down. */
    private static KeyRanges keysLacking(Layout layout, Collection<String> down, ToIntFunction<QuorumSpec> required) {
        Ring ring = layout.ring();
        int spare = Math.min(layout.spec().n(), ring.nodes().size()) - required.applyAsInt(layout.spec());
        List<String> missing = down.stream().filter(ring.members()::contains).toList();
        return missing.size() <= spare
                ? KeyRanges.NONE
                : KeyRanges.inAtLeast(
                        Math.max(0, spare + 1),
                        missing.stream().map(ring::rangesOf).toList());
    }

    /** The number of replicas that is enough for a read, a write and a Paxos round. */
    private static int ofRequests(QuorumSpec spec) {
        return Math.max(spec.majority(), Math.max(spec.w(), spec.r()));
    }

    private static boolean holdWithout(Layout layout, Collection<String> absent, ToIntFunction<QuorumSpec> required) {
        Map<String, KeyRanges> remaining = layout.ring().nodes().stream()
                .filter(id -> !absent.contains(id))
                .collect(Collectors.toMap(id -> id, id -> KeyRanges.ALL));
        return remaining.size() >= VoterList.majorityOf(layout.ring().nodes().size())
                && Coverage.isWhole(layout.ring(), required.applyAsInt(layout.spec()), remaining);
    }
}
