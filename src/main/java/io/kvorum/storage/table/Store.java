package io.kvorum.storage.table;

import io.kvorum.request.Directory;
import io.kvorum.storage.journal.Journal;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Versioned;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The durable state: every key's record. Used by one thread at a time, except where a method says otherwise.
 *
 * <p>All reads are synchronous, so nothing comes between a read and the write that depends on it. Callers that must not wait for a
 * disk use the {@link #prefetcher} first.
 */
public interface Store {

    /** The record, null when the key was never heard of. */
    Record get(String key);

    /** The record where it lies, null when the key was never heard of; valid until the next change. */
    StoredRecord find(String key);

    /** Replaces what is held of the record's key. */
    void put(Record record);

    /** Puts the records of one group commit, in their order. */
    void putAll(List<Record> records);

    /** Joins a record into what is held: replaying it a second time changes nothing. */
    default void merge(Record record, ConflictPolicy policy) {
        Record held = get(record.key());
        if (held == null) {
            put(record);
            return;
        }
        Versioned merged = held.versioned().merge(record.versioned(), policy);
        if (merged.equals(record.versioned())) {
            put(record);
        } else if (!merged.equals(held.versioned())) {
            put(Record.of(record.key(), merged));
        }
    }

    /** Removes the key's record if this is its digest; says whether it did. */
    boolean remove(String key, RecordDigest digest);

    /** Notes all changes from now on in this journal. */
    void keepJournal(Journal next);

    /** The {@link io.kvorum.storage.journal.Fingerprint} of the key as it is shown at this time. */
    long fingerprint(String key, long nowMillis);

    /** For each of the ring's sections, the XOR of its records' hashes. Null while they are computed: each call does a part. */
    long[] digests();

    /**
     * Lists keys that hold a value, in the order of their bytes in UTF-8.
     *
     * @param prefix what they begin with
     * @param directoryOrNull shows only the first key of each subdirectory, and none of the subdirectory that the cursor lies in
     * @param afterOrNull only keys behind this one, which need not be there
     * @param maxKeys at most so many, at least 1
     * @param maxBytes what the keys may take together; the first comes anyway
     * @param nowMillis values that have ended by then are left out
     * @return to be asked until it yields the page: each time that it yields null, it has done another part of the work for it
     */
    Supplier<KeyPage> list(
            String prefix, Directory directoryOrNull, String afterOrNull, int maxKeys, long maxBytes, long nowMillis);

    /**
     * Shows some of the records of a kind that time has made removable; they may be read until the next change.
     *
     * @param cursor null at first, and then what the call before returned
     * @param untilMillis those that were so by then, in milliseconds since 1970
     * @param wanted the keys to show
     * @param action says whether there is room for more; a few may come anyway
     * @return where to go on; null when that was all
     */
    String expired(
            Expired kind, String cursor, long untilMillis, Predicate<String> wanted, Predicate<StoredRecord> action);

    /**
     * Counts the records with these distinct prefixes from now on, and no others. Returns their counters in the same order. That of a new
     * prefix is incomplete until {@link #countSlice} has passed all its records.
     */
    List<PrefixCounter> countPrefixes(List<String> prefixes);

    /** Counts some records for the incomplete counters; says whether any is left. */
    boolean countSlice();

    /** Begins a walk over the records of a selection. */
    Walk walk(Selection selection);

    /** Brings into memory what later calls will read. */
    Prefetcher prefetcher();

    /** Keys that hold a value. Callable from any thread. */
    int liveKeys();

    /** All keys, those with nothing but a tombstone included. */
    int size();

    /** Length of all records' lines. */
    long bytes();

    /** Length of the lines of all records removed so far. */
    long removedBytes();

    /** What the records take of the memory. */
    RecordMemory recordMemory();
}
