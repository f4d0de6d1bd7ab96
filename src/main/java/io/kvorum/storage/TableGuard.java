package io.kvorum.storage;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.disk.Scrub;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Looks after the table of a store on disk: refuses writes that it could not take, offers it again what it had no room for, and has
 * all its rows verified at least once a week, since a start does not read them. Used on the store's thread.
 */
final class TableGuard {
    static final long RETRY_MILLIS = 1_000;
    static final long LONGEST_SCRUB_PAUSE_MILLIS = TimeUnit.HOURS.toMillis(1);
    static final int LEAST_FREED_BYTES = 8 << 20;
    /** A compaction rewrites the whole table, so it waits until this part of it is free. */
    private static final int LEAST_FREED_PART = 4;

    private static final long COMPACTION_RETRY_MILLIS = TimeUnit.MINUTES.toMillis(5);
    private static final long SCRUB_MILLIS = TimeUnit.DAYS.toMillis(7);

    private final DiskStore store;
    private final StoragePorts ports;
    private final Consumer<Throwable> fatal;
    private boolean stopped;
    private boolean compacting;
    /** The greatest length of all records since the last compaction began. */
    private long peakBytes;

    /** @param fatal hears that the table cannot be trusted any more */
    TableGuard(DiskStore store, StoragePorts ports, Consumer<Throwable> fatal) {
        this.store = store;
        this.ports = ports;
        this.fatal = fatal;
    }

    void start() {
        peakBytes = store.bytes();
        store.onFailure(cause -> {
            fail(cause);
            return new KvorumException(FailureCode.NOT_READY, "The node's disk failed, it is stopping");
        });
        later(RETRY_MILLIS, this::retry);
        scrubLater();
    }

    void stop() {
        stopped = true;
    }

    /** See {@link Table#workingBytes}. */
    long workingBytes() {
        return store.table().workingBytes();
    }

    /**
     * To be called before a record is appended to the log: afterwards the table has to take it.
     *
     * @throws KvorumException DISK_FULL or OVERLOADED
     */
    void requireRoom() {
        if (store.isFull()) {
            throw new KvorumException(
                    FailureCode.DISK_FULL, "The disk has no room for the table of records: make room there");
        }
        if (store.table().isBehind()) {
            throw new KvorumException(
                    FailureCode.OVERLOADED,
                    "The disk is behind with compacting the records: write more slowly, or use a faster disk");
        }
    }

    private void later(long millis, Runnable task) {
        ports.scheduler().after(millis, () -> {
            if (!stopped) {
                task.run();
            }
        });
    }

    private void retry() {
        try {
            if (store.retry()) {
                compactIfShrunk();
            }
            later(RETRY_MILLIS, this::retry);
        } catch (IOException e) {
            fail(e);
        }
    }

    /** The table compacts by itself only as it is written to. Tombstones are too small for that, and a full disk takes nothing else. */
    private void compactIfShrunk() {
        peakBytes = Math.max(peakBytes, store.bytes());
        if (compacting || peakBytes - store.bytes() < Math.max(LEAST_FREED_BYTES, peakBytes / LEAST_FREED_PART)) {
            return;
        }
        long peakBefore = peakBytes;
        peakBytes = store.bytes();
        compacting = true;
        ports.readers()
                .run(
                        () -> {
                            store.table().compact();
                            return null;
                        },
                        done -> compacting = false,
                        cause -> notCompacted(cause, peakBefore));
    }

    /** A compaction that fails loses nothing. If the table cannot go on, its next batch says so. */
    private void notCompacted(Throwable cause, long peakBefore) {
        if (cause instanceof DamagedTableException) {
            fail(cause);
            return;
        }
        peakBytes = Math.max(peakBytes, peakBefore);
        later(COMPACTION_RETRY_MILLIS, () -> compacting = false);
    }

    private void scrubLater() {
        later(Math.min(LONGEST_SCRUB_PAUSE_MILLIS, SCRUB_MILLIS / Scrub.slices(store)), () -> ports.readers()
                .run(() -> Scrub.verifyNext(store.table()), this::scrubbed, this::fail));
    }

    private void scrubbed(Table.Row cursor) {
        try {
            store.table().apply(List.of(cursor));
            scrubLater();
        } catch (IOException e) {
            fail(e);
        }
    }

    private void fail(Throwable cause) {
        stop();
        fatal.accept(
                cause instanceof DamagedTableException
                        ? new DamagedTableException(Damage.ofTable(store.number(), cause.getMessage()), cause)
                        : cause);
    }
}
