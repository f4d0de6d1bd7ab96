package io.kvorum.replication.moves;

import io.kvorum.cluster.VoterList;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.Coverage;
import io.kvorum.ring.KeyRanges;
import java.util.Collection;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Decides whether a move can do without some members. Pure logic. */
final class MoveQuorums {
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

    /** The number of replicas that is enough for a read, a write and a Paxos round. */
    static int ofRequests(QuorumSpec spec) {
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
