package io.kvorum.vertx.cluster;

/** The time in which nobody can find this member's heartbeat silent for long enough to take its locks. Thread-safe. */
final class HeartbeatLease {
    /** A short member timeout must not make every brief pause cost the locks. */
    private static final long MIN_SILENCE_MILLIS = 5_000;

    private static final long LEAP_TOLERANCE_MILLIS = 1_000;

    private final LoopTimers scheduler;
    private final long silenceMillis;
    private long startMillis = Long.MAX_VALUE;
    private long endMillis = Long.MIN_VALUE;

    /** The wall clock minus the monotonic one, when they were last read. */
    private long clockOffsetMillis;

    /** When the last leap was noticed, and later when the first heartbeat sent after it was acknowledged. */
    private long leapMillis = Long.MIN_VALUE;

    private boolean awaitsHeartbeatAfterLeap;

    HeartbeatLease(LoopTimers scheduler, long memberTimeoutMillis) {
        this.scheduler = scheduler;
        this.silenceMillis = Math.max(MIN_SILENCE_MILLIS, memberTimeoutMillis);
        this.clockOffsetMillis = scheduler.wallMillis() - scheduler.monotonicMillis();
    }

    /** How long others must find the heartbeat unchanged. The lease is a tenth shorter, for clocks that differ in speed. */
    long silenceMillis() {
        return silenceMillis;
    }

    /** Notes that the store has acknowledged a heartbeat. */
    synchronized void renew(long sentMillis) {
        long now = scheduler.monotonicMillis();
        if (now >= endMillis) {
            startMillis = now;
        }
        endMillis = sentMillis + silenceMillis * 9 / 10;
        detectLeap();
        if (awaitsHeartbeatAfterLeap && sentMillis > leapMillis) {
            awaitsHeartbeatAfterLeap = false;
            leapMillis = now;
        }
    }

    /**
     * Whether the lease may have had a gap since then that the monotonic clock has missed, because the machine slept. Such a gap lasts
     * until the next heartbeat, so a lock is renewed both at once and after that.
     */
    synchronized boolean mayHaveSleptSince(long millis) {
        detectLeap();
        return millis <= leapMillis;
    }

    private void detectLeap() {
        long now = scheduler.monotonicMillis();
        long offset = scheduler.wallMillis() - now;
        if (offset - clockOffsetMillis > LEAP_TOLERANCE_MILLIS) {
            leapMillis = now;
            awaitsHeartbeatAfterLeap = true;
        }
        clockOffsetMillis = offset;
    }

    boolean isValid() {
        return isValidSince(scheduler.monotonicMillis());
    }

    /** Whether the lease has lasted from then until now, without a gap. */
    synchronized boolean isValidSince(long millis) {
        return startMillis <= millis && scheduler.monotonicMillis() < endMillis;
    }
}
