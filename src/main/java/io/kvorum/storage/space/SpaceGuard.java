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
 * Refuses writes before they are appended while the disk has less room than the reserve, and notices by itself when there
 * is room again: room is sampled with every batch, or once a second while batches take none, and while there is too little.
 *
 * <p>A disk may be full although it seems to have room, for example where there is a quota. Whatever was on its way then is
 * taken back, and costs the node its actor, so the next try waits, and twice as long each time until a batch lands.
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
    /** Whether the disk was found full, and the next try has to wait. */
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
     * Checks that there is room. What adds no value may use half of the reserve: without deletes nobody could make room, and
     * the other half is left to the snapshot that makes it.
     *
     * @param pendingBytes what was appended since the last sample and is not in it
     * @param addsValue false for a delete
     * @throws KvorumException DISK_FULL when there is not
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

    /** The same where it takes a while to tell a delete: nobody asks while there is room for anything. */
    public void require(long pendingBytes, BooleanSupplier addsValue) {
        if (lacksRoomFor(pendingBytes)) {
            require(pendingBytes, addsValue.getAsBoolean());
        }
    }

    /** Whether writes would be refused if the disk had so many bytes less. */
    public boolean lacksRoomFor(long bytes) {
        return !hasRoom(bytes, reserve.getAsLong());
    }

    private boolean hasRoom(long pendingBytes, long keptBytes) {
        return !pausing && usableBytes - pendingBytes >= keptBytes && usableBytes > 0;
    }

    private void resampleLater() {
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
     * A batch is on the disk.
     *
     * @param usable room left now, {@link SegmentWriter.Landed#NOT_SAMPLED} when nobody looked, for the batch took none
     */
    public void landed(long usable) {
        nextPauseMillis = RESAMPLE_MILLIS;
        if (usable == SegmentWriter.Landed.NOT_SAMPLED) {
            resampleLater();
        } else {
            sampled(usable);
        }
    }

    /** Somebody looked how much room is left. */
    public void sampled(long usable) {
        usableBytes = usable;
        isFull = lacksRoomFor(0);
        if (isFull) {
            resampleLater();
        }
    }

    /** Whether the last sample left no room for values. Callable from any thread. */
    public boolean isFull() {
        return isFull;
    }

    /** Samples no more. */
    public void stop() {
        stopped = true;
        pauseEnd.cancel();
    }

    /** A write found the disk full, whatever the last sample said. */
    public void full() {
        sampled(0);
        if (!stopped) {
            pausing = true;
            pauseEnd = scheduler.after(nextPauseMillis, () -> pausing = false);
            nextPauseMillis = Math.min(2 * nextPauseMillis, LONGEST_PAUSE_MILLIS);
        }
    }
}
