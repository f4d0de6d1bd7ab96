package io.kvorum.node.storage;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.digest.BucketDigests;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.RangeKeys;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Walk;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Computes the digests for anti-entropy. Each request does a bounded part of a scan, so the caller sets the pace. The
 * work runs in slices, between which the store serves other requests. Used on the store's thread.
 */
final class DigestScans {
    static final int MAX_SCANS = 8;
    static final long IDLE_MILLIS = 30_000;

    private static final long REQUEST_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private final Function<Selection, Walk> store;
    private final int slicesPerRequest;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Map<Long, Scan> scans = new HashMap<>();
    private long lastNumber;

    DigestScans(Function<Selection, Walk> store, int slicesPerRequest, Clock clock, Scheduler scheduler) {
        this.store = store;
        this.slicesPerRequest = slicesPerRequest;
        this.clock = clock;
        this.scheduler = scheduler;
        // Start from the clock, so that a scan number from before a restart cannot refer to another node's scan.
        this.lastNumber = clock.wallMillis();
    }

    private final class Scan {
        private final long number = ++lastNumber;
        private final Buckets buckets;
        private final Walk walk;
        private final long[] digests;
        private long records;
        private boolean hasMore = true;
        private Scheduler.Cancellable expiry = () -> {};

        Scan(Buckets buckets) {
            this.buckets = buckets;
            this.walk = store.apply(new Selection(new RangeKeys(buckets.ranges(), key -> true), false, 0));
            this.digests = new long[buckets.count()];
        }

        /**
         * Hashes a slice, and returns the digests at the end, or null before. A retried request may overlap with the
         * original, and find the scan finished.
         */
        long[] slice() {
            hasMore = hasMore
                    && walk.nextHashes((position, hash) -> {
                        digests[buckets.at(position)] ^= hash;
                        records++;
                    });
            if (hasMore) {
                return null;
            }
            expiry.cancel();
            scans.remove(number);
            return digests;
        }
    }

    /**
     * Starts or continues a scan.
     *
     * @throws KvorumException OVERLOADED if too many scans are in progress, INVALID_REQUEST if the scan no longer
     *     exists
     */
    Future<BucketDigests> next(BucketDigests.Request request) {
        Scan scan = request.buckets() == null ? scans.get(request.scan()) : open(request.buckets());
        if (scan == null) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "Digest scan " + request.scan() + " no longer exists; start a new scan");
        }
        scan.expiry.cancel();
        scan.expiry = scheduler.after(IDLE_MILLIS, () -> scans.remove(scan.number));
        return advance(scan.walk::prefetchHashes, scan::slice)
                .map(digests -> new BucketDigests(scan.number, scan.records, digests));
    }

    private Scan open(Buckets buckets) {
        if (scans.size() == MAX_SCANS) {
            throw new KvorumException(
                    FailureCode.OVERLOADED, MAX_SCANS + " digest scans are already in progress; try again later");
        }
        Scan scan = new Scan(buckets);
        scans.put(scan.number, scan);
        return scan;
    }

    /** Runs slices until one returns the digests. Yields null if the request uses up its budget first. */
    Future<long[]> advance(Consumer<Runnable> prefetch, Supplier<long[]> slice) {
        return advance(prefetch, slice, slicesPerRequest, clock.nanoTime());
    }

    private Future<long[]> advance(Consumer<Runnable> prefetch, Supplier<long[]> slice, int slices, long sinceNanos) {
        return Future.<Void>future(warm -> prefetch.accept(warm::complete)).compose(warm -> {
            long[] digests = slice.get();
            if (digests != null || slices == 1 || clock.nanoTime() - sinceNanos >= REQUEST_NANOS) {
                return Future.succeededFuture(digests);
            }
            // Yield with a timer, because an event loop runs queued tasks before it polls its sockets again.
            return Future.<Void>future(turn -> scheduler.after(1, turn::complete))
                    .compose(turn -> advance(prefetch, slice, slices - 1, sinceNanos));
        });
    }
}
