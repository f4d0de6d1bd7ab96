package io.kvorum.cluster.status;

import java.util.List;

/**
 * Statistics of the client requests that a node has served over HTTP since it started.
 *
 * @param read GET and HEAD of one key
 * @param write PUT, DELETE and PATCH of one key
 * @param batch batches, each counted once regardless of its size
 * @param batchRead the reads inside batches; null if not reported
 * @param batchWrite the writes inside batches; null if not reported
 */
public record ServedRequests(Counts read, Counts write, Counts batch, Counts batchRead, Counts batchWrite) {
    /**
     * The counts and the latency histogram of one kind of request.
     *
     * @param failed the requests with a status of 500 or above
     * @param buckets cumulative and ascending; a request that took longer than the last bound is in no bucket
     */
    public record Counts(long count, long failed, List<Bucket> buckets) {
        public Counts {
            buckets = List.copyOf(buckets);
        }
    }

    /** A histogram bucket: how many requests took at most this many seconds. */
    public record Bucket(double seconds, long count) {}
}
