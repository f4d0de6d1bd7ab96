package io.kvorum.storage.table;

import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;

/**
 * A view of a record inside a store, whose key is cheap to read however large the value is. It is valid on the store's
 * thread until the next write, which may reuse the record's memory. After that, all methods except {@link #key} may
 * throw {@link IllegalStateException}.
 */
public interface StoredRecord {
    String key();

    /** Returns the record's line, without a newline. It may be encoded anew on every call. */
    byte[] line();

    /** Length of the line in bytes. */
    int length();

    /** Whether any sibling holds a value that has not expired at this time, in epoch milliseconds. */
    boolean hasValueAt(long millis);

    /** Returns the highest timestamp of the siblings. */
    HybridTimestamp timestamp();

    /** Whether the key has a Paxos promise. */
    default boolean isReserved() {
        return record().versioned().isReserved();
    }

    /**
     * Returns a digest that distinguishes this record from any other of its key. It may be computed anew on every call.
     */
    RecordDigest digest();

    /** Returns the whole record. It may be decoded anew on every call. */
    Record record();
}
