package io.kvorum.cluster;

import io.kvorum.port.Clock;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * The clock by which a node timestamps, expires and purges values.
 *
 * <p>The machine's wall clock cannot be trusted with that. If it is an hour ahead, the node expires live values, and its
 * writes win over later ones. The monotonic clock is never set, but does not tell the time of day. So the node compares
 * its wall clock with those of the other members, and carries a trusted time forward on the monotonic clock.
 *
 * <p>Readings from different moments are compared by their <i>origin</i>, which is what the wall clock would have shown
 * when this node's monotonic clock showed zero:
 *
 * <pre>origin = wall clock - this node's monotonic clock</pre>
 *
 * <p>Clocks agree if their origins are close. Apart from drift, an origin changes only when the clock is set or this
 * machine is suspended, which is a <i>jump</i>. Pings supply the members' origins, and {@link ClockComparison} chooses the
 * one to use:
 *
 * <ul>
 *   <li>normally the machine's own;
 *   <li>that of a majority, if it shows the machine's clock to be wrong;
 *   <li>after a jump, the one from before it, until a majority agrees on a time or the clock returns.
 * </ul>
 *
 * <p>A jump comes unannounced, so every reading checks for one, and no timestamp is ever derived from it. Only a reading
 * that finds a jump takes the lock, and compares anew. Callable from any thread.
 */
public final class ClusterClock implements Clock {
    /**
     * The smallest difference that counts as a jump. The wall clock and the monotonic clock cannot be read at the same
     * instant.
     */
    private static final long MIN_JUMP_MILLIS = 1_000;

    private final Clock machine;
    private final long maxSkewMillis;
    /** The machine's clock has jumped if its origin has moved by more than this since the latest comparison. */
    private final long jumpMillis;
    /** The members' origins. Used only under the lock. */
    private final ClockComparison comparison;

    /**
     * When the last jump was noticed, or this clock was created. A ping that was sent earlier yields no origin, because the
     * monotonic clock may have stood still during its round trip. Used only under the lock.
     */
    private long jumpedNanos;

    /** Replaced whole under the lock, so that a reader sees a result together with the origin that it was made for. */
    private volatile Known known;

    /** How far the fastest agreeing member is ahead of the time in use; never negative. Written under the lock. */
    private volatile long leadMillis;

    /**
     * The latest comparison.
     *
     * @param ownOrigin the origin of the machine's wall clock at the time of the comparison
     */
    private record Known(long ownOrigin, ClockComparison.Result result) {
        boolean usesOwnClock() {
            return result.origin() == ownOrigin;
        }
    }

    /** @param maxSkewMillis by how much two clocks may differ and still agree */
    public ClusterClock(Clock machine, long maxSkewMillis) {
        this.machine = machine;
        this.maxSkewMillis = maxSkewMillis;
        this.jumpMillis = Math.max(MIN_JUMP_MILLIS, maxSkewMillis);
        this.jumpedNanos = machine.nanoTime();
        long origin = ownOrigin();
        this.comparison = new ClockComparison(origin, maxSkewMillis);
        this.known = new Known(origin, comparison.compare(origin));
    }

    @Override
    public long wallMillis() {
        long wall = machine.wallMillis();
        long monotonic = millis(machine.nanoTime());
        Known now = known;
        if (isJump(wall - monotonic, now)) {
            return compare().origin() + millis(machine.nanoTime());
        }
        return now.usesOwnClock() ? wall : now.result().origin() + monotonic;
    }

    @Override
    public long fastestMillis() {
        return wallMillis() + leadMillis;
    }

    @Override
    public long machineMillis() {
        return machine.wallMillis();
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    @Override
    public boolean isConfirmed() {
        return state() == ClockState.OK;
    }

    @Override
    public boolean allMembersAgree() {
        return result().unanimous();
    }

    /** The current state of the machine's wall clock. */
    public ClockState state() {
        return result().state();
    }

    /** How far the machine's wall clock is ahead, negative when it is behind. */
    public long offsetMillis() {
        return result().offsetMillis();
    }

    /** Sets the other members. */
    public synchronized void members(Collection<String> others) {
        comparison.members(others);
        compare();
    }

    /**
     * Records a member's response to a ping. Must be called as soon as the response arrives.
     *
     * @param wallMillis what the member's wall clock showed
     * @param askedNanos when the ping was sent
     */
    public synchronized void hear(String member, long wallMillis, long askedNanos) {
        noticeJump();
        if (askedNanos - jumpedNanos >= 0) {
            // The member read its clock during the round trip, so the middle is off by at most half of it.
            long halfTrip = (machine.nanoTime() - askedNanos) / 2;
            comparison.hear(member, wallMillis - millis(askedNanos + halfTrip), millis(halfTrip) + 1);
        }
        compare();
    }

    /** Whether the member has responded since this node started, or since this node's clock last jumped. */
    public synchronized boolean hasHeard(String member) {
        return comparison.hasHeard(member);
    }

    /** The state in words, for operators. */
    public ClockStatus status() {
        return ClockStatus.of(result(), maxSkewMillis);
    }

    private ClockComparison.Result result() {
        Known now = known;
        return isJump(machine.wallMillis() - millis(machine.nanoTime()), now) ? compare() : now.result();
    }

    private synchronized ClockComparison.Result compare() {
        long origin = noticeJump();
        known = new Known(origin, comparison.compare(origin));
        leadMillis = comparison.leadMillis(known.result().origin());
        return known.result();
    }

    /** Checks for a jump, and returns the current origin of the machine's wall clock. */
    private long noticeJump() {
        long origin = ownOrigin();
        if (isJump(origin, known)) {
            comparison.ownClockJumped();
            jumpedNanos = machine.nanoTime();
            known = new Known(origin, comparison.compare(origin));
        }
        return origin;
    }

    private boolean isJump(long ownOrigin, Known before) {
        return Math.abs(ownOrigin - before.ownOrigin()) > jumpMillis;
    }

    /**
     * The origin of the machine's wall clock. Reads again if the thread was paused between the two clocks, which would
     * look like a jump.
     */
    private long ownOrigin() {
        long before = millis(machine.nanoTime());
        long wall = machine.wallMillis();
        long after = millis(machine.nanoTime());
        return after - before <= 1 ? wall - after : machine.wallMillis() - millis(machine.nanoTime());
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
