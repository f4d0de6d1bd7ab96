package io.kvorum.storage.space;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Background;
import io.kvorum.port.Disk;
import io.kvorum.port.Scheduler;
import io.kvorum.storage.wal.SegmentWriter;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The guard of the disk reserve. It refuses writes before they are appended while the free space is below the reserve,
 * and notices when space is available again. Free space is sampled with every batch. It is sampled once a second
 * instead while batches allocate no new space, and while too little is free.
 *
 * <p>A disk may be full although it reports free space, for example under a file system quota. The pending writes are
 * then dropped, which costs the node its actor. The next attempt therefore waits, and the wait doubles each time until
 * a batch is written.
 */
public final class SpaceGuard {
    private static final long RESAMPLE_MILLIS = 1_000;
    private static final long LONGEST_PAUSE_MILLIS = 300_000;

    private final Disk disk;
    private final Background background;
    private final Scheduler scheduler;
    private final LongSupplier reserve;
    private long usableBytes;
    private volatile boolean isFull;
    private boolean sampling;
    private boolean stopped;
    /** Whether a write found the disk full, so that the next attempt must wait. */
    private boolean pausing;

    private long nextPauseMillis = RESAMPLE_MILLIS;
    private Scheduler.Cancellable pauseEnd = () -> {};

    public SpaceGuard(Disk disk, Background background, Scheduler scheduler, LongSupplier reserve, long usableBytes) {
        this.disk = disk;
        this.background = background;
        this.scheduler = scheduler;
        this.reserve = reserve;
        sampled(usableBytes);
    }

    /**
     * Checks that the disk has space for a write. A write that adds no value may use half of the reserve, because
     * deletes are the only way to free space. The other half is left for the snapshot that actually frees it.
     *
     * @param pendingBytes the bytes that have been appended but are not reflected in the last sample
     * @param addsValue false for a delete
     * @throws KvorumException DISK_FULL if there is not enough space
     */
    public void require(long pendingBytes, boolean addsValue) {
        long reserveBytes = reserve.getAsLong();
        if (!hasRoom(pendingBytes, addsValue ? reserveBytes : reserveBytes / 2)) {
            resampleLater();
            throw new KvorumException(
                    FailureCode.DISK_FULL,
                    "Not enough disk space: " + usableBytes + " bytes are available, and "
                            + (addsValue ? "writes" : "deletes") + " must leave at least "
                            + (addsValue ? reserveBytes : reserveBytes / 2)
                            + " bytes free. Run \"kvorum usage\" to see what is using the space"
                            + (pausing ? ". Once space is freed, writes may take up to 5 minutes to resume" : ""),
                    Map.of("usableBytes", usableBytes, "reserveBytes", reserveBytes));
        }
    }

    /**
     * Like {@link #require(long, boolean)}, but evaluates {@code addsValue}, which may be costly, only when space is
     * short.
     */
    public void require(long pendingBytes, BooleanSupplier addsValue) {
        if (lacksRoomFor(pendingBytes)) {
            require(pendingBytes, addsValue.getAsBoolean());
        }
    }

    /** Whether writes would be refused if the disk had this many fewer bytes free. */
    public boolean lacksRoomFor(long bytes) {
        return !hasRoom(bytes, reserve.getAsLong());
    }

    /** Whether deletes would have used over half of their share of the reserve if the disk had this many fewer bytes free. */
    public boolean leavesLittleForDeletes(long bytes) {
        return !hasRoom(bytes, reserve.getAsLong() / 4 * 3);
    }

    /** The free space that new values may use, by the last sample. */
    public long bytesAboveReserve() {
        return usableBytes - reserve.getAsLong();
    }

    private boolean hasRoom(long pendingBytes, long keptBytes) {
        return !pausing && usableBytes - pendingBytes >= keptBytes && usableBytes > 0;
    }

    /** Samples the free space within a second. */
    public void resampleLater() {
        if (!sampling && !stopped) {
            sampling = true;
            scheduler.after(
                    RESAMPLE_MILLIS,
                    () -> background.run(
                            () -> SegmentWriter.usableBytes(disk),
                            usable -> {
                                sampling = false;
                                sampled(usable);
                            },
                            failure -> {
                                sampling = false;
                                resampleLater();
                            }));
        }
    }

    /**
     * Notes that a batch has been written.
     *
     * @param usable the free space now, or {@link SegmentWriter.Written#NOT_SAMPLED} if it was not sampled because the
     *     batch allocated none
     */
    public void batchWritten(long usable) {
        nextPauseMillis = RESAMPLE_MILLIS;
        if (usable == SegmentWriter.Written.NOT_SAMPLED) {
            resampleLater();
        } else {
            sampled(usable);
        }
    }

    /** Takes a new sample of the free space into account. */
    public void sampled(long usable) {
        usableBytes = usable;
        isFull = lacksRoomFor(0);
        if (isFull) {
            resampleLater();
        }
    }

    /** Whether the last sample left no space for new values. Callable from any thread. */
    public boolean isFull() {
        return isFull;
    }

    /** Stops sampling. */
    public void stop() {
        stopped = true;
        pauseEnd.cancel();
    }

    /** Notes that a write found the disk full, regardless of the last sample. */
    public void full() {
        sampled(0);
        if (!stopped) {
            pausing = true;
            pauseEnd = scheduler.after(nextPauseMillis, () -> pausing = false);
            nextPauseMillis = Math.min(2 * nextPauseMillis, LONGEST_PAUSE_MILLIS);
        }
    }
}
