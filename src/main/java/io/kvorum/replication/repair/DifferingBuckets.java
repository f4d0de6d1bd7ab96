package io.kvorum.replication.repair;

import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Iterator;

/**
 * A search that narrows the ranges in which another replica differs, until each range holds about one record. It
 * descends a hash tree (Merkle tree) whose levels both nodes compute on demand: differing buckets are split, and the
 * digests of the pieces are compared.
 */
final class DifferingBuckets {
    private static final int MIN_FAN_OUT = Buckets.MAX_COUNT / BucketDigests.Request.MAX_RANGES;
    private static final int MAX_FAN_OUT = 256;
    /** With so few records in an occupied bucket, another level saves less than it costs. */
    private static final double FEW_RECORDS = 1.5;

    private static final int ATTEMPTS = 5;
    private static final long RETRY_MILLIS = 1_000;

    private final String self;
    private final String other;
    private final BucketDigests.Source nodes;
    private final Scheduler scheduler;
    private boolean stopped;

    DifferingBuckets(String self, String other, BucketDigests.Source nodes, Scheduler scheduler) {
        this.self = self;
        this.other = other;
        this.nodes = nodes;
        this.scheduler = scheduler;
    }

    /**
     * Yields a subset of the ranges that contains all of this node's differing records. Fails if either node does not
     * respond.
     */
    Future<KeyRanges> narrow(KeyRanges ranges) {
        return descend(Sections.within(ranges))
                .recover(failure -> ReplicaFailures.is(failure, FailureCode.NO_SUCH_ROUTE)
                        ? Future.succeededFuture(ranges)
                        : Future.failedFuture(failure))
                .onComplete(ended -> stop());
    }

    /** Stops sending requests. The future of {@link #narrow} may then never complete. */
    void stop() {
        stopped = true;
    }

    private Future<KeyRanges> descend(Buckets parents) {
        return parents.count() == 0 || parents.width() == 1
                ? Future.succeededFuture(parents.ranges())
                : new Children(parents).compare();
    }

    /** The comparison of one level of the tree. */
    private final class Children {
        private final Buckets parents;
        private final int fanOut;
        private final Iterator<Buckets> batches;
        private final KeyRanges.Builder found = new KeyRanges.Builder();
        private int differing;
        private long occupied;
        private long records;

        Children(Buckets parents) {
            this.parents = parents;
            // Use as few batches as possible, because the memory engine examines all its keys for each batch.
            int fitting = Math.max(MIN_FAN_OUT, Integer.highestOneBit(Buckets.MAX_COUNT / parents.count()));
            fanOut = (int) Math.min(Math.min(MAX_FAN_OUT, fitting), parents.width());
            batches = parents.split(fanOut, BucketDigests.Request.MAX_RANGES).iterator();
        }

        Future<KeyRanges> compare() {
            if (differing > Buckets.MAX_COUNT) {
                return Future.succeededFuture(parents.ranges());
            }
            if (batches.hasNext()) {
                return compare(batches.next()).compose(compared -> compare());
            }
            return records <= FEW_RECORDS * occupied
                    ? Future.succeededFuture(found.build())
                    : descend(new Buckets(found.build(), parents.width() / fanOut));
        }

        /**
         * Compares one batch. This node begins its scan once the other node has agreed to scan. The two scans run
         * concurrently, because a write between them would look like a difference.
         */
        private Future<?> compare(Buckets buckets) {
            BucketDigests.Request begin = new BucketDigests.Request(buckets, 0);
            return nodes.ask(other, begin).compose(begun -> {
                Future<BucketDigests> others = finish(other, begun);
                Future<BucketDigests> own = nodes.ask(self, begin).compose(first -> finish(self, first));
                return Future.all(own, others)
                        .compose(both ->
                                note(buckets, own.result(), others.result().digests()));
            });
        }

        private Future<Void> note(Buckets buckets, BucketDigests own, long[] others) {
            if (others.length != buckets.count()) {
                return Future.failedFuture(
                        "Node " + other + " sent " + others.length + " digests instead of " + buckets.count());
            }
            records += own.records();
            buckets.forEach((bucket, start, end) -> {
                // Records that only the other node has are left to that node's own comparison.
                if (own.digests()[bucket] != 0) {
                    occupied++;
                    if (own.digests()[bucket] != others[bucket]) {
                        differing++;
                        found.add(start, end);
                    }
                }
            });
            return Future.succeededFuture();
        }
    }

    private Future<BucketDigests> finish(String node, BucketDigests begun) {
        return Future.future(finished -> poll(node, begun, 0, finished));
    }

    private void poll(String node, BucketDigests last, int failures, Promise<BucketDigests> finished) {
        if (last.digests() != null) {
            finished.complete(last);
            return;
        }
        scheduler.after(failures == 0 ? DifferingSections.COUNTING_MILLIS : RETRY_MILLIS, () -> {
            if (stopped) {
                return;
            }
            nodes.ask(node, new BucketDigests.Request(null, last.scan()))
                    .onComplete(next -> poll(node, next, 0, finished), failure -> {
                        if (failures + 1 < ATTEMPTS && ReplicaFailures.mayPass(failure)) {
                            poll(node, last, failures + 1, finished);
                        } else {
                            finished.fail(failure);
                        }
                    });
        });
    }
}
