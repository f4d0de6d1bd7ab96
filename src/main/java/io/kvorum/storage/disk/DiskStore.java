package io.kvorum.storage.disk;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Background;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.DiskFullException;
import io.kvorum.port.Table;
import io.kvorum.port.Tables;
import io.kvorum.request.Directory;
import io.kvorum.storage.journal.Fingerprint;
import io.kvorum.storage.journal.Journal;
import io.kvorum.storage.table.Expired;
import io.kvorum.storage.table.KeyPage;
import io.kvorum.storage.table.Packed;
import io.kvorum.storage.table.Packer;
import io.kvorum.storage.table.Prefetcher;
import io.kvorum.storage.table.PrefixCounter;
import io.kvorum.storage.table.RecordMemory;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.table.StoredRecord;
import io.kvorum.storage.table.Walk;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Level;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A store that keeps its records in a {@link Table}, as {@link Rows} describes. Hashes and digests come from the same {@link Packer}
 * as in memory, so nodes of both engines can compare their records.
 */
public final class DiskStore implements Store {
    /** Requests wait for a slice of the upgrade, which takes a few milliseconds. */
    private static final int UPGRADED_ROWS_AT_ONCE = 1_024;

    private final long number;
    private final OverlayTable table;
    private final Summary summary;
    private final Packer packer = new Packer();
    private final TableDigests digests = new TableDigests();
    private final RecordCache cache;
    private final TablePrefetcher prefetcher;
    private Function<IOException, RuntimeException> failed = UncheckedIOException::new;
    private long removedBytes;

    /** The value of {@link Rows#UPGRADE}. */
    private byte[] upgradeCursor;
    /** Null until somebody follows keys. */
    private Journal journal;

    private interface TableCall<T> {
        T call() throws IOException;
    }

    private DiskStore(long number, Table table, Summary summary, Background readers) {
        this.number = number;
        this.table = new OverlayTable(table);
        this.summary = summary;
        this.cache = new RecordCache(table.heapCacheBytes());
        this.prefetcher = new TablePrefetcher(this.table, cache, digests, summary.prefixes(), readers);
    }

    /**
     * A store in an empty table.
     *
     * @param number of the table
     * @param actor see {@link #actorCounter}
     * @param readers prefetch, in any order
     */
    public static DiskStore create(long number, Table table, String actor, Background readers) {
        return new DiskStore(number, table, new Summary(actor), readers);
    }

    /**
     * The same in a table that has had a checkpoint.
     *
     * @param firstSegment of the last checkpoint
     * @throws DamagedTableException when the table is older than that
     */
    public static DiskStore open(long number, Table table, String actor, Background readers, long firstSegment)
            throws IOException {
        Summary summary = Summary.read(table, actor);
        if (summary.checkpoint() < firstSegment) {
            throw new DamagedTableException(
                    "it is older than the other data files. It needs write-ahead log segment " + summary.checkpoint()
                            + ", but the log begins at segment " + firstSegment,
                    null);
        }
        DiskStore store = new DiskStore(number, table, summary, readers);
        store.upgradeCursor = table.get(Rows.UPGRADE);
        if (store.upgradeCursor != null) {
            // Recovery writes before useLevel is called, and would start the compactions that were deferred.
            table.deferCompactions();
        }
        return store;
    }

    /** Sets who hears that the table failed, and says what the failing call throws. Until then that is an {@link UncheckedIOException}. */
    public void onFailure(Function<IOException, RuntimeException> handler) {
        failed = handler;
    }

    private <T> T call(TableCall<T> call) {
        try {
            return call.call();
        } catch (IOException e) {
            throw failed.apply(e);
        }
    }

    @Override
    public Record get(String key) {
        return call(() -> {
            byte[] line = line(key);
            return line == null ? null : Rows.decode(key, line);
        });
    }

    private byte[] line(String key) throws IOException {
        if (cache.contains(key)) {
            return cache.get(key);
        }
        byte[] line = table.get(Rows.record(key));
        cache.put(key, line);
        return line;
    }

    @Override
    public StoredRecord find(String key) {
        Record record = get(key);
        return record == null ? null : new Held(record);
    }

    @Override
    public void put(Record record) {
        putAll(List.of(record));
    }

    @Override
    public void putAll(List<Record> records) {
        Map<String, Record> latest = new HashMap<>();
        List<Table.Row> batch = new ArrayList<>();
        for (Record record : records) {
            Record inBatch = latest.put(record.key(), record);
            change(record.key(), inBatch != null ? inBatch : get(record.key()), record, batch);
        }
        apply(batch);
        records.forEach(record -> cache.put(record.key(), record.line()));
    }

    /** {@link #merge} for each, while the readers fetch the former records: one cold read after the other would take minutes. */
    public void mergeAll(List<Record> records, ConflictPolicy policy) {
        prefetcher.readAhead(records.stream().map(Record::key).distinct().toList());
        records.forEach(record -> merge(record, policy));
    }

    /** @throws KvorumException DISK_FULL while the table {@link #isFull}: each removal would take memory */
    @Override
    public boolean remove(String key, RecordDigest digest) {
        StoredRecord held = find(key);
        if (held == null || !held.digest().equals(digest)) {
            return false;
        }
        requireRoom();
        List<Table.Row> batch = new ArrayList<>();
        change(key, held.record(), null, batch);
        apply(batch);
        cache.put(key, null);
        removedBytes += held.length();
        return true;
    }

    private void change(String key, Record before, Record after, List<Table.Row> batch) {
        long hash = hashOfDots(after);
        Rows.change(IndexFormat.of(upgradeCursor), key, before, after, hash, batch);
        summary.changing(before, after);
        summary.prefixes().changing(key, before, after);
        digests.changing(key, hashOfDots(before) ^ hash);
        if (journal != null && journal.isRecording(key) && isNews(before, after)) {
            journal.changed(key);
        }
    }

    /** A tombstone is news even where there was no value: another replica may hold the one that it deletes. */
    private boolean isNews(Record before, Record after) {
        return after == null
                ? Summary.hasValue(before)
                : packer.hashOfWrites(pack(after)) != (before == null ? 0 : packer.hashOfWrites(pack(before)));
    }

    private void apply(List<Table.Row> batch) {
        batch.addAll(summary.rows());
        try {
            table.apply(batch);
        } catch (IOException e) {
            throw failed.apply(e);
        }
    }

    private Packed pack(Record record) {
        return packer.pack(record.key().getBytes(StandardCharsets.UTF_8), record);
    }

    private long hashOfDots(Record recordOrNull) {
        return recordOrNull == null ? 0 : packer.hashOfDots(pack(recordOrNull));
    }

    @Override
    public void keepJournal(Journal next) {
        journal = next;
    }

    @Override
    public long fingerprint(String key, long nowMillis) {
        Record record = get(key);
        return record == null ? Fingerprint.NO_VALUE : packer.fingerprint(pack(record), nowMillis);
    }

    @Override
    public long[] digests() {
        return call(() -> digests.next(table));
    }

    @Override
    public Supplier<KeyPage> list(
            String prefix, Directory directoryOrNull, String afterOrNull, int maxKeys, long maxBytes, long nowMillis) {
        Listing listing = new Listing(directoryOrNull, maxKeys, maxBytes, nowMillis, this::hashOfDots);
        KeyPage page = call(() -> listing.read(table, prefix, afterOrNull));
        return () -> page;
    }

    @Override
    public String expired(
            Expired kind, String cursor, long untilMillis, Predicate<String> wanted, Predicate<StoredRecord> action) {
        return call(() -> new Slice(table).expired(kind, cursor, untilMillis, wanted, decoding(action)));
    }

    private Slice.Lines decoding(Predicate<StoredRecord> action) {
        return (key, line) -> action.test(new Held(Rows.decode(key, line)));
    }

    @Override
    public List<PrefixCounter> countPrefixes(List<String> prefixes) {
        return summary.prefixes().set(prefixes);
    }

    @Override
    public boolean countSlice() {
        boolean hasMore = call(() -> summary.prefixes().countSlice(table));
        apply(new ArrayList<>());
        return hasMore;
    }

    @Override
    public Walk walk(Selection selection) {
        return walk(selection, null);
    }

    private Walk walk(Selection selection, byte[] firstRow) {
        return new Walk() {
            private byte[] cursor = firstRow;

            @Override
            public boolean next(long nowMillis, Predicate<StoredRecord> action) {
                Slice.Lines lines = decoding(record -> !selection.includes(record, nowMillis) || action.test(record));
                cursor = call(() -> new Slice(table).selected(selection, cursor, lines));
                return cursor != null;
            }

            @Override
            public void prefetch(Runnable then) {
                byte[] from = cursor;
                prefetcher.run(() -> new Slice(table).selected(selection, from, Slice.Lines.IGNORED), then);
            }

            @Override
            public boolean nextHashes(Hashes hashes) {
                cursor = call(() -> new Slice(table).hashes(selection.ranges(), cursor, hashes));
                return cursor != null;
            }

            @Override
            public void prefetchHashes(Runnable then) {
                byte[] from = cursor;
                prefetcher.run(() -> new Slice(table).hashes(selection.ranges(), from, (position, hash) -> {}), then);
            }

            @Override
            public Walk copy() {
                return walk(selection, cursor);
            }
        };
    }

    @Override
    public Prefetcher prefetcher() {
        return prefetcher;
    }

    @Override
    public int liveKeys() {
        return (int) Math.min(Integer.MAX_VALUE, summary.liveKeys());
    }

    @Override
    public int size() {
        return (int) Math.min(Integer.MAX_VALUE, summary.records());
    }

    @Override
    public long bytes() {
        return summary.lineBytes();
    }

    @Override
    public long removedBytes() {
        return removedBytes;
    }

    @Override
    public RecordMemory recordMemory() {
        return RecordMemory.NONE;
    }

    /** The number of its table. */
    public long number() {
        return number;
    }

    /** Its table, with the rows that wait for room. */
    public Table table() {
        return table;
    }

    /** The highest timestamp that it ever held. */
    public HybridTimestamp maxTimestamp() {
        return summary.maxTimestamp();
    }

    /** The highest counter of its actor in any record that was put while it had that actor. */
    public long actorCounter() {
        return summary.counter();
    }

    /** Whether committed records wait in memory because the table had no room for them. */
    public boolean isFull() {
        return table.hasRefusedRows();
    }

    /** Throws a {@link KvorumException} DISK_FULL or OVERLOADED, with the remedy, while it {@link #isFull} */
    public void requireRoom() {
        if (isFull()) {
            IOException cause = table.lastRefusal();
            throw new KvorumException(
                    cause instanceof DiskFullException ? FailureCode.DISK_FULL : FailureCode.OVERLOADED,
                    cause.getMessage());
        }
    }

    /** Makes the first write, so that no request has to wait for it, or is acknowledged by a node whose table has no room. */
    public void beginWriting() throws IOException {
        table.apply(summary.rows());
    }

    /** Begins to upgrade the indexes, and defers compactions, if the directory's level keeps out older versions. It must be durable. */
    public void useLevel(int level) throws IOException {
        if (upgradeCursor == null && level >= Level.RETRYABLE_WRITES.number()) {
            table.deferCompactions();
            upgradeCursor = size() == 0 ? Rows.NOTHING : Rows.RECORDS;
            table.apply(List.of(new Table.Row(Rows.UPGRADE, upgradeCursor)));
        }
    }

    public boolean isUpgrading() {
        return IndexFormat.of(upgradeCursor) == IndexFormat.UPGRADING;
    }

    /** Prepares {@link #upgradeSlice}. */
    public void prefetchUpgrade(Runnable then) {
        byte[] from = upgradeCursor;
        prefetcher.run(() -> new Slice(table).selected(Selection.ALL, from, Slice.Lines.IGNORED), then);
    }

    /** Rewrites the index rows of the next records. The cursor is in the same batch, so a restart resumes there. */
    public void upgradeSlice() throws IOException {
        if (!isUpgrading()) {
            String why = upgradeCursor == null ? "the upgrade has not been started" : "it is already up to date";
            throw new IllegalStateException("Cannot upgrade the index of " + Tables.name(number) + ": " + why);
        }
        List<Table.Row> batch = new ArrayList<>();
        byte[] next = new Slice(table).selected(Selection.ALL, upgradeCursor, (key, line) -> {
            Record record = Rows.decode(key, line);
            Rows.changeIndexes(IndexFormat.UPGRADING, key, record, record, hashOfDots(record), batch);
            return batch.size() < UPGRADED_ROWS_AT_ONCE;
        });
        upgradeCursor = next == null ? Rows.NOTHING : next;
        batch.add(new Table.Row(Rows.UPGRADE, upgradeCursor));
        table.apply(batch);
    }

    /** How far {@link #bytes} is below its peak since the last full compaction. A restart does not forget it. */
    public long shrunkBytes() {
        return summary.shrunkBytes();
    }

    /** Notes the end of a full compaction that began at these {@link #shrunkBytes}. */
    public void markCompacted(long shrunkBefore) throws IOException {
        summary.markCompacted(shrunkBefore);
        table.apply(summary.rows());
    }

    /** Offers the waiting records to the table again; says whether it has them all now. */
    public boolean retry() throws IOException {
        return table.retry();
    }

    /**
     * Notes that the table holds everything before this segment of the log. A flush that begins after this call makes that durable.
     *
     * @throws DiskFullException when it does not hold everything
     */
    public void markCheckpoint(long firstSegment) throws IOException {
        summary.markCheckpoint(firstSegment);
        table.apply(summary.rows());
        if (!table.retry()) {
            throw table.lastRefusal();
        }
    }

    private final class Held implements StoredRecord {
        private final Record record;

        Held(Record record) {
            this.record = record;
        }

        @Override
        public String key() {
            return record.key();
        }

        @Override
        public byte[] line() {
            return record.line();
        }

        @Override
        public int length() {
            return record.line().length;
        }

        @Override
        public boolean hasValueAt(long millis) {
            return !record.versioned().shownAt(millis).values().isEmpty();
        }

        @Override
        public HybridTimestamp timestamp() {
            return record.versioned().maxTimestamp();
        }

        @Override
        public RecordDigest digest() {
            return packer.digest(pack(record));
        }

        @Override
        public Record record() {
            return record;
        }
    }
}
