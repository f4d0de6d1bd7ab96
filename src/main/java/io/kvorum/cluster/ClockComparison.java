package io.kvorum.cluster;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which time a node uses, by comparing its wall clock with those of the other members.
 *
 * <p>No clock is the reference, so the members vote, and a time is right if a majority of the clocks agrees with it. But members may be
 * down, and two members that differ have no majority. The history of a clock therefore counts as well: of two clocks that agreed, the one
 * that has <i>jumped</i> is the suspect. {@link #compare} takes the first of these cases that applies:
 *
 * <ol>
 *   <li>A majority agrees with this node's clock: {@link ClockState#OK}.
 *   <li>A majority agrees on another time: {@link ClockState#WRONG}. The time that this node's clock has jumped away from may vote too.
 *   <li>This node's clock has not jumped, and lacks its majority only because other clocks have: still {@code OK}.
 *   <li>No time has a majority. The node keeps the time from before a jump, or else goes by its own clock.
 * </ol>
 *
 * <p>Each wall clock is represented by its <i>origin</i>: the time that it showed when this node's monotonic clock showed zero. An origin
 * is constant until the clock is set, so a member's last reading still counts while that member is down. Members whose version does not
 * report a clock do not count at all. All times are in milliseconds. Pure, and not thread-safe.
 */
final class ClockComparison {
    /** By how much two clocks may differ and still agree. */
    private final long maxSkewMillis;
    /** A member's clock has jumped if its origin has certainly moved by more than this between two readings. */
    private final long memberJumpMillis;
    /** A reading with at most this uncertainty always replaces the previous one. */
    private final long preciseMillis;

    /** The ids of the other members; null until the node knows its cluster. */
    private Set<String> others;
    /** The latest reading of each of the {@link #others} that has reported its clock since this node's clock last jumped. */
    private final Map<String, Reading> readings = new HashMap<>();

    /** The latest result, whose origin is that of the time in use. */
    private Result last;

    private OwnClock ownClock = OwnClock.STEADY;

    /** How the last jump of this node's clock bears on a comparison. */
    private enum OwnClock {
        /** No jump matters any more, or there was none. The clock may still be wrong. */
        STEADY,
        /** The clock has jumped away from a time without a majority. It has not returned, and no majority has decided since. */
        JUMPED,
        /** Like {@link #JUMPED}, but the time from before the jump had a majority, and therefore has a vote. */
        JUMPED_FROM_MAJORITY,
        /** Follows {@link #JUMPED_FROM_MAJORITY}. The time in use keeps its vote until a comparison no longer finds the clock wrong. */
        OUTVOTED;

        boolean isJumpUndecided() {
            return this == JUMPED || this == JUMPED_FROM_MAJORITY;
        }

        boolean givesTimeInUseAVote() {
            return this == JUMPED_FROM_MAJORITY || this == OUTVOTED;
        }

        /** The state once the clock has returned to the time in use, or a majority has found it wrong. */
        OwnClock decided() {
            return givesTimeInUseAVote() ? OUTVOTED : STEADY;
        }
    }

    /**
     * The outcome of a comparison.
     *
     * @param origin the origin of the time that the node uses
     * @param offsetMillis how far the node's clock is ahead of the time in use, if the clock is wrong or has jumped.
     *     Otherwise, how far it is ahead of the members that dispute it, or of those that agree with it
     * @param unanimous whether there are other members, and none is known to have a wrong clock or to report none
     */
    record Result(ClockState state, long origin, long offsetMillis, boolean unanimous) {}

    /**
     * The latest reading of a member's clock.
     *
     * @param uncertainty how far the true origin may be from this one, because of the ping's round trip
     * @param jumpedAway whether the member's clock agreed with the time in use, was then set to another time, and has not returned
     */
    private record Reading(long origin, long uncertainty, boolean jumpedAway) {}

    ClockComparison(long ownOrigin, long maxSkewMillis) {
        this.maxSkewMillis = maxSkewMillis;
        this.memberJumpMillis = maxSkewMillis / 2;
        this.preciseMillis = maxSkewMillis / 2;
        this.last = new Result(ClockState.UNCONFIRMED, ownOrigin, 0, false);
    }

    /** Sets the other members, and drops the readings of all other nodes. */
    void members(Collection<String> otherMembers) {
        others = Set.copyOf(otherMembers);
        readings.keySet().retainAll(others);
    }

    /** Records a reading of a member's clock. The true origin lies within the uncertainty of the given one. */
    void hear(String member, long origin, long uncertainty) {
        if (others == null || !others.contains(member)) {
            return;
        }
        Reading before = readings.get(member);
        Reading now = new Reading(origin, uncertainty, false);
        if (before == null) {
            readings.put(member, now);
            return;
        }
        long certainlyMovedMillis = Math.abs(origin - before.origin()) - uncertainty - before.uncertainty();
        if (certainlyMovedMillis <= 0 && uncertainty > Math.max(before.uncertainty(), preciseMillis)) {
            // A slow response that is consistent with the last reading would only make it less precise.
            return;
        }
        boolean jumps = certainlyMovedMillis > memberJumpMillis && agrees(before, last.origin());
        boolean jumpedAway = !agrees(now, last.origin()) && (jumps || before.jumpedAway());
        readings.put(member, new Reading(origin, uncertainty, jumpedAway));
    }

    /** Whether the member has responded since this node started, or since this node's clock last jumped. */
    boolean hasHeard(String member) {
        return readings.containsKey(member);
    }

    /**
     * Records that the node's wall clock has jumped relative to its monotonic clock. Either may be at fault, because
     * the monotonic clock stops while a machine is suspended. The readings depend on the monotonic clock, so they are
     * discarded.
     */
    void ownClockJumped() {
        if (!ownClock.isJumpUndecided()) {
            ownClock = last.state().hasMajority() ? OwnClock.JUMPED_FROM_MAJORITY : OwnClock.JUMPED;
        }
        readings.clear();
    }

    /** Compares all readings with the current origin of the node's wall clock. */
    Result compare(long ownOrigin) {
        if (areClose(ownOrigin, last.origin())) {
            ownClock = ownClock.decided();
        }
        last = others == null ? withoutMajority(ownOrigin) : amongMembers(ownOrigin);
        ownClock = switch (last.state()) {
            case JUMPED -> ownClock;
            case WRONG -> ownClock.decided();
            case OK, UNCONFIRMED, DISPUTED -> OwnClock.STEADY;
        };
        return last;
    }

    /** How far the fastest clock that agrees with this origin is certainly ahead of it. */
    long leadMillis(long origin) {
        return readings.values().stream()
                .filter(reading -> agrees(reading, origin))
                .mapToLong(reading -> reading.origin() - reading.uncertainty() - origin)
                .reduce(0, Math::max);
    }

    private Result amongMembers(long ownOrigin) {
        int clocks = 1 + others.size();
        int majority = clocks / 2 + 1;
        int ownVotes = 1 + count(reading -> agrees(reading, ownOrigin));
        if (ownVotes >= majority) {
            boolean allReadingsAgree = ownVotes == 1 + readings.size();
            boolean unanimous = !readings.isEmpty() && allReadingsAgree;
            return new Result(ClockState.OK, ownOrigin, offsetFromMedian(ownOrigin), unanimous);
        }
        long theirs = median(any -> true, ownOrigin);
        if (votesAgainstOwnClock(theirs) >= majority && !areClose(ownOrigin, theirs)) {
            return new Result(ClockState.WRONG, theirs, ownOrigin - theirs, false);
        }
        int votesLostToJumps = count(reading -> reading.jumpedAway() && !agrees(reading, ownOrigin));
        if (!ownClock.isJumpUndecided() && ownVotes + votesLostToJumps >= majority) {
            return new Result(ClockState.OK, ownOrigin, offsetFromMedian(ownOrigin), false);
        }
        return withoutMajority(ownOrigin);
    }

    /** The votes for another origin. The time from before a jump counts as one, or two members could not tell which of them is wrong. */
    private int votesAgainstOwnClock(long origin) {
        boolean timeInUseAgrees = ownClock.givesTimeInUseAVote() && areClose(origin, last.origin());
        return count(reading -> agrees(reading, origin)) + (timeInUseAgrees ? 1 : 0);
    }

    private Result withoutMajority(long ownOrigin) {
        if (ownClock.isJumpUndecided()) {
            return new Result(ClockState.JUMPED, last.origin(), ownOrigin - last.origin(), false);
        }
        // A member whose clock has jumped is the suspect itself, and casts no doubt on this node's clock.
        Predicate<Reading> disputes = reading -> !agrees(reading, ownOrigin) && !reading.jumpedAway();
        if (count(disputes) > count(reading -> agrees(reading, ownOrigin))) {
            return new Result(ClockState.DISPUTED, ownOrigin, ownOrigin - median(disputes, ownOrigin), false);
        }
        return new Result(ClockState.UNCONFIRMED, ownOrigin, offsetFromMedian(ownOrigin), false);
    }

    private boolean areClose(long origin, long otherOrigin) {
        return Math.abs(origin - otherOrigin) <= maxSkewMillis;
    }

    /**
     * Whether the reading agrees with the origin. A difference counts only if the round-trip time cannot explain it.
     */
    private boolean agrees(Reading reading, long origin) {
        return Math.abs(reading.origin() - origin) <= maxSkewMillis + reading.uncertainty();
    }

    private int count(Predicate<Reading> which) {
        return (int) readings.values().stream().filter(which).count();
    }

    /** How far this node's clock is ahead of the median of the members that agree with it. */
    private long offsetFromMedian(long ownOrigin) {
        return ownOrigin - median(reading -> agrees(reading, ownOrigin), ownOrigin);
    }

    /**
     * The median origin. Of two middle values it takes the earlier, because a time that is behind expires no value too
     * soon.
     */
    private long median(Predicate<Reading> which, long ifNone) {
        List<Long> origins = readings.values().stream()
                .filter(which)
                .map(Reading::origin)
                .sorted()
                .toList();
        return origins.isEmpty() ? ifNone : origins.get((origins.size() - 1) / 2);
    }
}
