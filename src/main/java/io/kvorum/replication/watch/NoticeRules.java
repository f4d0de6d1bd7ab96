package io.kvorum.replication.watch;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Versioned;

/**
 * The conditions under which notices replace a read. Replicas whose notices carry the digest of one record have
 * supplied all that a read would ask of them, and need no repair. For a reserved key they must also name this node's
 * voter list. They are then a majority's votes on a Paxos read, and prove that the record was chosen.
 */
final class NoticeRules {
    private NoticeRules() {}

    /**
     * How many replicas must agree. It takes W, so that every later read finds the record. It takes
     * Q = max(R, N - W + 1), so that the record is no older than what a follower was shown before.
     */
    static int required(QuorumSpec spec) {
        return Math.max(spec.w(), spec.monotonicR());
    }

    /** Whether a notice is a vote under another list than this node's, which makes its digest worthless. */
    static boolean isOfOtherVoterList(String key, String voterListOrNull, WatchContext context) {
        return voterListOrNull != null
                && !voterListOrNull.equals(context.cluster().voterList(key));
    }

    /** What a read would return if all its replicas held this state; null if it would first run a Paxos round. */
    static Versioned shown(Versioned state, WatchContext context) {
        long now = context.clock().wallMillis();
        // As in a quorum read, the merge resolves siblings that were written under another conflict policy.
        return needsRound(state, now)
                ? null
                : Versioned.empty().merge(state, context.settings().policy()).shownAt(now);
    }

    /**
     * Whether a Paxos read would write this state back although a majority holds it. A later promise may belong to a
     * round that has not seen the state, and a node with a slower clock could revive an expired value.
     */
    private static boolean needsRound(Versioned state, long nowMillis) {
        return state.promised().compareTo(state.maxTimestamp()) > 0 || ReservedKeys.holdsExpiredValue(state, nowMillis);
    }
}
