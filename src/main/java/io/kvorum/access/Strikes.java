package io.kvorum.access;

import io.kvorum.port.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Counts each source's recent failures, and forgives them one at a time at a fixed rate. Callable from any thread. */
public final class Strikes {
    static final int MAX_SOURCES = 10_000;

    private final Clock clock;
    private final int max;
    private final long strikeNanos;
    /** When each source's count returns to zero. The source that failed most recently is last. */
    private final Map<String, Long> clearNanos = new LinkedHashMap<>();

    /**
     * Creates a counter without any failures.
     *
     * @param max the highest count that a source can reach
     * @param strikeMillis how long it takes to forgive one failure
     */
    public Strikes(Clock clock, int max, long strikeMillis) {
        this.clock = clock;
        this.max = max;
        this.strikeNanos = TimeUnit.MILLISECONDS.toNanos(strikeMillis);
    }

    /** Records a failure, and returns the source's new count. */
    public synchronized int add(String source) {
        long now = clock.nanoTime();
        long left = Math.min(max * strikeNanos, left(clearNanos.remove(source), now) + strikeNanos);
        clearNanos.put(source, now + left);
        if (clearNanos.size() > MAX_SOURCES) {
            clearNanos.remove(clearNanos.keySet().iterator().next());
        }
        return strikes(left);
    }

    /** Whether the source has reached the maximum count. */
    public synchronized boolean isOut(String source) {
        return strikes(left(clearNanos.get(source), clock.nanoTime())) == max;
    }

    private static long left(Long clearOrNull, long now) {
        return clearOrNull == null ? 0 : Math.max(0, clearOrNull - now);
    }

    private int strikes(long leftNanos) {
        return (int) ((leftNanos + strikeNanos - 1) / strikeNanos);
    }
}
