package io.kvorum.version;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;

/**
 * The range of timestamps that one attempt of a plain write may be given. The windows of a call's attempts never
 * overlap, so a delayed attempt loses to the next one.
 *
 * @param to exclusive
 */
public record Window(HybridTimestamp from, HybridTimestamp to) {
    /** The unrestricted window, for a write without an id. */
    public static final Window ANY = new Window(HybridTimestamp.ZERO, new HybridTimestamp(Long.MAX_VALUE));

    /**
     * Parses {@code from-to}. Throws IllegalArgumentException unless the text is two times, the second in a later
     * millisecond.
     */
    public static Window parse(String text) {
        int dash = text.indexOf('-');
        Window window = new Window(
                HybridTimestamp.parseOrMillis(text.substring(0, Math.max(0, dash))),
                HybridTimestamp.parseOrMillis(text.substring(dash + 1)));
        if (window.to.millis() <= window.from.millis() || window.isExact()) {
            throw new IllegalArgumentException("an empty window: " + text);
        }
        return window;
    }

    /** The window of a write whose timestamp the coordinator has already chosen. */
    public static Window exactly(HybridTimestamp timestamp) {
        return new Window(timestamp, timestamp.next());
    }

    /** Whether the window holds a single timestamp. */
    public boolean isExact() {
        return to.packed() - from.packed() == 1;
    }

    /** Throws ID_TOO_OLD if the window has closed by this time. */
    public void requireOpenAt(HybridTimestamp time) {
        if (time.compareTo(to) >= 0) {
            throw new KvorumException(
                    FailureCode.ID_TOO_OLD,
                    "This attempt was not applied because the time range given in \"window\" ended "
                            + (time.millis() - to.millis())
                            + " ms ago. Retry with a later range that does not overlap the previous one");
        }
    }

    @Override
    public String toString() {
        return from + "-" + to;
    }
}
