package io.kvorum.vertx.cluster;

import io.kvorum.recipe.Stopwatch;

/** The time in which nobody can find this member's heartbeat silent for long enough to take its locks. Thread-safe. */
final class HeartbeatLease {
    /** A short member timeout must not make every brief pause cost the locks. */
    private static final long MIN_SILENCE_MILLIS = 5_000;

    private final LoopTimers scheduler;
    private final long silenceMillis;
    private long startMillis = Long.MAX_VALUE;

    /** The time since the last acknowledged heartbeat was sent; null before the first. */
    private Stopwatch age;

    HeartbeatLease(LoopTimers scheduler, long memberTimeoutMillis) {
        this.scheduler = scheduler;
        this.silenceMillis = Math.max(MIN_SILENCE_MILLIS, memberTimeoutMillis);
    }

    /** How long others must find the heartbeat unchanged. The lease is a tenth shorter, for clocks that differ in speed. */
    long silenceMillis() {
        return silenceMillis;
    }

    /** Notes that the store has acknowledged a heartbeat. */
    synchronized void renew(Stopwatch sent) {
        if (!isValid()) {
            startMillis = scheduler.monotonicMillis();
        }
        age = sent;
    }

    synchronized boolean isValid() {
        return age != null && age.elapsedMillis() < silenceMillis * 9 / 10;
    }

    /** Whether the lease has lasted from then until now, without a gap. */
    synchronized boolean isValidSince(long millis) {
        return startMillis <= millis && isValid();
    }
}
