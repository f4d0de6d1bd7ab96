package io.kvorum.replication.watch;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.journal.KeyFilter;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Tracks the estimated heap usage of all views of a node. */
final class WatchMemory {
    private static final double TOO_LARGE_SHARE = 0.9;
    private static final int MAX_REMEMBERED = 256;

    private final long maxBytes;
    private final Runnable exceeded;
    private final Map<KeyFilter, Refusal> crowdedOut = new HashMap<>();
    private volatile long bytes;

    /** @param viewBytes how large the view had grown */
    private record Refusal(long viewBytes, long atNanos) {}

    /**
     * Creates a count of zero.
     *
     * @param exceeded called after each increase that leaves the count above the limit
     */
    WatchMemory(long maxBytes, Runnable exceeded) {
        this.maxBytes = maxBytes;
        this.exceeded = exceeded;
    }

    /** Adds to the count; a negative number subtracts. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer; volatile for metrics scrapes
    void add(long more) {
        bytes += more;
        if (more > 0 && isExceeded()) {
            exceeded.run();
        }
    }

    /** The current estimate. Callable from any thread. */
    long bytes() {
        return bytes;
    }

    boolean isExceeded() {
        return bytes > maxBytes;
    }

    /**
     * Whether a view of this size is refused for good. One that needs nearly all memory counts as too large, because any
     * other watch would keep it from ever reaching the limit.
     */
    boolean isTooLarge(long viewBytes) {
        return viewBytes > maxBytes * TOO_LARGE_SHARE;
    }

    /** The failure for the followers of a view that {@linkplain #isTooLarge is too large}. */
    KvorumException tooLarge(KeyFilter filter, int keys) {
        return new KvorumException(
                FailureCode.PREFIX_TOO_LARGE,
                "Not enough memory to watch \"" + filter.prefix() + "\", which has at least " + keys
                        + " keys. Watch fewer keys, or increase limits.watchBytes (capped at 1/16 of the heap)",
                Map.of("limit", maxBytes));
    }

    /**
     * Returns the temporary failure of a view for which others have left too little memory, and remembers it for
     * {@link #requireRoom}.
     */
    KvorumException crowdedOut(KeyFilter filter, long viewBytes, long nowNanos) {
        if (!filter.exact() && crowdedOut.size() < MAX_REMEMBERED) {
            crowdedOut.put(filter, new Refusal(viewBytes, nowNanos));
        }
        return noRoom(filter);
    }

    /**
     * Refuses a view that has lately lacked room, and still does. Its clients retry, and would otherwise load it again and
     * again. They would also take that for progress, and never time out.
     *
     * @param neededBytes supplies the memory that the other views cannot give up
     */
    void requireRoom(KeyFilter filter, LongSupplier neededBytes) {
        Refusal last = crowdedOut.get(filter);
        if (last != null && neededBytes.getAsLong() + last.viewBytes() > maxBytes) {
            throw noRoom(filter);
        }
    }

    /** Lets the prefixes that were refused before this time try again, because they may have shrunk. */
    void forgetRefusalsBefore(long nanos) {
        crowdedOut.values().removeIf(refusal -> refusal.atNanos() - nanos < 0);
    }

    private KvorumException noRoom(KeyFilter filter) {
        return new KvorumException(
                FailureCode.TOO_MANY_FOLLOWERS,
                "Other watches leave too little memory to watch \"" + filter.prefix()
                        + "\". Try another node, watch fewer keys, or increase limits.watchBytes (capped at 1/16 of the heap)",
                Map.of("limit", maxBytes));
    }
}
