package io.kvorum.cluster;

import io.kvorum.port.Clock;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The clock by which a node timestamps, expires and purges values. Normally it shows the machine's wall clock. If a
 * majority of the members shows that clock to be wrong, it uses their time instead, and after a jump it uses the time
 * from before the jump. In both cases it advances with the monotonic clock. Every reading checks for a jump, so no
 * timestamp is ever derived from one. Callable from any thread.
 */
public final class ClusterClock implements Clock {
    /**
     * The smallest difference that counts as a jump. The wall clock and the monotonic clock cannot be read at the same
     * instant.
     */
    private static final long MIN_JUMP_MILLIS = 1_000;

    private final Clock machine;
    private final long maxSkewMillis;
    private final long jumpMillis;
    private final ClockComparison comparison;
    private long jumpedNanos;
    private volatile Known known;
    private volatile long leadMillis;

    /**
     * The latest comparison.
     *
     * @param ownOrigin the origin of the machine's wall clock at the time of the comparison
     */
    private record Known(long ownOrigin, ClockComparison.Result result) {}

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
        return now.result().origin() == now.ownOrigin() ? wall : now.result().origin() + monotonic;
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
     * @param wallMillis what the member's wall clock showed; empty if its version does not report that
     * @param askedNanos when the ping was sent
     */
    public synchronized void hear(String member, OptionalLong wallMillis, long askedNanos) {
        noticeJump();
        if (wallMillis.isEmpty()) {
            comparison.hearNone(member);
        } else if (askedNanos - jumpedNanos >= 0) {
            long halfTrip = (machine.nanoTime() - askedNanos) / 2;
            comparison.hear(member, wallMillis.getAsLong() - millis(askedNanos + halfTrip), millis(halfTrip) + 1);
        }
        compare();
    }

    /** Whether the member has responded since this node started, or since this node's clock last jumped. */
    public synchronized boolean hasHeard(String member) {
        return comparison.hasHeard(member);
    }

    /** The state in words, for operators. */
    public ClockStatus status() {
        ClockComparison.Result now = result();
        return new ClockStatus(now.state().name().toLowerCase(Locale.ROOT), now.offsetMillis(), detail(now));
    }

    private String detail(ClockComparison.Result now) {
        String by = seconds(Math.abs(now.offsetMillis()));
        String differs = "The node's clock is " + by + (now.offsetMillis() > 0 ? " ahead of " : " behind ");
        String limit = ", but clock.maxSkewMs allows only " + seconds(maxSkewMillis) + ". ";
        String refuses = "Meanwhile, the node rejects TTL writes and other time-dependent requests.";
        return switch (now.state()) {
            case OK, UNCONFIRMED -> null;
            case WRONG ->
                differs + "most members' clocks" + limit
                        + "Synchronize the clock (check NTP). Until then, the node uses the other members' time"
                        + " instead of its own and does not purge deleted or expired keys.";
            case DISPUTED ->
                differs + "other members' clocks" + limit + "Synchronize the clocks (check NTP). " + refuses;
            case JUMPED ->
                "The clock jumped " + by + (now.offsetMillis() > 0 ? " forward" : " backward")
                        + ", and too few members have confirmed the new time. "
                        + "Correct the clock (check NTP), or restart the node if the new time is right. " + refuses;
        };
    }

    private static String seconds(long millis) {
        long rounded = millis < 60_000 ? millis : Math.round(millis / 1e3) * 1_000;
        return BigDecimal.valueOf(rounded, 3).stripTrailingZeros().toPlainString() + " s";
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
