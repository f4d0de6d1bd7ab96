package io.kvorum.storage.recovery;

import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.table.Walk;
import io.kvorum.version.Record;
import io.kvorum.version.StoredLevels;

/**
 * Refuses an old data directory whose siblings would be dropped. Versions before 0.7.0 do not record
 * {@code conflicts=siblings}, so only the records show that the setting has been forgotten.
 */
final class SiblingSearch {
    private final boolean isNeeded;
    private Walk ofTable;
    private boolean hasReadTable;

    SiblingSearch(StorageSettings settings, Identity identityOrNull) {
        isNeeded = settings.conflicts().isAssumed()
                && identityOrNull != null
                && identityOrNull.level() < StoredLevels.RECORDED_CONFLICTS;
    }

    void check(Record record) {
        if (isNeeded && record.versioned().siblings().size() > 1) {
            throw new StorageException(
                    StorageException.Kind.UNKNOWN_CONFLICTS,
                    "The data directory holds siblings, which the default conflicts=lww would drop."
                            + " Start every node of the cluster with --set conflicts=siblings,"
                            + " or with --set conflicts=lww to keep only the latest value of each key");
        }
    }

    /** Whether {@link #step} has work. Recovery does not replay a table, and must search it before the log changes it. */
    boolean awaitsTable() {
        return isNeeded && !hasReadTable;
    }

    /** Searches the next slice of the store. */
    void step(Store store, long nowMillis) {
        if (ofTable == null) {
            ofTable = store.walk(Selection.ALL).skippingDamage();
        }
        hasReadTable = !ofTable.next(nowMillis, stored -> {
            check(stored.record());
            return true;
        });
    }
}
