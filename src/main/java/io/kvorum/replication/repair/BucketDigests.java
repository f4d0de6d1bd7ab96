package io.kvorum.replication.repair;

import io.kvorum.ring.Buckets;
import io.kvorum.ring.Sections;
import io.vertx.core.Future;

/**
 * What a node tells of a scan that computes the digests of some {@link Buckets}.
 *
 * @param scan its number at that node
 * @param records in all the buckets together
 * @param digests for each bucket the XOR of its records' hashes; null while the scan has to be continued
 */
@SuppressWarnings("ArrayRecordComponent") // handed over, and never compared
public record BucketDigests(long scan, long records, long[] digests) {
    /** Begins a scan of these buckets or, when they are null, continues the scan of that number. */
    public record Request(Buckets buckets, long scan) {
        /** Nodes refuse a request that is longer than so many ranges can be. */
        public static final int MAX_RANGES = Sections.COUNT;
    }

    /** Leads to every member, this node included. */
    @FunctionalInterface
    public interface Source {
        /** Fails with NO_SUCH_ROUTE at a node before 0.4.0. */
        Future<BucketDigests> ask(String node, Request request);
    }
}
