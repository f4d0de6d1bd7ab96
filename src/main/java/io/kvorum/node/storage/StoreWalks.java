package io.kvorum.node.storage;

import io.kvorum.bus.StorageMessages.NextSlice;
import io.kvorum.bus.StorageMessages.Slice;
import io.kvorum.bus.StorageMessages.SliceOrSize;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.table.Walk;
import io.kvorum.version.RecordDigest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The open scans of the store, which are served slice by slice so that the store's thread is never blocked for long.
 * Other nodes use scans to take over key ranges. This node uses them to compare its records with other replicas, and to
 * find records to remove. A scan sees every record that existed when it started and was not removed meanwhile. Used on
 * the store's thread.
 *
 * <p>A transfer from a table gets about two slices' worth of records in each response. Every response costs a call and an fsync, and a
 * slice may hold few of the wanted records.
 *
 * <p>A cursor stays valid until a later cursor of the same scan is used, so a lost slice can be requested again. The
 * slice is then read again and gets a new cursor, because it may end at a different key.
 */
final class StoreWalks {
    /** Each node that takes over ranges needs one scan, and this node needs up to three. */
    private static final int MAX_WALKS = 32;
    /**
     * The cursors kept per scan. Requests that timed out may still arrive after the request whose response the caller
     * uses.
     */
    private static final int MAX_CURSORS = 16;

    /** A scan that has been idle this long may be evicted to make way for a new one. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long KEEP_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final int SLICE_BYTES = 1 << 20;
    private static final int MAX_SLICES_OF_PAGE = 8;
    /** On a slow disk one slice may take much of the caller's timeout. */
    private static final long MAX_FILLING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Function<Selection, Walk> store;
    private final boolean reservedOnly;
    private final boolean joinsSlices;
    private final int sliceRecords;
    private final Clock clock;
    private final List<OpenWalk> walks = new ArrayList<>();
    private long opened;

    /**
     * Starts without open scans.
     *
     * @param store starts a scan of the store
     * @param reservedOnly whether the scans visit only keys that have a Paxos promise
     * @param joinsSlices whether a response to a transfer may hold several slices
     */
    StoreWalks(
            Function<Selection, Walk> store, boolean reservedOnly, boolean joinsSlices, int sliceRecords, Clock clock) {
        this.joinsSlices = joinsSlices;
        this.store = store;
        this.reservedOnly = reservedOnly;
        this.sliceRecords = sliceRecords;
        this.clock = clock;
    }

    /** The position that a cursor stands for, with the number of records before it. */
    private record Position(String cursor, Walk records, long total) {}

    private static final class OpenWalk {
        private final long id;
        /** The position that was requested last, followed by those that responses have returned since. */
        private final List<Position> positions = new ArrayList<>();

        private long slices;
        private long usedNanos;
        private boolean hasEnded;

        OpenWalk(long id) {
            this.id = id;
        }

        String remember(Walk records, long total) {
            if (positions.size() == MAX_CURSORS) {
                positions.remove(1);
            }
            String cursor = id + "-" + ++slices;
            positions.add(new Position(cursor, records, total));
            return cursor;
        }
    }

    /**
     * Returns the slice at a cursor, or starts a scan if the cursor is null.
     *
     * @throws KvorumException INVALID_REQUEST if the cursor is no longer valid
     */
    Future<Slice> next(NextSlice asked) {
        long now = clock.nanoTime();
        walks.removeIf(walk -> now - walk.usedNanos > KEEP_NANOS);
        if (asked.cursor() == null) {
            Walk records = store.apply(new Selection(asked.wanted(), reservedOnly, asked.deletedBefore()));
            return next(
                    open(now), new Position(null, asked.withDigest() ? records : records.skippingDamage(), 0), asked);
        }
        for (OpenWalk walk : walks) {
            for (int i = 0; i < walk.positions.size(); i++) {
                if (walk.positions.get(i).cursor().equals(asked.cursor())) {
                    walk.positions.subList(0, i).clear();
                    return next(walk, walk.positions.get(0), asked);
                }
            }
        }
        throw new KvorumException(
                FailureCode.INVALID_REQUEST,
                "Scan cursor " + asked.cursor() + " no longer exists, so the scan must start over");
    }

    /** Starts a scan only if all records of the store fit in one slice. */
    Future<SliceOrSize> only(Predicate<String> wanted, Store of) {
        Future<Slice> slice = of.size() <= sliceRecords && of.bytes() <= SLICE_BYTES
                ? next(new NextSlice(wanted, 0, false, null))
                : Future.succeededFuture();
        // After an offer, digests may show that the receiver has the unreadable records from another source.
        return slice.map(first -> new SliceOrSize(
                first != null && first.unreadable().isEmpty() ? first : null, of.size(), of.isInKeyOrder()));
    }

    private Future<Slice> next(OpenWalk walk, Position from, NextSlice asked) {
        walk.usedNanos = clock.nanoTime();
        Walk records = from.records().copy();
        Page page = new Page(asked.withDigest(), clock.nanoTime());
        return fill(page, records).map(hasMore -> {
            walk.hasEnded = !hasMore;
            // Only transfers request a last slice again, so only their finished scans are kept. They want no digests,
            // and their selections are small.
            if (walk.hasEnded && asked.withDigest()) {
                walks.remove(walk);
            }
            long total = from.total() + page.lines.size();
            String cursor = walk.hasEnded ? null : walk.remember(records, total);
            return new Slice(page.lines, page.digests, cursor, total, records.unreadable());
        });
    }

    private OpenWalk open(long now) {
        if (walks.size() == MAX_WALKS) {
            walks.remove(walks.stream()
                    .filter(walk -> walk.hasEnded || now - walk.usedNanos > IDLE_NANOS)
                    .max(Comparator.comparing((OpenWalk walk) -> walk.hasEnded)
                            .thenComparingLong(walk -> now - walk.usedNanos))
                    .orElseThrow(() -> new KvorumException(
                            FailureCode.OVERLOADED,
                            "Too many scans are in progress (the limit is " + MAX_WALKS + ")")));
        }
        OpenWalk walk = new OpenWalk(opened++);
        walks.add(walk);
        return walk;
    }

    /** Reads the slices of a page, and yields whether more follow. */
    private Future<Boolean> fill(Page page, Walk records) {
        Promise<Void> prefetched = Promise.promise();
        records.prefetch(prefetched::complete);
        return prefetched.future().compose(warm -> {
            boolean hasMore = page.takeSlice(records);
            return hasMore && page.hasRoomForSlice() ? fill(page, records) : Future.succeededFuture(hasMore);
        });
    }

    /** The records of one response. */
    private final class Page {
        private final List<byte[]> lines = new ArrayList<>();
        private final List<RecordDigest> digests = new ArrayList<>();
        private final boolean isDigested;
        private final long beganNanos;
        private int slices;
        private long bytes;

        Page(boolean isDigested, long beganNanos) {
            this.isDigested = isDigested;
            this.beganNanos = beganNanos;
        }

        /** Returns whether more slices follow. */
        boolean takeSlice(Walk records) {
            int maxLines = lines.size() + sliceRecords;
            long maxBytes = bytes + SLICE_BYTES;
            slices++;
            return records.next(clock.wallMillis(), record -> {
                byte[] line = record.line();
                lines.add(line);
                bytes += line.length;
                if (isDigested) {
                    digests.add(record.digest());
                }
                return lines.size() < maxLines && bytes < maxBytes;
            });
        }

        /** A page with less than one and a half slices' worth of records takes another slice. */
        boolean hasRoomForSlice() {
            return joinsSlices
                    && !isDigested
                    && slices < MAX_SLICES_OF_PAGE
                    && 2 * lines.size() < 3 * sliceRecords
                    && 2 * bytes < 3L * SLICE_BYTES
                    && clock.nanoTime() - beganNanos < MAX_FILLING_NANOS;
        }
    }
}
