package io.kvorum.storage.snapshot;

import io.kvorum.json.fast.Checksum;
import io.kvorum.port.Disk;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.port.DiskFullException;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.Durable;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.storage.table.Packed;
import io.kvorum.storage.wal.SegmentWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Writes a snapshot to a temporary file, verifies it by reading it back, and only then replaces the current snapshot.
 * It runs on the background thread, in steps so small that a group commit never waits long behind one.
 *
 * <pre>
 * {"snapshot":1,"node":"node1","cluster":"kvorum","firstSegment":7,"commit":90,"seed":42,"checksum":"…"}
 * {"key":"hello",…,"checksum":"…"}
 * {"records":1,"crc":"0a1b2c3d","checksum":"…"}
 * </pre>
 *
 * <p>{@code crc} covers everything before its line. The log continues in {@code firstSegment}, with the commit after
 * {@code commit}. {@code seed} is the hash seed of the {@link MemoryStore}.
 *
 * <p>A checkpoint is a snapshot without records. Instead of the seed, its first line names the {@code table} that holds
 * them.
 */
public final class SnapshotWriter {
    public static final String FILE = "snapshot.json";
    static final String TEMPORARY_FILE = FILE + Durable.TEMPORARY;

    /**
     * Added to a checkpoint's format number, so that a version without tables refuses the file instead of loading an
     * empty store.
     */
    static final int CHECKPOINT_FORMAT = 1_000;

    /** The limits on the records and bytes written in one step. */
    static final int SLICE_RECORDS = 512;

    private static final int SLICE_BYTES = 1 << 20;
    /** The bytes verified in one step. */
    private static final int VERIFIED_BYTES = 256 * 1024;

    /**
     * The bytes written between fsyncs. The log waits for each fsync. Many short ones take about as long in total as a
     * few long ones, while a single fsync at the end would block the log for as long as the whole snapshot takes.
     */
    private static final long SYNC_EVERY = 1 << 20;

    private final Disk disk;
    private final DiskFile file;
    private final CRC32C crc = new CRC32C();
    private long records;
    private long offset;
    private long synced;
    private SnapshotReader proof;

    /** The first line of a snapshot. {@code table} is 0 unless this is a checkpoint. */
    public record Header(
            long format, String node, String cluster, long firstSegment, long commit, long seed, long table) {
        public Header(long format, String node, String cluster, long firstSegment, long commit, long seed) {
            this(format, node, cluster, firstSegment, commit, seed, 0);
        }

        public byte[] line() {
            return new SealedJson()
                    .put("snapshot", table == 0 ? format : CHECKPOINT_FORMAT + format)
                    .put("node", node)
                    .put("cluster", cluster)
                    .put("firstSegment", firstSegment)
                    .put("commit", commit)
                    .put(table == 0 ? "seed" : "table", table == 0 ? seed : table)
                    .seal();
        }
    }

    private SnapshotWriter(Disk disk, DiskFile file) {
        this.disk = disk;
        this.file = file;
    }

    /**
     * Starts a snapshot.
     *
     * @param expectedBytes the estimated size. With less free space than this, the snapshot fails before it fills the
     *     disk
     */
    static SnapshotWriter create(Disk disk, Header header, long expectedBytes) throws IOException {
        disk.delete(TEMPORARY_FILE);
        long usable = SegmentWriter.usableBytes(disk);
        if (usable < expectedBytes) {
            throw new DiskFullException(
                    "Not enough disk space (about " + expectedBytes + " bytes needed, " + usable + " bytes available)",
                    null);
        }
        SnapshotWriter writer = new SnapshotWriter(disk, disk.open(TEMPORARY_FILE));
        try {
            writer.writeLine(header.line());
        } catch (IOException e) {
            writer.abandon();
            throw e;
        }
        return writer;
    }

    /** Takes the next slice of packed records. */
    public static List<Packed> slice(Iterator<Packed> packed) {
        List<Packed> slice = new ArrayList<>();
        long bytes = 0;
        while (slice.size() < SLICE_RECORDS && bytes < SLICE_BYTES && packed.hasNext()) {
            Packed one = packed.next();
            slice.add(one);
            bytes += one.length();
        }
        return slice;
    }

    /**
     * Appends the lines of a slice.
     *
     * @param lines the lines, each with its newline
     */
    void append(ByteBuffer lines, int count) throws IOException {
        write(lines);
        records += count;
        if (offset - synced >= SYNC_EVERY) {
            Durable.sync(file, TEMPORARY_FILE);
            synced = offset;
        }
    }

    private void writeLine(byte[] line) throws IOException {
        write(ByteBuffer.allocate(line.length + 1).put(line).put((byte) '\n').flip());
    }

    private void write(ByteBuffer lines) throws IOException {
        int length = lines.remaining();
        crc.update(lines.duplicate());
        file.write(offset, lines);
        offset += length;
    }

    /** Writes the last line, then syncs and closes the file. */
    void finish() throws IOException {
        byte[] end = new SealedJson()
                .put("records", records)
                .put("crc", Checksum.hex((int) crc.getValue()))
                .seal();
        writeLine(end);
        Durable.sync(file, TEMPORARY_FILE);
        file.close();
    }

    /** Reads back the next part of the file, and returns true once all of it is verified. */
    boolean verify(StorageSettings settings) throws IOException {
        if (proof == null) {
            proof = SnapshotReader.toVerify(disk, TEMPORARY_FILE, settings);
        }
        boolean done = proof.step(VERIFIED_BYTES);
        if (done) {
            proof.close();
            if (proof.damage() != null || proof.records() != records) {
                throw new IOException(
                        proof.damage() == null
                                ? "Verification expected " + records + " records, got " + proof.records()
                                : "Verification found corrupt data in " + proof.damage());
            }
        }
        return done;
    }

    /**
     * Replaces the previous snapshot with the verified one.
     *
     * @return the previous snapshot, still open, or null if there is none or it cannot stay open. Keeping it open stops
     *     the file system from freeing its space here, which would block the log
     */
    DiskFile publish() throws IOException {
        DiskFile before = openBeforeOrNull();
        try {
            before = replace(before);
            Durable.syncDirectory(disk);
        } catch (IOException e) {
            closeAfter(e, before);
            throw e;
        }
        return before;
    }

    private DiskFile openBeforeOrNull() {
        try {
            return disk.exists(FILE) ? disk.open(FILE) : null;
        } catch (IOException e) {
            // The old file is held open only to save time. It can be replaced even if it cannot be opened.
            return null;
        }
    }

    /**
     * Closes a file after a failure. An error from closing must not hide the original cause, which may be a failed
     * fsync.
     */
    private static void closeAfter(IOException cause, DiskFile fileOrNull) {
        if (fileOrNull != null) {
            try {
                fileOrNull.close();
            } catch (IOException e) {
                cause.addSuppressed(e);
            }
        }
    }

    private DiskFile replace(DiskFile before) throws IOException {
        try {
            disk.rename(TEMPORARY_FILE, FILE);
            return before;
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException e) {
            if (before == null) {
                throw e;
            }
            // Some file systems cannot replace an open file.
            before.close();
            disk.rename(TEMPORARY_FILE, FILE);
            return null;
        }
    }

    /** Deletes the temporary file, and leaves the current snapshot in place. */
    void abandon() throws IOException {
        if (proof != null) {
            proof.close();
        }
        file.close();
        disk.delete(TEMPORARY_FILE);
    }

    long records() {
        return records;
    }

    long bytes() {
        return offset;
    }
}
