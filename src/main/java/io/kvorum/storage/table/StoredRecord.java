package io.kvorum.storage.table;

import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;

/**
 * One record where it lies: to look at its key costs little, however large its value is. Used on the store's thread, and only
 * until the store is written to again: another record may take its place then. All methods but {@link #key} throw {@link
 * IllegalStateException} afterwards.
 */
public interface StoredRecord {
    /** Its key. */
    String key();

    /** Its line, without a newline; made with every call. */
    byte[] line();

    /** Length of the line in bytes. */
    int length();

    /** Whether any sibling holds a value that has not ended at this time, in milliseconds since 1970. */
    boolean hasValueAt(long millis);

    /** The highest timestamp among its siblings. */
    HybridTimestamp timestamp();

    /** Whether the key has a promise. */
    default boolean isReserved() {
        return record().versioned().isReserved();
    }

    /** What tells it from any other record of its key; made with every call. */
    RecordDigest digest();

    /** The record itself; made with every call. */
    Record record();
}
