package io.kvorum.node.coordinator;

import io.kvorum.cluster.Member;
import io.kvorum.peer.Peers;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.replication.digest.BucketDigests;
import io.kvorum.replication.digest.DigestSource;
import io.kvorum.ring.Buckets;
import io.vertx.core.Future;

/**
 * The digests of this node and of one source of a transfer. Unlike {@link ClusterDigests}, it also reaches a source
 * that has left, and gets the digests of ranges that either node is still receiving.
 *
 * @param own gives this node's digests of sections
 */
record TransferDigests(Member source, DigestSource own, OwnStorage storage, Peers peers)
        implements DigestSource, BucketDigests.Source {
    @Override
    public Future<long[]> digests(String node, Buckets buckets) {
        return node.equals(source.id())
                ? peers.ask(source, PeerCalls.SHARED_DIGESTS, buckets)
                : own.digests(node, buckets);
    }

    @Override
    public Future<BucketDigests> ask(String node, BucketDigests.Request request) {
        return node.equals(source.id())
                ? peers.ask(source, PeerCalls.TRANSFER_DIGESTS, request)
                : storage.scanBuckets(request);
    }
}
