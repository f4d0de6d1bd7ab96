package io.kvorum.vertx.cluster;

/** The time in which nobody can find this member's heartbeat silent for long enough to take its locks. Thread-safe. */
final class HeartbeatLease {
    /** A short member timeout must not make every brief pause cost the locks. */
    private static final long MIN_SILENCE_MILLIS = 5_000;

    private final LoopTimers scheduler;
    private final long silenceMillis;
    private long startMillis = Long.MAX_VALUE;
    private long endMillis = Long.MIN_VALUE;

    HeartbeatLease(LoopTimers scheduler, long memberTimeoutMillis) {
        this.scheduler = scheduler;
        this.silenceMillis = Math.max(MIN_SILENCE_MILLIS, memberTimeoutMillis);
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
    }

    boolean isValid() {
        return isValidSince(scheduler.monotonicMillis());
    }

    /** Whether the lease has lasted from then until now, without a gap. */
    synchronized boolean isValidSince(long millis) {
        return startMillis <= millis && scheduler.monotonicMillis() < endMillis;
    }
}
