package io.kvorum.storage.table;

import io.kvorum.request.Directory;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.Sections;
import io.kvorum.storage.journal.Journal;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Versioned;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A node's committed state, which maps each key to its record. Used by one thread at a time, unless a method says
 * otherwise.
 *
 * <p>All reads are synchronous, so nothing can happen between a read and the write that depends on it. Callers that
 * must not wait for the disk use the {@link #prefetcher} first.
 */
public interface Store {

    /** Returns the key's record, or null if it has none. */
    Record get(String key);

    /** Returns a view of the key's record that is valid until the next change, or null if the key has none. */
    StoredRecord find(String key);

    /** Stores the record, replacing any record of the same key. */
    void put(Record record);

    /** Puts the records of one group commit, in their order. */
    void putAll(List<Record> records);

    /** Merges a record into the stored one. This is idempotent, so a record can safely be replayed. */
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

    /** Removes the key's record if it has this digest, and returns whether it did. */
    boolean remove(String key, RecordDigest digest);

    /** Removes records of distinct keys, which the caller has read from this store since its last change. */
    void removeAll(List<Record> records);

    /** Records all later changes in this journal. */
    void keepJournal(Journal next);

    /** Returns the {@link io.kvorum.storage.journal.Fingerprint} of the key as clients see it at this time. */
    long fingerprint(String key, long nowMillis);

    /**
     * Returns a digest for each bucket, as {@link RangeDigests#of} does. Returns null while the digests are still being
     * computed; each call does part of that work.
     */
    long[] digests(Buckets buckets);

    /** Divides the digests at these {@link Sections#borders}. If they have changed, the digests are computed again. */
    void divideDigestsAt(List<Long> borders);

    /**
     * Lists keys that hold a value, sorted by their UTF-8 bytes.
     *
     * @param prefix the prefix of the keys to list
     * @param directoryOrNull if given, only the first key of each subdirectory is listed, and none of the cursor's
     *     subdirectory
     * @param afterOrNull the cursor: only later keys are listed. It need not be an existing key
     * @param maxKeys the maximum number of keys, at least 1
     * @param maxBytes the maximum total length of the keys; the first key is listed regardless
     * @param nowMillis values that have expired by this time are omitted
     * @return a supplier to call until it returns the page. Each call that returns null has done part of the work
     */
    Supplier<ListedPage> list(
            String prefix, Directory directoryOrNull, String afterOrNull, int maxKeys, long maxBytes, long nowMillis);

    /**
     * Visits some of the records that are due for one kind of cleanup. They can be read until the next change.
     *
     * @param cursor null in the first call, and then the result of the previous call
     * @param untilMillis selects the records that are due by this time, in epoch milliseconds
     * @param wanted selects the keys to visit
     * @param action returns whether it accepts more records; a few more may follow regardless
     * @return the cursor for the next call, or null at the end
     */
    String expired(
            Expired kind, String cursor, long untilMillis, Predicate<String> wanted, Predicate<StoredRecord> action);

    /**
     * Sets the distinct prefixes whose records are counted, and returns their counters in the same order. The counter
     * of a new prefix is incomplete until {@link #countSlice} has passed all its records.
     */
    List<PrefixCounter> countPrefixes(List<String> prefixes);

    /** Counts some records for the incomplete counters, and returns whether work remains. */
    boolean countSlice();

    /** Starts a scan of the selected records. */
    Walk walk(Selection selection);

    /** Whether a scan that uses no index visits the records in key order. */
    default boolean isInKeyOrder() {
        return false;
    }

    /** Returns the prefetcher, which loads into memory what later calls will read. */
    Prefetcher prefetcher();

    /** Returns the number of keys that hold a value. Callable from any thread. */
    int liveKeys();

    /** Returns the number of keys, including those that have only a tombstone. */
    int size();

    /** Returns the total length of the records when encoded as lines. */
    long bytes();

    /** Returns the total line length of all records removed so far. */
    long removedBytes();

    RecordMemory recordMemory();

    /** Frees the memory of the records once the engine has closed. The getters for other threads keep their last values. */
    default void discard() {}
}
