package io.kvorum.access;

import io.kvorum.port.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Counts the recent failures of each source, and forgives them one by one as time goes by. Callable from any thread. */
public final class Strikes {
    static final int MAX_SOURCES = 10_000;

    private final Clock clock;
    private final int max;
    private final long strikeNanos;
    /** When all will be forgiven; the source that failed last stands at the end. */
    private final Map<String, Long> clearNanos = new LinkedHashMap<>();

    /**
     * Nobody has any.
     *
     * @param max that a source can have
     * @param strikeMillis after so long one is forgiven
     */
    public Strikes(Clock clock, int max, long strikeMillis) {
        this.clock = clock;
        this.max = max;
        this.strikeNanos = TimeUnit.MILLISECONDS.toNanos(strikeMillis);
    }

    /** Counts a failure; yields how many the source has with it. */
    public synchronized int add(String source) {
        long now = clock.nanoTime();
        long left = Math.min(max * strikeNanos, left(clearNanos.remove(source), now) + strikeNanos);
        clearNanos.put(source, now + left);
        if (clearNanos.size() > MAX_SOURCES) {
            clearNanos.remove(clearNanos.keySet().iterator().next());
        }
        return strikes(left);
    }

    /** Whether the source has as many as it can have. */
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
