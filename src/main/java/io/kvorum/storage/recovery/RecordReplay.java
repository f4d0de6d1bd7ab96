package io.kvorum.storage.recovery;

import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.wal.RecordLine;
import io.kvorum.version.FastLine;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Merges recovered records into the store, and notes the highest timestamp and own dot among them. Runs only in the background. */
final class RecordReplay {
    private static final int MAX_UNMERGED_BYTES = 1 << 20;

    private final Supplier<Store> store;
    private final StorageSettings settings;
    private final SiblingSearch siblings;
    /** Null if the directory has none. */
    private final Identity identity;
    /** The identity's actor as encoded in record lines. Empty without an identity, which matches no line. */
    private final byte[] ownActor;
    /**
     * The records that the current step has read, which the disk engine merges together at the end of the
     * step.
     */
    private final List<Record> unmerged = new ArrayList<>();

    /** The length of those {@link #unmerged} records that came from a table. */
    private long unmergedBytes;

    private long maxOwnCounter;
    private HybridTimestamp maxTimestamp = HybridTimestamp.ZERO;

    /** @param store creates the store when it is first called */
    RecordReplay(Supplier<Store> store, StorageSettings settings, Identity identityOrNull, SiblingSearch siblings) {
        this.siblings = siblings;
        this.store = store;
        this.settings = settings;
        this.identity = identityOrNull;
        this.ownActor = (identity == null ? "" : identity.actor()).getBytes(StandardCharsets.UTF_8);
    }

    /** Takes a line of the log, which may reach the store only at {@link #endStep}. */
    void logLine(RecordLine line) {
        if (store.get() instanceof DiskStore) {
            Record record = line.record();
            unmerged.add(record);
            note(record);
        } else {
            line(line);
        }
    }

    /** Takes a record of an old table, which may reach the store only at {@link #endStep}. A step can read a whole file. */
    void tableRecord(Record record) {
        if (!(store.get() instanceof DiskStore)) {
            merge(record);
            return;
        }
        unmerged.add(record);
        note(record);
        unmergedBytes += record.line().length;
        if (unmergedBytes >= MAX_UNMERGED_BYTES) {
            endStep();
        }
    }

    void endStep() {
        if (!unmerged.isEmpty() && store.get() instanceof DiskStore onDisk) {
            onDisk.mergeAll(unmerged, settings.policy());
            unmerged.clear();
            unmergedBytes = 0;
        }
    }

    void line(RecordLine line) {
        FastLine plain = line.plainOrNull();
        if (plain == null || !(store.get() instanceof MemoryStore memory && memory.putIfAbsent(plain))) {
            merge(line.record());
            return;
        }
        if (plain.timestamp() > maxTimestamp.packed()) {
            maxTimestamp = new HybridTimestamp(plain.timestamp());
        }
        maxOwnCounter = Math.max(maxOwnCounter, plain.counterOf(ownActor));
    }

    private void merge(Record record) {
        store.get().merge(record, settings.policy());
        note(record);
    }

    private void note(Record record) {
        siblings.check(record);
        maxTimestamp = maxTimestamp.max(record.versioned().maxTimestamp());
        if (identity != null) {
            maxOwnCounter = Math.max(maxOwnCounter, record.versioned().context().get(identity.actor()));
        }
    }

    /** Accounts for the records that were in the table already, and so were not replayed. */
    void noteTable(DiskStore onDisk) {
        maxTimestamp = maxTimestamp.max(onDisk.maxTimestamp());
        maxOwnCounter = Math.max(maxOwnCounter, onDisk.actorCounter());
    }

    long maxOwnCounter() {
        return maxOwnCounter;
    }

    HybridTimestamp maxTimestamp() {
        return maxTimestamp;
    }
}
