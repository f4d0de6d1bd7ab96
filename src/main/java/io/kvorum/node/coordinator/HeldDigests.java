package io.kvorum.node.coordinator;

import io.kvorum.peer.Peers;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.replication.digest.BucketDigests;
import io.kvorum.replication.members.Membership;
import io.vertx.core.Future;

/**
 * The bucket digests for the cleanup and the check of old files, which concern records that this node holds but may not
 * serve. Unlike {@link ClusterDigests}, it scans those. Other members still refuse for keys that they do not serve.
 */
record HeldDigests(String self, Membership membership, OwnStorage storage, Peers peers)
        implements BucketDigests.Source {
    @Override
    public Future<BucketDigests> ask(String node, BucketDigests.Request request) {
        if (node.equals(self)) {
            return storage.scanBuckets(request);
        }
        return membership
                .topology()
                .find(node)
                .map(member -> peers.ask(member, PeerCalls.BUCKET_DIGESTS, request))
                .orElseGet(() -> Future.failedFuture("Node " + node + " is no longer a member"));
    }
}
