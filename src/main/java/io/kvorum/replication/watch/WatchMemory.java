package io.kvorum.replication.watch;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.journal.KeyFilter;
import java.util.Map;

/** Counts the heap that all views of a node take, by estimate. */
final class WatchMemory {
    private final long maxBytes;
    private final Runnable exceeded;
    private volatile long bytes;

    /** @param exceeded told after each step that leaves the count above the limit */
    WatchMemory(long maxBytes, Runnable exceeded) {
        this.maxBytes = maxBytes;
        this.exceeded = exceeded;
    }

    /** Counts so many bytes more; fewer when negative. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer; volatile for scrapes of the metrics
    void add(long more) {
        bytes += more;
        if (more > 0 && isExceeded()) {
            exceeded.run();
        }
    }

    /** Callable from any thread. */
    long bytes() {
        return bytes;
    }

    boolean isExceeded() {
        return bytes > maxBytes;
    }

    /** What the followers of a view hear that has to go. */
    KvorumException refusal(KeyFilter filter, int keys) {
        return new KvorumException(
                FailureCode.PREFIX_TOO_LARGE,
                "Not enough memory to watch \"" + filter.prefix() + "\", which has at least " + keys
                        + " keys. Watch fewer keys, or increase limits.watchBytes (capped at 1/16 of the heap)",
                Map.of("limit", maxBytes));
    }
}
