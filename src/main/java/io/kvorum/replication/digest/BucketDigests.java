package io.kvorum.replication.digest;

import io.kvorum.ring.Buckets;
import io.kvorum.ring.Sections;
import io.vertx.core.Future;

/**
 * A node's response about a scan that computes the digests of some {@link Buckets}.
 *
 * @param scan the number by which that node identifies the scan
 * @param records the number of records in all the buckets together
 * @param digests for each bucket, the XOR of its records' hashes; null while the scan has to be continued
 */
@SuppressWarnings("ArrayRecordComponent") // handed over, and never compared
public record BucketDigests(long scan, long records, long[] digests) {
    /** A request to begin a scan of these buckets or, if they are null, to continue the scan with this number. */
    public record Request(Buckets buckets, long scan) {
        /** Nodes refuse a request that is longer than this many ranges can make it. */
        public static final int MAX_RANGES = Sections.COUNT;
    }

    /** Sends a request to any member, including this node. */
    @FunctionalInterface
    public interface Source {
        /** Yields the node's response. */
        Future<BucketDigests> ask(String node, Request request);
    }
}
