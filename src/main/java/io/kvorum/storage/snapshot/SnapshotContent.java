package io.kvorum.storage.snapshot;

import io.kvorum.port.Disk;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.storage.table.Packed;
import io.kvorum.storage.table.Store;
import io.kvorum.version.FastLineBuffer;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * The part of a store that goes into a snapshot: all records of a memory store, and none of a disk store. Not
 * thread-safe.
 */
public final class SnapshotContent {
    private final Store store;
    private final FastLineBuffer lines = new FastLineBuffer();
    /** Null before the first slice. */
    private Iterator<Packed> packed;

    public SnapshotContent(Store store) {
        this.store = store;
    }

    /** Estimates the size of a snapshot of the store. */
    public static long bytes(Store store) {
        return store instanceof MemoryStore ? store.bytes() : 0;
    }

    SnapshotWriter.Header header(StorageSettings settings, int level, long firstSegment, long commit) {
        return new SnapshotWriter.Header(
                level,
                settings.nodeId(),
                settings.clusterName(),
                firstSegment,
                commit,
                store instanceof MemoryStore memory ? memory.seed() : 0,
                store instanceof DiskStore onDisk ? onDisk.number() : 0);
    }

    /** Returns the next slice of records, which is empty at the end. Called on the store's thread. */
    List<Packed> nextSlice() {
        if (packed == null) {
            packed = store instanceof MemoryStore memory ? memory.packed() : Collections.emptyIterator();
        }
        return SnapshotWriter.slice(packed);
    }

    /** Writes a slice, which must not be empty. Background thread only. */
    void append(List<Packed> slice, SnapshotWriter writer) throws IOException {
        ((MemoryStore) store).lines(slice, lines);
        writer.append(lines.lines(), slice.size());
    }

    /**
     * Writes, verifies and publishes a whole snapshot, while nothing else uses the store or the disk. Background thread
     * only.
     */
    public void writeAtOnce(Disk disk, StorageSettings settings, int level, long firstSegment, long commit)
            throws IOException {
        if (store instanceof DiskStore onDisk) {
            onDisk.markCheckpoint(firstSegment);
            onDisk.table().flush();
        }
        SnapshotWriter snapshot =
                SnapshotWriter.create(disk, header(settings, level, firstSegment, commit), bytes(store));
        try {
            for (List<Packed> slice = nextSlice(); !slice.isEmpty(); slice = nextSlice()) {
                append(slice, snapshot);
            }
            snapshot.finish();
            boolean proven = false;
            while (!proven) {
                proven = snapshot.verify(settings);
            }
        } catch (IOException e) {
            snapshot.abandon();
            throw e;
        }
        Disk.DiskFile before = snapshot.publish();
        if (before != null) {
            before.close();
        }
    }
}
