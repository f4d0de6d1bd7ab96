package io.kvorum.storage.table;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The total size of a store's records with one key prefix. Written on the store's thread, and readable from any thread.
 */
public final class PrefixCounter {
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong largeBytes = new AtomicLong();
    private volatile boolean isComplete;

    /** Returns the records' memory use with the memory engine, or the length of their lines with the disk engine. */
    public long bytes() {
        return bytes.get();
    }

    /** The part of {@link #bytes} that cannot leave the heap. */
    public long largeBytes() {
        return largeBytes.get();
    }

    /** False until all records that existed before the counter was created have been counted. */
    public boolean isComplete() {
        return isComplete;
    }

    public void add(long more) {
        bytes.addAndGet(more);
    }

    void addLarge(long more) {
        largeBytes.addAndGet(more);
    }

    public void complete() {
        isComplete = true;
    }
}
