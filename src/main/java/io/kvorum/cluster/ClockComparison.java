package io.kvorum.cluster;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The comparison of this node's wall clock with those of the other members, which finds the time that a majority agrees
 * on. Pure, and not thread-safe.
 *
 * <p>Each wall clock is represented by its <i>origin</i>: the time that it showed when this node's monotonic clock
 * showed zero. An origin is constant until the clock is set, so a member's last reading still counts while that member
 * is down. Members whose version does not report a clock do not count at all.
 */
final class ClockComparison {
    private final long maxSkewMillis;
    private final Map<String, Reading> readings = new HashMap<>();
    private final Set<String> olderVersions = new HashSet<>();
    /** The ids of the other members; null until the node knows its cluster. */
    private Set<String> others;

    private Result last;
    /** Whether the node's clock has jumped away from the time in use, and no majority has followed. */
    private boolean jumped;
    /**
     * Whether a majority agreed with the time in use before the node's clock left that time. Cleared when the clock
     * returns.
     */
    private boolean hadMajority;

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
     * @param jumpedAway whether the member's clock agreed with this node's, and was then set to another time
     */
    private record Reading(long origin, long uncertainty, boolean jumpedAway) {}

    ClockComparison(long ownOrigin, long maxSkewMillis) {
        this.maxSkewMillis = maxSkewMillis;
        this.last = new Result(ClockState.UNCONFIRMED, ownOrigin, 0, false);
    }

    /** Sets the other members, and drops the readings of all other nodes. */
    void members(Collection<String> otherMembers) {
        others = Set.copyOf(otherMembers);
        readings.keySet().retainAll(others);
        olderVersions.retainAll(others);
    }

    /** Records a reading of a member's clock. The true origin lies within the uncertainty of the given one. */
    void hear(String member, long origin, long uncertainty) {
        if (others == null || !others.contains(member)) {
            return;
        }
        olderVersions.remove(member);
        Reading before = readings.get(member);
        Reading now = new Reading(origin, uncertainty, false);
        if (before != null) {
            long moved = Math.abs(origin - before.origin()) - uncertainty - before.uncertainty();
            if (moved <= 0 && uncertainty > Math.max(before.uncertainty(), maxSkewMillis / 2)) {
                // A slow response that is consistent with the last reading would only make it less precise.
                return;
            }
            boolean jumps = moved > maxSkewMillis / 2 && agrees(before, last.origin());
            now = new Reading(origin, uncertainty, !agrees(now, last.origin()) && (jumps || before.jumpedAway()));
        }
        readings.put(member, now);
    }

    /** Records that a member responded without reporting its clock. */
    void hearNone(String member) {
        if (others != null && others.contains(member)) {
            readings.remove(member);
            olderVersions.add(member);
        }
    }

    /** Whether the member has responded since this node started, or since this node's clock last jumped. */
    boolean hasHeard(String member) {
        return readings.containsKey(member) || olderVersions.contains(member);
    }

    /**
     * Records that the node's wall clock has jumped relative to its monotonic clock. Either may be at fault, because
     * the monotonic clock stops while a machine is suspended. The readings depend on the monotonic clock, so they are
     * discarded.
     */
    void ownClockJumped() {
        hadMajority = jumped ? hadMajority : last.state().hasMajority();
        jumped = true;
        readings.clear();
    }

    /** Compares all readings with the current origin of the node's wall clock. */
    Result compare(long ownOrigin) {
        jumped &= Math.abs(ownOrigin - last.origin()) > maxSkewMillis;
        last = others == null ? withoutMajority(ownOrigin) : amongMembers(ownOrigin);
        jumped &= !last.state().hasMajority();
        hadMajority &= jumped || last.state() == ClockState.WRONG;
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
        int majority = (1 + others.size() - olderVersions.size()) / 2 + 1;
        int agreeing = 1 + count(reading -> agrees(reading, ownOrigin));
        if (agreeing >= majority) {
            boolean unanimous = agreeing > Math.max(1, readings.size()) && olderVersions.isEmpty();
            return new Result(ClockState.OK, ownOrigin, offsetFromMedian(ownOrigin), unanimous);
        }
        long theirs = median(any -> true, ownOrigin);
        // The time from before a jump counts as a vote. Without it, two members could not tell which of them is wrong.
        boolean witness = hadMajority && Math.abs(theirs - last.origin()) <= maxSkewMillis;
        int backing = count(reading -> agrees(reading, theirs)) + (witness ? 1 : 0);
        if (backing >= majority && Math.abs(ownOrigin - theirs) > maxSkewMillis) {
            return new Result(ClockState.WRONG, theirs, ownOrigin - theirs, false);
        }
        if (!jumped && agreeing + count(reading -> reading.jumpedAway() && !agrees(reading, ownOrigin)) >= majority) {
            return new Result(ClockState.OK, ownOrigin, offsetFromMedian(ownOrigin), false);
        }
        return withoutMajority(ownOrigin);
    }

    private Result withoutMajority(long ownOrigin) {
        if (jumped) {
            return new Result(ClockState.JUMPED, last.origin(), ownOrigin - last.origin(), false);
        }
        Predicate<Reading> objects = reading -> !agrees(reading, ownOrigin) && !reading.jumpedAway();
        if (count(objects) > count(reading -> agrees(reading, ownOrigin))) {
            return new Result(ClockState.DISPUTED, ownOrigin, ownOrigin - median(objects, ownOrigin), false);
        }
        return new Result(ClockState.UNCONFIRMED, ownOrigin, offsetFromMedian(ownOrigin), false);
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
