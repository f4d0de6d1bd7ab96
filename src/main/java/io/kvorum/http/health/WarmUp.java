package io.kvorum.http.health;

import io.kvorum.port.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The detector of when a restarted node has warmed up. At first the JVM interprets most code, and a request costs
 * several times as much. The other replicas hide that only while they are all up, so a rolling restart must wait until
 * JIT compilation has subsided.
 */
public final class WarmUp {
    private static final long SAMPLE_MILLIS = 1_000;
    private static final int CALM_PERCENT = 10;

    private final Clock clock;
    private final LongSupplier compilerMillis;
    private final long limitMillis;
    private final long beganAt;
    private long sampledAt;
    private long compiled;

    /**
     * Begins the warm-up.
     *
     * @param compilerMillis the total time that the JVM has spent compiling
     * @param limitMillis the longest warm-up, because a busy JVM optimizes for minutes
     */
    public WarmUp(Clock clock, LongSupplier compilerMillis, long limitMillis) {
        this.clock = clock;
        this.compilerMillis = compilerMillis;
        this.limitMillis = limitMillis;
        this.beganAt = now();
        this.sampledAt = beganAt;
        this.compiled = compilerMillis.getAsLong();
    }

    boolean isOver() {
        long now = now();
        if (now - beganAt >= limitMillis) {
            return true;
        }
        long elapsed = now - sampledAt;
        if (elapsed < SAMPLE_MILLIS) {
            return false;
        }
        long before = compiled;
        compiled = compilerMillis.getAsLong();
        sampledAt = now;
        return (compiled - before) * 100 <= elapsed * CALM_PERCENT;
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
