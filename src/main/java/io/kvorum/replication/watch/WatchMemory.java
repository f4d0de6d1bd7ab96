package io.kvorum.replication.watch;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.journal.KeyFilter;
import java.util.Map;

/** Tracks the estimated heap usage of all views of a node. */
final class WatchMemory {
    private final long maxBytes;
    private final Runnable exceeded;
    private volatile long bytes;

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

    /** The failure for the followers of a view that is closed for lack of memory. */
    KvorumException refusal(KeyFilter filter, int keys) {
        return new KvorumException(
                FailureCode.PREFIX_TOO_LARGE,
                "Not enough memory to watch \"" + filter.prefix() + "\", which has at least " + keys
                        + " keys. Watch fewer keys, or increase limits.watchBytes (capped at 1/16 of the heap)",
                Map.of("limit", maxBytes));
    }
}
