package io.kvorum.check;

import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.VectorClock;
import java.util.List;
import java.util.stream.Stream;

/** One write or delete of a client, from its call to what became of it. */
final class Operation {
    /** What the client was told. */
    enum Outcome {
        /** Nothing, so far or for ever: it may have been applied. */
        OPEN,
        ACKNOWLEDGED,
        NOT_APPLIED
    }

    final String key;
    /** Null for a delete. */
    final String value;
    /** What the client had seen; empty when it did not say. */
    final VectorClock covered;
    /** Replicas that had to have it. */
    final int w;
    /** So long after the write its value ends; 0 when it lasts. */
    final long ttlMillis;
    /** Disks that had been lost when it began, over all nodes. */
    final int lossesBefore;

    boolean mayBeRepeated;

    /** The latest timestamp that the write can have, if its client heard no outcome. */
    long latestMillis = Long.MAX_VALUE;

    Outcome outcome = Outcome.OPEN;
    /** All that follows is known once it was acknowledged. */
    VectorClock clock;

    HybridTimestamp timestamp;
    /** The replicas that had it on disk, without those that have lost it since. */
    List<String> holders = List.of();
    /** Whether a replica that had it lost it and need not receive it anew, so that too few may know of it until all were read. */
    boolean weakened;
    /** Whether whoever coordinated it went by a member list that had been replaced. */
    boolean byOldMembers;

    Operation(String key, String value, long ttlMillis, VectorClock covered, int w, int lossesBefore) {
        this.key = key;
        this.value = value;
        this.ttlMillis = ttlMillis;
        this.covered = covered;
        this.w = w;
        this.lossesBefore = lossesBefore;
    }

    boolean isAcknowledged() {
        return outcome == Outcome.ACKNOWLEDGED;
    }

    /** A repeat that meets a later write is not stored, so no clock ever includes it. Reads must still show that later write. */
    boolean wasReplacedAtOnce() {
        return VectorClock.of(Dot.NONE).equals(clock);
    }

    /** A disk that may have held it is gone. */
    void lost(String node, int comesBackFrom) {
        if (holders.contains(node)) {
            holders = holders.stream().filter(holder -> !holder.equals(node)).toList();
            weakened |= w < comesBackFrom;
        }
    }

    /** See {@link History#handedOver}. */
    void handedOver(String node, List<String> replicas) {
        if (holders.contains(node)) {
            holders = Stream.concat(holders.stream().filter(holder -> !holder.equals(node)), replicas.stream())
                    .distinct()
                    .toList();
        }
    }

    /** Whether every disk that is known to have held it is gone. */
    boolean isGone() {
        return isAcknowledged() && holders.isEmpty();
    }

    /**
     * Whether this write may have replaced the other: it may have been applied, and its client had seen the other. The delete of
     * a client that did not say covers what its replica held, and only an answer tells what that was.
     */
    boolean mayReplace(Operation other) {
        if (outcome == Outcome.NOT_APPLIED || other == this) {
            return false;
        }
        boolean blindDelete = value == null && covered.size() == 0;
        return blindDelete ? clock == null || includes(clock, other.clock) : includes(covered, other.clock);
    }

    /** Whether nothing of it is to be seen any more, as far as its client knows. */
    boolean hasExpired(long nowMillis) {
        return value == null || (ttlMillis > 0 && (timestamp == null || timestamp.millis() + ttlMillis <= nowMillis));
    }

    static boolean includes(VectorClock clock, VectorClock part) {
        return switch (part.compare(clock)) {
            case BEFORE, EQUAL -> true;
            case AFTER, CONCURRENT -> false;
        };
    }

    @Override
    public String toString() {
        return (value == null ? "delete" : "put " + value)
                + (ttlMillis > 0 ? " for " + ttlMillis + " ms " : " ")
                + outcome
                + (clock == null ? "" : " at " + timestamp + " clock " + clock + " held by " + holders)
                + (covered.size() == 0 ? "" : " covering " + covered);
    }
}
