package io.kvorum.node;

import io.kvorum.bus.StorageMessages.NextSlice;
import io.kvorum.bus.StorageMessages.Slice;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.storage.table.StoredRecord;
import io.kvorum.version.RecordDigest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Walks over the store slice by slice, so that the storage loop is never held up for long. Other nodes take over key ranges by
 * them; this one compares its records with theirs, and finds what to remove. Each walk sees every record that was there when it
 * began, but for those that are removed meanwhile. Used on the storage loop.
 */
final class StoreWalks {
    /** Each node that takes over ranges needs one, and this one up to three; walks left idle are forgotten. */
    private static final int MAX_WALKS = 32;

    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(2);
    /** Records looked at in one slice: about two milliseconds. */
    private static final int SLICE_LOOKED_AT = 4_096;

    private static final int SLICE_RECORDS = 1_024;
    private static final int SLICE_BYTES = 1 << 20;

    private final Supplier<Iterator<StoredRecord>> store;
    private final Predicate<StoredRecord> only;
    private final Clock clock;
    private final Map<Long, Walk> walks = new LinkedHashMap<>();
    private long opened;

    /** @param store begins a walk over all records */
    StoreWalks(Supplier<Iterator<StoredRecord>> store, Clock clock) {
        this(store, record -> true, clock);
    }

    /** @param only the records that any of these walks shows */
    StoreWalks(Supplier<Iterator<StoredRecord>> store, Predicate<StoredRecord> only, Clock clock) {
        this.store = store;
        this.only = only;
        this.clock = clock;
    }

    private static final class Walk {
        private final long id;
        private final Iterator<StoredRecord> records;
        private final Predicate<String> wanted;
        private final long deletedBefore;
        private int page;
        private long total;
        private long usedNanos;

        Walk(long id, Iterator<StoredRecord> records, NextSlice asked) {
            this.id = id;
            this.records = records;
            this.wanted = asked.wanted();
            this.deletedBefore = asked.deletedBefore();
        }

        boolean shows(StoredRecord record, long now) {
            boolean asked =
                    deletedBefore == 0 || (record.timestamp().millis() < deletedBefore && !record.hasValueAt(now));
            return asked && wanted.test(record.key());
        }

        String cursor() {
            return id + "-" + page;
        }
    }

    /** @throws KvorumException INVALID_REQUEST when the cursor is not that of the walk's last slice */
    Slice next(NextSlice asked) {
        long now = clock.nanoTime();
        walks.values().removeIf(walk -> now - walk.usedNanos > IDLE_NANOS);
        Walk walk = asked.cursor() == null ? open(asked) : find(asked.cursor());
        walk.usedNanos = now;
        List<byte[]> lines = new ArrayList<>();
        List<RecordDigest> digests = new ArrayList<>();
        take(walk, lines, asked.digested() ? digests : null);
        walk.total += lines.size();
        walk.page++;
        if (walk.records.hasNext()) {
            return new Slice(lines, digests, walk.cursor(), walk.total);
        }
        walks.remove(walk.id);
        return new Slice(lines, digests, null, walk.total);
    }

    private Walk open(NextSlice asked) {
        if (walks.size() == MAX_WALKS) {
            throw new KvorumException(
                    FailureCode.OVERLOADED, MAX_WALKS + " walks over the records are under way; try again later");
        }
        Walk walk = new Walk(opened++, store.get(), asked);
        walks.put(walk.id, walk);
        return walk;
    }

    private Walk find(String cursor) {
        for (Walk walk : walks.values()) {
            if (walk.cursor().equals(cursor)) {
                return walk;
            }
        }
        throw new KvorumException(
                FailureCode.INVALID_REQUEST, "The cursor " + cursor + " is not known any more; begin again");
    }

    /** @param digests null when none are wanted */
    private void take(Walk walk, List<byte[]> lines, List<RecordDigest> digests) {
        long now = clock.wallMillis();
        long bytes = 0;
        for (int i = 0;
                i < SLICE_LOOKED_AT && lines.size() < SLICE_RECORDS && bytes < SLICE_BYTES && walk.records.hasNext();
                i++) {
            StoredRecord record = walk.records.next();
            if (only.test(record) && walk.shows(record, now)) {
                byte[] line = record.line();
                lines.add(line);
                bytes += line.length;
                if (digests != null) {
                    digests.add(record.digest());
                }
            }
        }
    }
}
