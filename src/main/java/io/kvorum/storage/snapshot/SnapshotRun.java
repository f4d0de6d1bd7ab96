package io.kvorum.storage.snapshot;

import io.kvorum.port.Background;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Disk;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.NotOpenedException;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.table.Packed;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.wal.Wal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One snapshot in progress, taken while writes continue. It switches the log to a new segment, scans the store slice by
 * slice on the store's thread, and encodes and writes each slice on the background thread. Concurrent changes may or
 * may not be included. That is safe because recovery replays the new segment on top, and replay is idempotent. For a
 * disk store, a flush of its table replaces the scan.
 */
public final class SnapshotRun {
    private final Disk disk;
    private final Background background;
    private final Background readers;
    private final PacedBackground paced;
    private final SnapshotContent content;
    private final StorageSettings settings;
    private final Store store;
    private final Wal wal;
    private final Consumer<String> notices;
    private final List<Listener> listeners = new ArrayList<>();

    private long firstSegment;
    private long commit;
    private SnapshotWriter writer;

    /** The callbacks of a caller that waits for the snapshot. */
    public record Listener(Consumer<SnapshotResult> done, Consumer<Throwable> failed) {}

    /**
     * Prepares a snapshot.
     *
     * @param notices receives messages for the operator about problems that did not fail the snapshot
     */
    public SnapshotRun(StoragePorts ports, StorageSettings settings, Store store, Wal wal, Consumer<String> notices) {
        this.disk = ports.disk();
        this.background = ports.background();
        this.readers = ports.readers();
        this.content = new SnapshotContent(store);
        this.paced = new PacedBackground(background, ports.scheduler(), ports.clock(), wal::lastCommit);
        this.settings = settings;
        this.store = store;
        this.wal = wal;
        this.notices = notices;
    }

    /** Adds a listener for the outcome. Listeners are called in the order in which they were added. */
    public void join(Listener listener) {
        listeners.add(listener);
    }

    /** Aborts the snapshot and closes its files, because the disk cannot be trusted any more. */
    public void stop(Throwable cause) {
        paced.stop(cause);
    }

    public void start() {
        wal.rotate(this::begin, this::failed);
    }

    private void begin(long segment) {
        firstSegment = segment;
        // Every commit so far is in the store by now, and every later one goes to the new segment.
        commit = wal.lastCommit();
        if (store instanceof DiskStore onDisk) {
            flush(onDisk);
        } else {
            createFile();
        }
    }

    /** Flushes the table on a reader thread, because waiting on the background thread would block the log. */
    private void flush(DiskStore onDisk) {
        try {
            onDisk.markCheckpoint(firstSegment);
        } catch (IOException e) {
            notFlushed(e);
            return;
        }
        readers.run(
                () -> {
                    onDisk.table().flush();
                    return null;
                },
                flushed -> createFile(),
                this::notFlushed);
    }

    /**
     * Handles a failed flush. A lack of disk space or file descriptors is transient, and the table's next batch deals with
     * damage. Anything else counts as a failed fsync.
     */
    private void notFlushed(Throwable cause) {
        if (!(cause instanceof DiskFullException
                || cause instanceof NotOpenedException
                || cause instanceof DamagedTableException)) {
            wal.fail(cause);
        }
        failed(cause);
    }

    private void createFile() {
        SnapshotWriter.Header header = content.header(settings, wal.level(), firstSegment, commit);
        long expectedBytes = SnapshotContent.bytes(store);
        background.run(
                () -> SnapshotWriter.create(disk, header, expectedBytes),
                created -> {
                    writer = created;
                    nextSlice();
                },
                this::failed);
    }

    private void nextSlice() {
        List<Packed> slice;
        try {
            slice = content.nextSlice();
        } catch (RuntimeException | OutOfMemoryError e) {
            // Listeners, such as a shutdown that waits for the snapshot, must learn of the failure.
            abandon(e);
            return;
        }
        if (slice.isEmpty()) {
            background.run(this::finish, finished -> verify(), this::abandon);
        } else {
            paced.run(() -> append(slice), appended -> nextSlice(), this::abandon);
        }
    }

    private Void append(List<Packed> slice) throws IOException {
        content.append(slice, writer);
        return null;
    }

    private Void finish() throws IOException {
        writer.finish();
        return null;
    }

    private void verify() {
        paced.run(
                () -> writer.verify(settings),
                proven -> {
                    if (proven) {
                        background.run(writer::publish, this::published, this::abandon);
                    } else {
                        verify();
                    }
                },
                this::abandon);
    }

    private void published(DiskFile before) {
        SnapshotResult result = new SnapshotResult(false, writer.records(), writer.bytes(), commit);
        new ObsoleteFiles(disk, paced, firstSegment, notices).release(before, () -> succeeded(result));
    }

    private void abandon(Throwable cause) {
        background.run(
                () -> {
                    writer.abandon();
                    return null;
                },
                done -> failed(cause),
                // The next snapshot or the next start deletes what is left.
                notDeleted -> failed(cause));
    }

    private void succeeded(SnapshotResult result) {
        List.copyOf(listeners).forEach(listener -> listener.done().accept(result));
    }

    private void failed(Throwable cause) {
        List.copyOf(listeners).forEach(listener -> listener.failed().accept(cause));
    }
}
