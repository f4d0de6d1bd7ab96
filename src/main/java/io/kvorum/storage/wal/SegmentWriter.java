package io.kvorum.storage.wal;

import io.kvorum.failure.Invariant;
import io.kvorum.port.Clock;
import io.kvorum.port.Disk;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.port.Disk.Overwriting;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.NotOpenedException;
import io.kvorum.storage.FsyncFailedException;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.Durable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes the log's files. Background only, but for what says otherwise; by one piece of work at a time.
 *
 * <p>A {@link DiskFullException} means that nothing changed: what was written of the batch is cut off again, and the cut
 * is on disk. So does a {@link NotOpenedException}: there is no next segment, and batches go on into the present one. Every
 * other exception means that the state of the disk is unknown, and then nothing is tried any more: what waits behind it on the
 * background must not take the next fsync for a proof.
 *
 * <p>The file is longer than what was written: empty lines follow, and the next batches are written over them. An fsync
 * that need not make a longer file durable as well costs little more than half. Readers skip the empty lines. While the loop
 * writes over them, the background makes more of them.
 */
public final class SegmentWriter {
    /** Behind a larger batch no space is made: to write so many bytes twice costs more than to make the file longer. */
    private static final int LARGE_BYTES = 64 * 1024;

    /** About so many recent batches count in {@link #averageBytes}. */
    private static final int AVERAGED_BATCHES = 16;

    /** A commit line is shorter. */
    private static final int COMMIT_LINE_BYTES = 160;

    private final Disk disk;
    private final Clock clock;
    private final StorageSettings settings;
    private final EmptyLines emptyLines;

    /** Whose forms the lines may have, from the next segment on. */
    private int level;

    private DiskFile file;
    private long segment;
    private long offset;
    /** Where the empty lines end that are on disk. Read on the loop while {@link #makeSpace} moves it on. */
    private volatile long fileEnd;
    /** The length at which the next segment begins. */
    private long fullAt;

    /** A bulk load has a small batch now and then. Space made behind it would be overwritten by large ones. */
    private long averageBytes;

    private long lastCommit;
    private long syncedCommit;
    private boolean hasBatches;
    private volatile Throwable broken;

    /** Work on the files. */
    private interface Work<T> {
        T run() throws IOException;
    }

    /**
     * What a batch's writing came to.
     *
     * @param bytes length of the batch
     * @param fsyncNanos how long the fsync took, 0 without one
     * @param synced whether the batch is on disk
     * @param usableBytes room left on the disk, {@link Long#MAX_VALUE} when that is not known, {@link #NOT_SAMPLED} when the
     *     batch took none
     */
    public record Landed(long bytes, long fsyncNanos, boolean synced, long usableBytes) {
        public static final long NOT_SAMPLED = -1;
    }

    private SegmentWriter(Disk disk, Clock clock, StorageSettings settings, int level, long lastCommit) {
        this.disk = disk;
        this.clock = clock;
        this.settings = settings;
        this.level = level;
        this.fullAt = settings.segmentBytes();
        this.lastCommit = lastCommit;
        this.syncedCommit = lastCommit;
        this.emptyLines = new EmptyLines(clock);
    }

    /**
     * Begins with a new segment.
     *
     * @param level of the directory
     */
    public static SegmentWriter create(
            Disk disk, Clock clock, StorageSettings settings, int level, long segment, long lastCommit)
            throws IOException {
        SegmentWriter writer = new SegmentWriter(disk, clock, settings, level, lastCommit);
        writer.begin(segment);
        return writer;
    }

    /**
     * Goes on in a segment of which everything is on disk.
     *
     * @param level of the directory; segments that follow say it
     * @param end where its last line ends; what follows are empty lines
     */
    static SegmentWriter resume(
            Disk disk,
            Clock clock,
            StorageSettings settings,
            int level,
            long segment,
            long end,
            long lastCommit,
            boolean hasBatches)
            throws IOException {
        SegmentWriter writer = new SegmentWriter(disk, clock, settings, level, lastCommit);
        writer.file = disk.open(WalFormat.segmentName(segment));
        writer.segment = segment;
        writer.offset = end;
        writer.fileEnd = writer.file.size();
        writer.hasBatches = hasBatches;
        return writer;
    }

    private <T> T unlessBroken(Work<T> work) throws IOException {
        if (broken != null) {
            throw new IOException(
                    "The write-ahead log is unusable because of an earlier error. " + broken.getMessage(), broken);
        }
        try {
            return work.run();
        } catch (DiskFullException | NotOpenedException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            broken = e;
            throw e;
        }
    }

    /** Writes one batch as the next commit, and has it on disk when the policy says so. */
    Landed append(List<byte[]> lines) throws IOException {
        return unlessBroken(() -> write(lines));
    }

    /**
     * Whether {@link #overwrite} takes a batch now: one that fits in the space made before needs no other thread.
     * On the owner's loop, while no other work of the log is under way.
     *
     * @param bytes of its lines
     */
    boolean canOverwrite(long bytes) {
        long most = bytes + COMMIT_LINE_BYTES;
        return broken == null
                && settings.fsync() == FsyncPolicy.ALWAYS
                && file.canOverwrite()
                && most <= DiskFile.MAX_OVERWRITTEN
                && offset + most <= Math.min(fileEnd, fullAt);
    }

    /**
     * Begins to write one batch as the next commit over space that was made before, and to have it on disk. On the owner's
     * loop, only after {@link #canOverwrite}; no other work of the log may begin before one of the three is called there.
     *
     * @param refused the batch is not on disk, though a part of it may be; {@link #append} writes all of it
     * @param failed the state of the disk is unknown
     */
    void overwrite(List<byte[]> lines, Consumer<Landed> landed, Runnable refused, Consumer<Throwable> failed) {
        byte[] batch = WalFormat.batch(lines, lastCommit + 1, syncedCommit, true);
        Invariant.check(offset + batch.length <= fileEnd, "a batch within the space", () -> batch.length + " bytes");
        long started = clock.nanoTime();
        file.overwrite(offset, batch, new Overwriting() {
            @Override
            public void landed() {
                advance(batch.length);
                syncedCommit = lastCommit;
                landed.accept(new Landed(batch.length, clock.nanoTime() - started, true, Landed.NOT_SAMPLED));
            }

            @Override
            public void refused() {
                refused.run();
            }

            @Override
            public void failed(IOException cause) {
                broken = fsyncFailed(cause);
                failed.accept(broken);
            }
        });
    }

    /**
     * Whether {@link #makeSpace} should have more for the batches to come, before one finds too little. On the owner's loop, when a
     * batch is about to {@link #overwrite} what there is.
     */
    boolean isSpaceShort() {
        return fileEnd - offset < settings.spaceBytes() / 2 && fileEnd < fullAt && emptyLines.mayTry();
    }

    /**
     * Makes more space and has it on disk, while the loop goes on to {@link #overwrite} what there is. A disk without room for it
     * has none of it in the end, also after a crash: behind a later segment nothing but empty lines is allowed.
     *
     * @return room left on the disk
     */
    long makeSpace() throws IOException {
        return unlessBroken(() -> {
            long spaceEnd = emptyLines.write(file, fileEnd, Math.min(fileEnd + settings.spaceBytes() / 2, fullAt));
            forceToDisk();
            fileEnd = spaceEnd;
            return usableBytes(disk);
        });
    }

    private void advance(int written) {
        offset += written;
        averageBytes += (written - averageBytes) / AVERAGED_BATCHES;
        lastCommit++;
        hasBatches = true;
    }

    private Landed write(List<byte[]> lines) throws IOException {
        if (offset >= fullAt) {
            beginNextOrGoOn();
        }
        boolean strict = settings.fsync() == FsyncPolicy.ALWAYS;
        byte[] batch = WalFormat.batch(lines, lastCommit + 1, syncedCommit, strict);
        try {
            file.write(offset, ByteBuffer.wrap(batch));
            makeSpaceAfter(batch);
        } catch (DiskFullException e) {
            cutBack();
            throw e;
        }
        advance(batch.length);
        long fsyncNanos = 0;
        if (strict) {
            long started = clock.nanoTime();
            syncBatches();
            fsyncNanos = clock.nanoTime() - started;
        }
        return new Landed(batch.length, fsyncNanos, syncedCommit == lastCommit, usableBytes(disk));
    }

    /**
     * In the same fsync as the batch that needed it, and never beyond the length at which a new segment begins. A disk without
     * room for it has taken the batch all the same.
     */
    private void makeSpaceAfter(byte[] batch) throws IOException {
        long end = offset + batch.length;
        if (end <= fileEnd) {
            return;
        }
        fileEnd = end;
        if (Math.max(batch.length, averageBytes) <= LARGE_BYTES && emptyLines.mayTry()) {
            fileEnd = emptyLines.write(file, end, Math.min(end + settings.spaceBytes(), fullAt));
        }
    }

    private void cutSpace() throws IOException {
        if (fileEnd > offset) {
            file.truncate(offset);
            fileEnd = offset;
        }
    }

    public static long usableBytes(Disk disk) {
        try {
            return disk.usableBytes();
        } catch (IOException e) {
            // Only a guard that refuses early; a write on a full disk is handled when it fails.
            return Long.MAX_VALUE;
        }
    }

    /** The writers of the batch will hear that it was not applied, so no crash may bring any of it back. */
    private void cutBack() throws IOException {
        file.truncate(offset);
        fileEnd = offset;
        forceToDisk();
    }

    /** Ends the file where its last batch ends, and has it on disk. */
    public void finish() throws IOException {
        unlessBroken(() -> {
            cutSpace();
            forceToDisk();
            syncedCommit = lastCommit;
            return null;
        });
    }

    /** Has all batches so far on disk. */
    void sync() throws IOException {
        unlessBroken(() -> {
            syncBatches();
            return null;
        });
    }

    private void syncBatches() throws IOException {
        if (syncedCommit < lastCommit) {
            forceToDisk();
            syncedCommit = lastCommit;
        }
    }

    private void forceToDisk() throws IOException {
        try {
            file.sync();
        } catch (IOException e) {
            // Also when the cause is a full disk: the batch was written, and how much of it stays is unknown.
            throw fsyncFailed(e);
        }
    }

    private FsyncFailedException fsyncFailed(IOException cause) {
        return new FsyncFailedException(WalFormat.segmentName(segment), cause);
    }

    /**
     * Goes on in a new segment, unless the present one is still without batches.
     *
     * @return the segment that the next batch goes to
     */
    public long rotate() throws IOException {
        return unlessBroken(this::beginNext);
    }

    /** Without a file for the next segment this one becomes longer, until there may be one. */
    private void beginNextOrGoOn() throws IOException {
        try {
            beginNext();
        } catch (NotOpenedException e) {
            fullAt = offset + settings.segmentBytes();
        }
    }

    private long beginNext() throws IOException {
        if (hasBatches) {
            beginAnother();
        }
        return segment;
    }

    private void beginAnother() throws IOException {
        cutSpace();
        // The existence of the next segment proves that this one is on disk.
        syncBatches();
        DiskFile full = file;
        begin(segment + 1);
        full.close();
    }

    /**
     * Goes on in a new segment whose header says this level, for no line may have forms that the header does not say.
     *
     * @return that segment
     */
    long raise(int to) throws IOException {
        return unlessBroken(() -> {
            int before = level;
            level = to;
            try {
                beginAnother();
            } catch (DiskFullException | NotOpenedException e) {
                level = before;
                throw e;
            }
            return segment;
        });
    }

    private void begin(long number) throws IOException {
        String name = WalFormat.segmentName(number);
        byte[] header =
                new WalFormat.Header(number, level, settings.nodeId(), settings.clusterName(), lastCommit + 1).line();
        ByteBuffer line = ByteBuffer.allocate(header.length + 1).put(header).put((byte) '\n');
        DiskFile next = null;
        try {
            next = disk.open(name);
            next.write(0, line.flip());
        } catch (DiskFullException e) {
            if (next != null) {
                next.close();
            }
            disk.delete(name);
            Durable.syncDirectory(disk);
            throw e;
        }
        file = next;
        segment = number;
        offset = header.length + 1L;
        fileEnd = offset;
        fullAt = settings.segmentBytes();
        hasBatches = false;
        forceToDisk();
        Durable.syncDirectory(disk);
    }

    /** Whose forms the lines may have; until the log begins to work. */
    public int level() {
        return level;
    }

    /** The number of the last batch written. */
    public long lastCommit() {
        return lastCommit;
    }

    /** Closes the file; {@link #finish} first, unless it failed. */
    public void close() throws IOException {
        file.close();
    }
}
