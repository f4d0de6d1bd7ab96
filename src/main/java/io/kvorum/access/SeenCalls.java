package io.kvorum.access;

import io.kvorum.port.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Detects replays of signed calls. Each sending process numbers its calls, and they arrive only slightly out of order. A sliding window of
 * bits below the highest number is therefore enough. Callable from any thread.
 */
public final class SeenCalls {
    /** Enough for tens of seconds of calls under full load. */
    static final int WINDOW = 1 << 19;

    private final Clock clock;
    private final long keepNanos;
    private final Map<String, Window> bySender = new HashMap<>();

    /** @param keepMillis when to forget a silent sender, whose old calls are by then rejected for their age */
    public SeenCalls(Clock clock, long keepMillis) {
        this.clock = clock;
        this.keepNanos = TimeUnit.MILLISECONDS.toNanos(keepMillis);
    }

    /** Records a call, and returns whether it is certainly not a replay. */
    public synchronized boolean isFirst(String sender, long number) {
        long now = clock.nanoTime();
        if (!bySender.containsKey(sender)) {
            bySender.values().removeIf(window -> now - window.usedNanos > keepNanos);
        }
        Window window = bySender.computeIfAbsent(sender, first -> new Window());
        window.usedNanos = now;
        return window.take(number);
    }

    private static final class Window {
        private final long[] seen = new long[WINDOW / Long.SIZE];
        private long highest = -1;
        private long usedNanos;

        boolean take(long number) {
            for (long fresh = number; fresh > highest && fresh > number - WINDOW; fresh--) {
                seen[word(fresh)] &= ~bit(fresh);
            }
            highest = Math.max(highest, number);
            if (number <= highest - WINDOW || (seen[word(number)] & bit(number)) != 0) {
                return false;
            }
            seen[word(number)] |= bit(number);
            return true;
        }

        private static int word(long number) {
            return (int) (number % WINDOW / Long.SIZE);
        }

        private static long bit(long number) {
            return 1L << (number % Long.SIZE);
        }
    }
}
