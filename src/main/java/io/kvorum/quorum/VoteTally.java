package io.kvorum.quorum;

import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.Vote;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Counts the votes of a key's acceptors on one Paxos message, and merges the states that they report. Not thread-safe. */
public final class VoteTally {
    private final Quorum quorum;
    private final ReplicaResponses responses;

    /** The proposer's time plus the maximum skew. Any later time comes from a faulty clock. */
    private final long maxPlausibleMillis;

    /** The acceptors that rejected the ballot for an implausibly high timestamp, each with that timestamp. */
    private final Map<String, HybridTimestamp> farAhead = new LinkedHashMap<>(0);

    /** The acceptors that could not vote, each with the cause. */
    private final Map<String, KvorumException> failures = new LinkedHashMap<>(0);

    /** The acceptors that responded to a read with {@link Vote.State#hasRestartPromise}. */
    private final List<String> withRestartPromise = new ArrayList<>();

    /** The acceptors that responded to a read with {@link Vote.State#refusesValues}. */
    private final List<String> refusingValues = new ArrayList<>();

    /** The merge of the states in the granted votes; null until the first. */
    private Versioned merged;

    /** Whether all granted votes report the same last write. */
    private boolean unanimous = true;

    private long nowMillis;
    private long promiseFloorMillis;

    /** The highest plausible timestamp for which an acceptor rejected the ballot; zero if there is none. */
    private HybridTimestamp overtakenBy = HybridTimestamp.ZERO;

    /**
     * Begins a tally without votes.
     *
     * @param wallMillis the proposer's clock
     * @param maxSkewMillis how far ahead an acceptor's clock may be and still be trusted to expire values
     */
    public VoteTally(Quorum quorum, long wallMillis, long maxSkewMillis) {
        this.quorum = quorum;
        this.responses = new ReplicaResponses(quorum);
        this.nowMillis = wallMillis;
        this.maxPlausibleMillis = wallMillis + maxSkewMillis;
    }

    public void count(String node, Vote vote) {
        if (vote instanceof Vote.Granted granted) {
            responses.recordSuccess(node);
            if (vote instanceof Vote.Promised promised) {
                promiseFloorMillis = Math.max(promiseFloorMillis, promised.floorMillis());
            }
            if (vote instanceof Vote.State state && state.hasRestartPromise()) {
                withRestartPromise.add(node);
            }
            if (vote instanceof Vote.State state && state.refusesValues()) {
                refusingValues.add(node);
            }
            add(granted.held().map(Record::versioned).orElse(Versioned.empty()));
            if (granted.clockMillis() <= maxPlausibleMillis) {
                nowMillis = Math.max(nowMillis, granted.clockMillis());
            }
            return;
        }
        responses.recordFailure(node);
        if (vote instanceof Vote.Rejected rejected) {
            if (rejected.highestSeen().millis() > maxPlausibleMillis) {
                farAhead.put(node, rejected.highestSeen());
            } else {
                overtakenBy = overtakenBy.max(rejected.highestSeen());
            }
        } else {
            failures.put(node, ((Vote.Failed) vote).cause());
        }
    }

    private void add(Versioned held) {
        unanimous &= merged == null || isSameWrite(merged.last(), held.last());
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

    /** The acceptors that granted the message, in preference order. */
    public List<String> grantedBy() {
        return responses.nodesIn(ReplicaResponses.State.SUCCEEDED);
    }

    /** The merge of the states that the acceptors reported. Defined once one has granted the message. */
    public Versioned merged() {
        return merged;
    }

    /** The time by the fastest plausible clock among the proposer and these acceptors. */
    public long nowMillis() {
        return nowMillis;
    }

    /** The highest promise floor in the promises. What a round wrote up to then may have been purged. */
    public long promiseFloorMillis() {
        return promiseFloorMillis;
    }

    /**
     * Whether a read may return the merged state without writing it back. That is safe if no later round can find an
     * older state, and no node with a slower clock can revive an expired value.
     */
    public boolean isReadableWithoutWriteBack() {
        boolean open = merged.promised().compareTo(merged.maxTimestamp()) > 0;
        Sibling last = merged.last();
        boolean expired = last != null && !last.isTombstone() && last.isOver(nowMillis);
        return unanimous && !open && !expired;
    }

    /**
     * Whether a read that has reached its quorum may have missed a round whose write can still take effect. A majority
     * has promised that round, so any majority that has lost no promise shows it.
     */
    public boolean mayMissPromise() {
        return !withRestartPromise.isEmpty() && !isReachedWithout(withRestartPromise);
    }

    /** Whether a quorum of the acceptors that responded to a read has disk space for a round. */
    public boolean hasRoomForRound() {
        return isReachedWithout(refusingValues);
    }

    private boolean isReachedWithout(List<String> excluded) {
        List<String> granted = grantedBy();
        return quorum.isReachedBy(node -> granted.contains(node) && !excluded.contains(node));
    }

    public boolean awaitsVotes() {
        return !responses.nodesIn(ReplicaResponses.State.PENDING).isEmpty();
    }

    public boolean isGrantedByAll() {
        return grantedBy().size() == quorum.nodes().size();
    }

    /** Whether an acceptor has rejected the ballot for a higher one, which the next round can exceed. */
    public boolean isOvertaken() {
        return overtakenBy.packed() > 0;
    }

    /**
     * The timestamp that the next ballot must exceed. One from a faulty clock counts only if the quorum cannot be
     * reached without the acceptors that hold such timestamps.
     */
    public HybridTimestamp ballotToExceed() {
        return !farAhead.isEmpty()
                        && !quorum.isReachedBy(node -> !farAhead.containsKey(node) && !failures.containsKey(node))
                ? Collections.max(farAhead.values())
                : overtakenBy;
    }

    /** Returns one of the permanent failures, if the acceptors without one cannot form a quorum. */
    public Optional<KvorumException> decisiveFailure(Predicate<KvorumException> isPermanent) {
        return quorum.isReachedBy(node -> !failures.containsKey(node) || !isPermanent.test(failures.get(node)))
                ? Optional.empty()
                : failures.values().stream().filter(isPermanent).findFirst();
    }
}
