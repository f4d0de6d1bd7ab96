package io.kvorum.cluster;

import java.util.List;

/**
 * The requests of clients that a node has answered over HTTP since its start.
 *
 * @param read GET and HEAD of one key
 * @param write PUT, DELETE and PATCH of one key
 * @param batch each counts once, whatever it holds
 * @param batchRead the items of batches that read; null from a node before 0.6.0
 * @param batchWrite those that write; null likewise
 */
public record ServedRequests(Counts read, Counts write, Counts batch, Counts batchRead, Counts batchWrite) {
    /**
     * The requests of one kind.
     *
     * @param failed those of them with a status of 500 or above
     * @param buckets cumulative and ascending; a request that took longer than the last bound is in none
     */
    public record Counts(long count, long failed, List<Bucket> buckets) {
        public Counts {
            buckets = List.copyOf(buckets);
        }
    }

    /** How many requests took at most so many seconds. */
    public record Bucket(double seconds, long count) {}
}
