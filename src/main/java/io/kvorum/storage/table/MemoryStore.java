package io.kvorum.storage.table;

import io.kvorum.failure.Invariant;
import io.kvorum.request.Directory;
import io.kvorum.ring.Buckets;
import io.kvorum.storage.journal.Fingerprint;
import io.kvorum.storage.journal.Journal;
import io.kvorum.version.FastLine;
import io.kvorum.version.FastLineBuffer;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The store of the memory engine, which holds every record in memory in {@link Packed} form. */
public final class MemoryStore implements Store, RecordMemory {
    /** The maximum table overhead per key, which is reached just after a part has doubled. */
    private static final int ENTRY_BYTES = 22;

    private final long seed;
    private final MemorySettings settings;
    private final KeyTable table;
    private final KeyList keys;
    private final Packer packer = new Packer();
    private final SectionDigests digests = new SectionDigests(packer::hashOfDots);
    private final LargeDigests largeDigests = new LargeDigests(packer);
    private final MemoryCounters counters = new MemoryCounters(this::claimedBy);
    private final Map<Expired, ExpiredRecords> expired = new EnumMap<>(Expired.class);
    /** The store's thread writes these volatile fields, and metric scrapes read them. */
    private volatile int liveKeys;

    private volatile long smallMemory;
    private volatile long heapMemory;
    private volatile long largeMemory;
    private volatile long claimed;
    private volatile boolean hasLeftHeap;

    /** Counts changes, so that a {@link StoredRecord} can detect that its memory may have been reused. */
    private long changes;

    private long removedBytes;
    private long removedMemory;

    /**
     * False until some key has attributes, such as a Paxos promise. Until then, scans for reserved keys can be skipped.
     */
    private boolean mayHoldReserved;
    /** Null until a client watches keys. */
    private Journal journal;

    private boolean isDiscarded;

    /**
     * Creates an empty store.
     *
     * @param seed the seed of the key hash. A snapshot loads fastest into a store with the same seed as the store that
     *     wrote it
     */
    public MemoryStore(long seed, MemorySettings memory) {
        this.seed = seed;
        settings = memory;
        table = new KeyTable(seed, memory, this::changing);
        keys = new KeyList(table, memory, packer::hashOfDots);
        for (Expired kind : Expired.values()) {
            expired.put(kind, new ExpiredRecords(record -> PackedDue.millis(kind, record, packer)));
        }
    }

    public long seed() {
        return seed;
    }

    private void changing(int part, Packed before, Packed after) {
        digests.changing(part, before, after);
        keys.changing(part, before, after);
        counters.changing(part, before, after);
        if (after != null && mayBecomeDue(after.facts())) {
            for (ExpiredRecords index : expired.values()) {
                index.changing(part, before, after);
            }
        }
        if (journal != null && journal.isRecording()) {
            String key = (after == null ? before : after).key();
            if (journal.isRecording(key) && isNews(before, after)) {
                journal.changed(key);
            }
        }
    }

    /**
     * Whether watchers must hear of a change. A tombstone counts even if there was no value here, because another
     * replica may hold the value that it deletes.
     */
    private boolean isNews(Packed before, Packed after) {
        return after == null
                ? Packed.hasValue(before.facts())
                : packer.hashOfWrites(after) != (before == null ? 0 : packer.hashOfWrites(before));
    }

    @Override
    public void keepJournal(Journal next) {
        journal = next;
    }

    @Override
    public long fingerprint(String key, long nowMillis) {
        Packed packed = table.get(utf8(key));
        return packed == null ? Fingerprint.NO_VALUE : packer.fingerprint(packed, nowMillis);
    }

    /** A quick check that lets the most common write, a plain value without a TTL, skip the expiry indexes. */
    private boolean mayBecomeDue(long facts) {
        return mayHoldReserved || Packed.ends(facts) || !Packed.hasValue(facts);
    }

    private static byte[] utf8(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Record get(String key) {
        Packed packed = table.get(utf8(key));
        return packed == null ? null : packer.unpack(packed, key);
    }

    @Override
    public StoredRecord find(String key) {
        Packed packed = table.get(utf8(key));
        return packed == null ? null : new Held(key, packed);
    }

    @Override
    public void put(Record record) {
        mayHoldReserved |= !record.versioned().attributes().isEmpty();
        largeDigests.forget(record.key());
        table.put(packer.pack(utf8(record.key()), record));
        changed();
    }

    /** Stores a record read from a file unless its key is present, and returns whether it did. */
    public boolean putIfAbsent(FastLine line) {
        mayHoldReserved |= line.keyAttributesFrom() < line.keyAttributesTo();
        boolean isNew = table.putIfAbsent(packer.pack(line));
        changed();
        return isNew;
    }

    private void changed() {
        changes++;
        // Volatile reads are cheap and volatile writes are not. Most records replace one of the same size, so compare
        // first.
        if (liveKeys != table.liveKeys()) {
            liveKeys = table.liveKeys();
        }
        reckon();
    }

    private void reckon() {
        long index = keys.memory();
        if (table.fitHeap(settings.recordBytes() - index)) {
            hasLeftHeap = true;
        }
        if (heapMemory != table.recordBytesOnHeap() + index) {
            heapMemory = table.recordBytesOnHeap() + index;
        }
        if (largeMemory != table.largeRecordBytes()) {
            largeMemory = table.largeRecordBytes();
        }
        if (smallMemory != table.claimedBySmall()) {
            smallMemory = table.claimedBySmall();
        }
        if (claimed != table.claimedBytes() + index) {
            claimed = table.claimedBytes() + index;
        }
    }

    @Override
    public boolean remove(String key, RecordDigest digest) {
        byte[] utf8 = utf8(key);
        Packed packed = table.get(utf8);
        if (packed == null || !packer.digest(packed).equals(digest)) {
            return false;
        }
        remove(key, utf8, packed);
        return true;
    }

    @Override
    public void removeAll(List<Record> records) {
        for (Record record : records) {
            byte[] utf8 = utf8(record.key());
            remove(record.key(), utf8, table.get(utf8));
        }
    }

    private void remove(String key, byte[] utf8, Packed packed) {
        removedBytes += packed.lineLength();
        removedMemory += claimedBy(packed);
        largeDigests.forget(key);
        table.remove(utf8);
        changed();
    }

    private long claimedBy(Packed record) {
        return settings.claimedBytes(record.length()) + ENTRY_BYTES;
    }

    @Override
    public List<PrefixCounter> countPrefixes(List<String> prefixes) {
        return counters.setPrefixes(prefixes);
    }

    @Override
    public boolean countSlice() {
        return counters.countSlice(table);
    }

    @Override
    public void putAll(List<Record> records) {
        for (Record record : records) {
            put(record);
        }
    }

    @Override
    public Prefetcher prefetcher() {
        return Prefetcher.NONE;
    }

    @Override
    public RecordMemory recordMemory() {
        return this;
    }

    @Override
    public void discard() {
        isDiscarded = true;
        changes++;
        journal = null;
        keys.dropIndex();
        table.discard();
    }

    @Override
    public int liveKeys() {
        return liveKeys;
    }

    @Override
    public long memory() {
        return table.recordBytes() + keys.memory();
    }

    @Override
    public long usedMemory() {
        return claimed + Math.min(smallMemory, table.offHeapCapacity());
    }

    @Override
    public long heapMemory() {
        return heapMemory;
    }

    @Override
    public boolean hasLeftHeap() {
        return hasLeftHeap;
    }

    @Override
    public long memoryLimit() {
        long heap = settings.recordBytes();
        long offHeap = table.offHeapCapacity();
        long small = smallMemory;
        long boundToHeap = claimed - Math.max(0, small - offHeap);
        if (largeMemory == 0 && boundToHeap < heap) {
            return heap + offHeap;
        }
        double growth = Math.max(1, (double) heap / Math.max(1, boundToHeap));
        return heap + Math.min(offHeap, (long) (small * growth));
    }

    @Override
    public long claimedMemory() {
        return claimed;
    }

    @Override
    public Walk walk(Selection selection) {
        boolean isEmpty = selection.reservedOnly() && !mayHoldReserved;
        MemoryWalk.Records records = new MemoryWalk.Records(table, packer, packed -> new Held(packed.key(), packed));
        return new MemoryWalk(records, selection, isEmpty ? KeyTable.PARTS : 0, List.of());
    }

    @Override
    public long removedBytes() {
        return removedBytes;
    }

    @Override
    public long removedMemory() {
        return removedMemory;
    }

    @Override
    public int size() {
        return table.size();
    }

    @Override
    public long bytes() {
        return table.lineBytes();
    }

    @Override
    public long[] digests(Buckets buckets) {
        return digests.next(table, buckets);
    }

    @Override
    public void divideDigestsAt(List<Long> borders) {
        digests.divideAt(borders);
    }

    /** Lists keys without grouping them into directories. */
    public Supplier<ListedPage> list(String prefix, String afterOrNull, int maxKeys, long maxBytes, long nowMillis) {
        return list(prefix, null, afterOrNull, maxKeys, maxBytes, nowMillis);
    }

    @Override
    public Supplier<ListedPage> list(
            String prefix, Directory directoryOrNull, String afterOrNull, int maxKeys, long maxBytes, long nowMillis) {
        Supplier<ListedPage> list = keys.list(prefix, directoryOrNull, afterOrNull, maxKeys, maxBytes, nowMillis);
        return () -> {
            ListedPage page = list.get();
            reckon();
            return page;
        };
    }

    @Override
    public String expired(
            Expired kind, String cursor, long untilMillis, Predicate<String> wanted, Predicate<StoredRecord> action) {
        ExpiredRecords index = expired.get(kind);
        int from = cursor == null ? 0 : Integer.parseInt(cursor);
        int next = index.next(table, from, untilMillis, packed -> {
            String key = packed.key();
            return !wanted.test(key) || action.test(new Held(key, packed));
        });
        return next == KeyTable.PARTS ? null : Integer.toString(next);
    }

    /**
     * Iterates over all packed records. The store may change meanwhile, and the iterator may or may not show the
     * changes.
     */
    public Iterator<Packed> packed() {
        Invariant.check(!isDiscarded, "no snapshot of a discarded store", () -> "the store is closed");
        return table.iterator();
    }

    /**
     * Replaces the buffer's content with the lines of these records. Callable from any thread to which the records were
     * handed.
     */
    public void lines(List<Packed> packed, FastLineBuffer lines) {
        lines.clear();
        for (Packed one : packed) {
            packer.addLine(one, lines);
        }
    }

    /** Iterates over all records, and tolerates changes as {@link #packed} does. */
    public Iterator<StoredRecord> records() {
        Iterator<Packed> packed = packed();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return packed.hasNext();
            }

            @Override
            public StoredRecord next() {
                Packed next = packed.next();
                return new Held(next.key(), next);
            }
        };
    }

    private final class Held implements StoredRecord {
        private final String key;
        private final Packed packed;
        private final long asOf = changes;

        Held(String key, Packed packed) {
            this.key = key;
            this.packed = packed;
        }

        private Packed packed() {
            if (asOf != changes) {
                throw new IllegalStateException("Invariant violated: stale reference to the record for the key " + key);
            }
            return packed;
        }

        @Override
        public String key() {
            return key;
        }

        @Override
        public byte[] line() {
            return record().line();
        }

        @Override
        public int length() {
            return packed().lineLength();
        }

        @Override
        public boolean hasValueAt(long millis) {
            long facts = packed().facts();
            return Packed.hasValue(facts)
                    && (!Packed.ends(facts)
                            || record().versioned().shownAt(millis).hasValue());
        }

        @Override
        public HybridTimestamp timestamp() {
            return Packer.timestamp(packed());
        }

        @Override
        public boolean isReserved() {
            return packed().hasKeyAttributes() && StoredRecord.super.isReserved();
        }

        @Override
        public RecordDigest digest() {
            return largeDigests.of(key, packed());
        }

        @Override
        public Record record() {
            return packer.unpack(packed(), key);
        }
    }
}
