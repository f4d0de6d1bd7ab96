package io.kvorum.storage.snapshot;

import io.kvorum.port.Background;
import io.kvorum.port.Disk;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.NotOpenedException;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.metadata.DamageMark;
import io.kvorum.storage.table.Packed;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.wal.Wal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One snapshot, while writes go on: switches the log to a new segment, walks the store slice by slice on the owner's loop,
 * and has each slice encoded and written on the background. What changes meanwhile may be in it or not; the new segment replays on
 * top, and replaying twice changes nothing. For a store on disk, a flush of its table takes the place of the walk.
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

    /** Who waits for the snapshot. */
    public record Listener(Consumer<SnapshotResult> done, Consumer<Throwable> failed) {}

    /** @param notices what an operator should know although the snapshot is in place */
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

    /** Also tells this one how it ended; the one added first hears it first. */
    public void join(Listener listener) {
        listeners.add(listener);
    }

    /** Ends it, because the disk cannot be trusted any more; the files that it has open are closed. */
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

    /** A reader waits for the flush, because the log must not. */
    private void flush(DiskStore onDisk) {
        try {
            onDisk.markCheckpoint(firstSegment);
        } catch (IOException e) {
            notFlushed(onDisk, e);
            return;
        }
        readers.run(
                () -> {
                    onDisk.table().flush();
                    return null;
                },
                flushed -> createFile(),
                cause -> notFlushed(onDisk, cause));
    }

    /** Only a lack of room or of descriptors passes by itself. Any other failure counts as a failed fsync. */
    private void notFlushed(DiskStore onDisk, Throwable cause) {
        if (!(cause instanceof DiskFullException || cause instanceof NotOpenedException)) {
            wal.fail(DamageMark.noting(cause, onDisk.number(), disk, background));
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
            // Whoever waits for the snapshot, a shutdown for example, must hear of it.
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
        new OldFiles(disk, paced, firstSegment, notices).release(before, () -> succeeded(result));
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
