package io.kvorum.access;

import io.kvorum.port.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a signed call from being taken twice. Each sending process numbers its calls, which overtake each other only a little, so
 * a window of bits behind the highest number is all there is to remember. Callable from any thread.
 */
public final class SeenCalls {
    /** The calls of some tens of seconds under full load. */
    static final int WINDOW = 1 << 19;

    private final Clock clock;
    private final long keepNanos;
    private final Map<String, Window> bySender = new HashMap<>();

    /** @param keepMillis after so long the calls of a silent sender are refused for their age, and need no memory */
    public SeenCalls(Clock clock, long keepMillis) {
        this.clock = clock;
        this.keepNanos = TimeUnit.MILLISECONDS.toNanos(keepMillis);
    }

    /** Whether the call surely comes for the first time; from now on it has come. */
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
