package io.kvorum.replication.purge;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.Invariant;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.Replicas;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RangeKeys;
import io.kvorum.storage.engine.StorageEngine;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.StoredRecord;
import io.kvorum.storage.table.Walk;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The storage's side of {@link Cleanup} in a large store: one scan that removes, in batches, the records that all their
 * replicas were found to hold. It returns the other records, which the caller hands over one by one. Used on the store's
 * thread.
 */
public final class BulkRemoval {
    /** The size of the Bloom filter of changed keys. It covers only ranges that this node has lost, where few keys change. */
    static final int CHANGED_BITS = 1 << 22;

    /** A scan in key order reads the whole table, which beats a lookup of each record if one in so many is wanted. */
    private static final int SCANNED_PER_LOOKUP = 16;

    private static final int STEP_BYTES = 1 << 20;

    private final StorageEngine engine;
    private final TombstoneGuard guard;
    private final int stepRecords;
    private long lastNumber;
    /** Null while there is none. */
    private Run current;

    /**
     * A request for the next step. The store's thread calls its functions.
     *
     * @param number from {@link #begin}
     * @param ranges the keys to visit, within the ranges of {@link #begin}; the same in each request
     * @param isConfirmed whether every replica held this node's records at a ring position, at some time since
     *     {@link #begin}
     * @param isKept selects the records that must stay for now, whoever else holds them
     */
    public record Request(long number, KeyRanges ranges, LongPredicate isConfirmed, Predicate<Record> isKept) {}

    /**
     * The result of a step. The first steps only count the records.
     *
     * @param unconfirmed the visited records that were not removed
     * @param left the number of records that have yet to be visited; {@link #COUNTING} until it is known
     * @param confirmedLeft how many of those are at confirmed positions
     */
    public record Step(
            List<Replicas.DigestedRecord> unconfirmed,
            int removed,
            long removedBytes,
            long left,
            long confirmedLeft,
            boolean hasMore) {
        public static final long COUNTING = Long.MAX_VALUE;
    }

    /** @param stepRecords the maximum number of records that one step removes or returns */
    public BulkRemoval(StorageEngine engine, TombstoneGuard guard, int stepRecords) {
        this.engine = engine;
        this.guard = guard;
        this.stepRecords = stepRecords;
        engine.appender().beforeCommit(this::noteChanges);
    }

    /**
     * Begins a removal, which replaces any earlier one, and yields its number. The caller compares digests only after
     * this call, because a record that changes from now on is exempt.
     *
     * @param ranges the keys that may be removed
     * @param isAllowed the removal ends as soon as this is false
     */
    public Future<Long> begin(KeyRanges ranges, BooleanSupplier isAllowed) {
        current = new Run(ranges, isAllowed);
        return Future.succeededFuture(current.number);
    }

    private void noteChanges(List<Record> records) {
        if (current != null && !current.isAllowed.getAsBoolean()) {
            current = null;
        }
        if (current != null) {
            records.forEach(record -> current.noteChange(KeyHash.hash(record.key())));
        }
    }

    private static int bitOf(long position) {
        return (int) (position % CHANGED_BITS);
    }

    /**
     * Takes the next step. A step that fails, because the table is full or behind, has no effect and can be repeated.
     *
     * @throws KvorumException INVALID_REQUEST if the removal has ended
     */
    public Future<Step> next(Request request) {
        Run run = run(request);
        if (run.counting == null) {
            Invariant.check(
                    request.ranges().minus(run.watched).isEmpty(),
                    "a removal stays within its ranges",
                    request.ranges());
            run.counting = engine.store().walk(inRingOrder(request.ranges()));
        }
        Consumer<Runnable> prefetch = run.visiting == null ? run.counting::prefetchHashes : run.visiting::prefetch;
        return Future.<Void>future(warm -> prefetch.accept(warm::complete))
                .map(warm -> run(request).step(request));
    }

    private Run run(Request request) {
        if (current == null || current.number != request.number() || !current.isAllowed.getAsBoolean()) {
            throw new KvorumException(FailureCode.INVALID_REQUEST, "Bulk removal " + request.number() + " has ended");
        }
        return current;
    }

    private static Selection inRingOrder(KeyRanges ranges) {
        return new Selection(new RangeKeys(ranges, key -> true), false, 0);
    }

    /**
     * Whether equal digests prove that a replica has all of this state. They cannot tell a value from the tombstone that
     * has taken its place, and the hashes of two promises without a write can cancel out.
     */
    private static boolean showsInDigests(Versioned state) {
        return state.wasWritten() && state.values().size() == state.siblings().size();
    }

    private final class Run {
        private final long number = ++lastNumber;
        private final KeyRanges watched;
        private final BooleanSupplier isAllowed;
        private final BitSet changed = new BitSet();
        /** Null before the first step. */
        private Walk counting;
        /** Null until the records are counted. */
        private Walk visiting;

        private long left;
        private long confirmedLeft;

        Run(KeyRanges watched, BooleanSupplier isAllowed) {
            this.watched = watched;
            this.isAllowed = isAllowed;
        }

        void noteChange(long position) {
            if (watched.contains(position)) {
                changed.set(bitOf(position));
            }
        }

        Step step(Request request) {
            return visiting == null ? count(request) : remove(request);
        }

        private Step count(Request request) {
            boolean hasMore = counting.nextHashes((position, hash) -> {
                left++;
                confirmedLeft += request.isConfirmed().test(position) ? 1 : 0;
            });
            if (hasMore) {
                return new Step(List.of(), 0, 0, Step.COUNTING, Step.COUNTING, true);
            }
            KeyRanges ranges = request.ranges();
            boolean isDense = left * SCANNED_PER_LOOKUP >= engine.store().size();
            visiting = engine.store().walk(isDense ? new Selection(ranges::contains, false, 0) : inRingOrder(ranges));
            return new Step(List.of(), 0, 0, left, confirmedLeft, true);
        }

        private Step remove(Request request) {
            Walk walk = visiting.copy();
            Batch batch = new Batch(request, changed);
            boolean hasMore = walk.next(engine.nowMillis(), batch::add);
            guard.giveAway(batch.removed);
            visiting = walk;
            left = Math.max(0, left - batch.size());
            confirmedLeft = Math.max(0, confirmedLeft - batch.confirmed);
            if (!hasMore) {
                current = null;
            }
            return new Step(batch.unconfirmed, batch.removed.size(), batch.removedBytes, left, confirmedLeft, hasMore);
        }
    }

    /** The records of one step, divided into those that go and those that are returned. */
    private final class Batch {
        private final Request request;
        private final BitSet changed;
        private final List<Record> removed = new ArrayList<>();
        private final List<Replicas.DigestedRecord> unconfirmed = new ArrayList<>();
        private int confirmed;
        private long removedBytes;
        private long bytes;

        Batch(Request request, BitSet changed) {
            this.request = request;
            this.changed = changed;
        }

        int size() {
            return removed.size() + unconfirmed.size();
        }

        /** Returns whether there is room for more. */
        boolean add(StoredRecord stored) {
            Record record = stored.record();
            long position = KeyHash.hash(record.key());
            boolean isConfirmed = request.isConfirmed().test(position);
            boolean hasChanged =
                    changed.get(bitOf(position)) || engine.appender().isPending(record.key());
            if (isConfirmed
                    && !hasChanged
                    && showsInDigests(record.versioned())
                    && !request.isKept().test(record)) {
                removed.add(record);
                removedBytes += stored.length();
            } else {
                unconfirmed.add(new Replicas.DigestedRecord(record, stored.digest()));
            }
            confirmed += isConfirmed ? 1 : 0;
            bytes += stored.length();
            return size() < stepRecords && bytes < STEP_BYTES;
        }
    }
}
