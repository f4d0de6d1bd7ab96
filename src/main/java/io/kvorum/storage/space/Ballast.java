package io.kvorum.storage.space;

import io.kvorum.port.Disk;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.port.Scheduler;
import io.kvorum.port.TableUsage;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.wal.SegmentWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A file that holds back disk space for the disk engine. Other programs do not respect the reserve, and deletes free
 * nothing unless there is space for the log and for a compaction. The file is therefore deleted once a quarter of the
 * reserve is gone. It is as large as the other three quarters, so on an otherwise full disk deletes then pass the
 * {@link SpaceGuard}, while other writes do not. Used on the store's thread.
 */
public final class Ballast {

    public static final String FILE = "ballast";
    static final long CHECK_MILLIS = 1_000;

    /**
     * The release is delayed because a program that is still filling the disk would take the released space too. Most
     * such programs give up when the disk is full.
     */
    public static final int CHECKS_BEFORE_RELEASE = 3;

    /** The file grows in steps, because it shares the disk's thread with the log. */
    private static final int STEP_BYTES = 1 << 20;

    private static final long STEP_MILLIS = 50;
    private static final long RETRY_MILLIS = TimeUnit.MINUTES.toMillis(5);

    /** The multiplier of the linear congruential generator in Knuth's MMIX. */
    private static final long MULTIPLIER = 6364136223846793005L;

    private final StoragePorts ports;
    private final Disk disk;
    private final StorageSettings settings;
    private final Consumer<String> notices;
    private Scheduler.Cancellable next = () -> {};
    private boolean stopped;

    // Used on the disk's thread.
    private long lastUsable;
    private int shortChecks;

    private enum Change {
        NONE,
        GROWN,
        RELEASED
    }

    private Ballast(StoragePorts ports, StorageSettings settings, Consumer<String> notices) {
        this.ports = ports;
        this.disk = ports.disk();
        this.settings = settings;
        this.notices = notices;
    }

    /** Starts to maintain the file, if the records are on disk. */
    public static Ballast start(StoragePorts ports, StorageSettings settings, Consumer<String> notices) {
        Ballast ballast = new Ballast(ports, settings, notices);
        if (settings.engine() == EngineType.DISK) {
            ballast.checkAfter(CHECK_MILLIS);
        }
        return ballast;
    }

    /** Stops maintaining the file, and leaves it as it is. */
    public void stop() {
        stopped = true;
        next.cancel();
    }

    /** Deletes the file if recovery may need its space. Runs only in the background. */
    public static void releaseForStart(Disk disk, StorageSettings settings) throws IOException {
        boolean copiesRecords = settings.engine() == EngineType.MEMORY || settings.salvage();
        if (disk.exists(FILE) && (copiesRecords || SegmentWriter.usableBytes(disk) < disk.size(FILE))) {
            disk.delete(FILE);
        }
    }

    private void checkAfter(long millis) {
        if (!stopped) {
            next = ports.scheduler()
                    .after(millis, () -> ports.background().run(this::adjust, this::adjusted, this::failed));
        }
    }

    private void adjusted(Change change) {
        if (change == Change.RELEASED) {
            notices.accept("The disk is nearly full. Removed the reserve file \"" + FILE
                    + "\" so that compaction and key deletion can continue. Delete keys, or free up disk space");
        }
        checkAfter(change == Change.GROWN ? STEP_MILLIS : CHECK_MILLIS);
    }

    private void failed(Throwable cause) {
        notices.accept("Cannot reserve emergency disk space in the file \"" + FILE
                + "\"; will retry in a few minutes. Cause: " + cause.getMessage());
        checkAfter(RETRY_MILLIS);
    }

    private Change adjust() throws IOException {
        TableUsage table = ports.tables().usage();
        long reserve = settings.diskReserveBytes() + table.workingBytes();
        long wanted = reserve / 4 * 3;
        long usable = SegmentWriter.usableBytes(disk);
        long size = disk.exists(FILE) ? disk.size(FILE) : 0;
        boolean isShort = usable < wanted - table.workingBytesInUse() || usable < wanted / 4;
        boolean isFalling = lastUsable - usable > wanted / 64;
        lastUsable = usable;
        shortChecks = size > 0 && isShort && !isFalling ? shortChecks + 1 : 0;
        if (shortChecks >= CHECKS_BEFORE_RELEASE) {
            disk.delete(FILE);
            return Change.RELEASED;
        }
        // Small differences are ignored, because the table's needs change with every write.
        long step = Math.min(STEP_BYTES, wanted / 8);
        if (size > wanted + wanted / 2) {
            try (DiskFile file = disk.open(FILE)) {
                file.truncate(wanted);
            }
        } else if (step > 0 && size < wanted && usable - 2 * step >= reserve) {
            grow(size, (int) step);
            return Change.GROWN;
        }
        return Change.NONE;
    }

    private void grow(long size, int bytes) throws IOException {
        // Use noise, because a compressing file system would allocate no space for zeros.
        ByteBuffer noise = ByteBuffer.allocate(bytes);
        long state = size;
        while (noise.remaining() >= Long.BYTES) {
            state = state * MULTIPLIER + 1;
            noise.putLong(state);
        }
        try (DiskFile file = disk.open(FILE)) {
            file.write(size, noise.clear());
            file.sync();
        } catch (IOException e) {
            // Under a file system quota, the file would otherwise take the last free space away from the records.
            disk.delete(FILE);
            throw e;
        }
    }
}
