package io.kvorum.replication.digest;

import io.kvorum.ring.Buckets;
import io.vertx.core.Future;

/** The port to the digests that each member, including this node, keeps up to date. Reading them scans no records. */
@FunctionalInterface
public interface DigestSource {
    /**
     * Yields a digest for each bucket, or null while the node is still computing its digests; the caller should then ask
     * again. A digest covers its bucket, and may cover more of the same section. So two nodes with the same digest hold
     * the same records in the bucket.
     *
     * @param buckets made by {@link io.kvorum.ring.Sections#within}
     */
    Future<long[]> digests(String node, Buckets buckets);
}
