package io.kvorum.node.coordinator;

import io.kvorum.peer.PeerReplicas;
import io.kvorum.peer.Peers;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.digest.BucketDigests;
import io.kvorum.replication.digest.DigestSource;
import io.kvorum.replication.members.Members;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.Sections;
import io.kvorum.version.Level;
import io.vertx.core.Future;

/** The digests of all members for anti-entropy, from local storage or from a peer. */
record ClusterDigests(
        ReplicationSettings settings, Members members, OwnStorage storage, Peers peers, PeerReplicas replicas)
        implements DigestSource, BucketDigests.Source {
    @Override
    public Future<long[]> digests(String node, Buckets buckets) {
        if (node.equals(settings.self())) {
            return storage.digests(
                    buckets, Sections.borders(members.membership().ring(), node));
        }
        return members.levels().isReached(Level.INDEPENDENT_RANGES)
                ? replicas.sharedDigests(node, buckets, settings.peerTimeoutMillis())
                : replicas.digests(node, settings.peerTimeoutMillis())
                        .map(sections -> sections == null ? null : ofWholeSections(buckets, sections));
    }

    /** Gives each bucket the digest of its whole section, which is all that nodes before level 7 can tell. */
    private static long[] ofWholeSections(Buckets buckets, long[] sections) {
        long[] digests = new long[buckets.count()];
        buckets.forEach((bucket, start, end) -> digests[bucket] = sections[Sections.at(start)]);
        return digests;
    }

    @Override
    public Future<BucketDigests> ask(String node, BucketDigests.Request request) {
        if (node.equals(settings.self())) {
            return storage.bucketDigests(request);
        }
        // A scan that this node cannot match would occupy the peer until it expires.
        return members.membership()
                .topology()
                .find(node)
                .map(member -> storage.requireHeld(request)
                        .compose(held -> peers.ask(member, PeerCalls.BUCKET_DIGESTS, request)))
                .orElseGet(() -> Future.failedFuture("Node " + node + " is no longer a member"));
    }
}
