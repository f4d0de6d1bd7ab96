package io.kvorum.quorum;

import io.kvorum.failure.KvorumException;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The votes of a key's replicas on one {@link Step}, one of each, and what follows from them. Not thread-safe. */
public final class VoteTally {
    private final Quorum quorum;
    private final ReplicaResponses responses;
    private final long believedMillis;
    private final Map<String, HybridTimestamp> farAhead = new LinkedHashMap<>(0);
    private final Map<String, KvorumException> failures = new LinkedHashMap<>(0);
    private Versioned merged;
    private boolean alike = true;
    private long nowMillis;
    private long promiseFloorMillis;
    private HybridTimestamp overtakenBy = HybridTimestamp.ZERO;

    /**
     * @param wallMillis the coordinator's clock
     * @param maxSkewMillis a clock that is further ahead is wrong, and must end no values
     */
    public VoteTally(Quorum quorum, long wallMillis, long maxSkewMillis) {
        this.quorum = quorum;
        this.responses = new ReplicaResponses(quorum);
        this.nowMillis = wallMillis;
        this.believedMillis = wallMillis + maxSkewMillis;
    }

    public void count(String node, Vote vote) {
        if (vote.isYes()) {
            responses.succeed(node);
            promiseFloorMillis = Math.max(promiseFloorMillis, vote.floorMillis());
            add(vote.held() == null ? Versioned.empty() : vote.held().versioned());
            if (vote.clockMillis() <= believedMillis) {
                nowMillis = Math.max(nowMillis, vote.clockMillis());
            }
            return;
        }
        responses.fail(node);
        if (vote.failure() != null) {
            failures.put(node, vote.failure());
        } else if (vote.later().millis() > believedMillis) {
            farAhead.put(node, vote.later());
        } else {
            overtakenBy = overtakenBy.max(vote.later());
        }
    }

    private void add(Versioned held) {
        alike &= merged == null || isSameWrite(merged.last(), held.last());
        merged = (merged == null ? Versioned.empty() : merged).merge(held, ConflictPolicy.LWW);
    }

    private static boolean isSameWrite(Sibling one, Sibling other) {
        if (one == null || other == null) {
            return one == null && other == null;
        }
        return one.dot().equals(other.dot())
                && one.timestamp().equals(other.timestamp())
                && one.isTombstone() == other.isTombstone();
    }

    public Verdict verdict() {
        return responses.verdict();
    }

    public int required() {
        return responses.required();
    }

    /** The replicas that said yes, in preference order. */
    public List<String> agreed() {
        return responses.in(ReplicaResponses.State.SUCCEEDED);
    }

    /** The join of what they held; legal once one said yes. */
    public Versioned merged() {
        return merged;
    }

    /** What time it is by the latest of their clocks. */
    public long nowMillis() {
        return nowMillis;
    }

    /** The highest of their promise floors: what a round wrote up to then may have been purged. */
    public long promiseFloorMillis() {
        return promiseFloorMillis;
    }

    /** Whether what they hold may be told as it is: no later round can find anything older, and no slower clock brings it back. */
    public boolean isSettled() {
        boolean open = merged.promised().compareTo(merged.maxTimestamp()) > 0;
        Sibling last = merged.last();
        boolean ended = last != null && !last.isTombstone() && last.isOver(nowMillis);
        return alike && !open && !ended;
    }

    /** Whether a replica knows of a later round or write, which the next round can exceed. */
    public boolean isOvertaken() {
        return overtakenBy.packed() > 0;
    }

    /** What the next round has to exceed. A timestamp of a wrong clock counts only if there is no majority without it. */
    public HybridTimestamp floor() {
        return !farAhead.isEmpty()
                        && !quorum.isMetBy(node -> !farAhead.containsKey(node) && !failures.containsKey(node))
                ? Collections.max(farAhead.values())
                : overtakenBy;
    }

    /** A failure for which this holds, if so many replicas had such a one that the others are too few; else null. */
    public KvorumException decisiveFailure(Predicate<KvorumException> lasting) {
        return quorum.isMetBy(node -> !failures.containsKey(node) || !lasting.test(failures.get(node)))
                ? null
                : failures.values().stream().filter(lasting).findFirst().orElse(null);
    }
}
