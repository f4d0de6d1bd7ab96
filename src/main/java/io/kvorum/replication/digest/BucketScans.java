package io.kvorum.replication.digest;

import io.kvorum.failure.FailureCode;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Scope;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/** Drives scans for {@link BucketDigests} to their end. A node does only a bounded part of a scan for each request. */
public final class BucketScans {
    private static final int ATTEMPTS = 5;
    private static final long RETRY_MILLIS = 1_000;

    private final Differences.Ports ports;
    private final Scope scope;

    public BucketScans(Scope scope, Differences.Ports ports) {
        this.scope = scope;
        this.ports = ports;
    }

    /** Counts this node's records in the ranges, without reading their values. */
    public Future<Long> countOwn(KeyRanges ranges) {
        return own(new Buckets(ranges, KeyHash.POSITIONS)).map(BucketDigests::records);
    }

    Future<BucketDigests> own(Buckets buckets) {
        return begin(ports.self(), buckets).compose(begun -> finish(ports.self(), begun));
    }

    Future<BucketDigests> begin(String node, Buckets buckets) {
        return begin(node, buckets, 1);
    }

    /** A node runs only a few scans at once, and giving up here would waste the search so far. */
    private Future<BucketDigests> begin(String node, Buckets buckets, int attempt) {
        return ask(node, new BucketDigests.Request(buckets, 0)).recover(failure -> {
            if (attempt == ATTEMPTS || !ReplicaFailures.is(failure, FailureCode.OVERLOADED)) {
                return Future.failedFuture(failure);
            }
            return scope.delay(RETRY_MILLIS).compose(later -> begin(node, buckets, attempt + 1));
        });
    }

    private Future<BucketDigests> ask(String node, BucketDigests.Request request) {
        return scope.guard(ports.buckets().ask(node, request));
    }

    Future<BucketDigests> finish(String node, BucketDigests begun) {
        return Future.future(finished -> poll(node, begun, 0, finished));
    }

    private void poll(String node, BucketDigests last, int failures, Promise<BucketDigests> finished) {
        if (last.digests() != null) {
            finished.complete(last);
            return;
        }
        scope.after(failures == 0 ? DifferingSections.COUNTING_MILLIS : RETRY_MILLIS, () -> {
            ask(node, new BucketDigests.Request(null, last.scan()))
                    .onComplete(next -> poll(node, next, 0, finished), failure -> {
                        if (failures + 1 < ATTEMPTS && ReplicaFailures.isTransient(failure)) {
                            poll(node, last, failures + 1, finished);
                        } else {
                            finished.fail(failure);
                        }
                    });
        });
    }
}
