package io.kvorum.http.internal;

import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.Topology;
import io.kvorum.http.exchange.Exchange;

/**
 * A member list with the header values that announce it, which are computed once for all responses.
 *
 * @param topology null while the node starts, and {@link Topology#NONE} while it looks for its cluster
 * @param epoch the topology's epoch as text
 * @param clusterId null if the topology has none
 */
record TopologyHeaders(Topology topology, String epoch, String clusterId) {
    /** The node has not read its member list yet, and announces nothing. It never returns to this state. */
    static final TopologyHeaders STARTING = new TopologyHeaders(null, "", null);

    /** The headers for the current topology, which are these if it has not changed. */
    @SuppressWarnings("ReferenceEquality") // a changed topology is a new object, and comparing contents would be costly
    TopologyHeaders after(Topology current) {
        return current == topology
                ? this
                : new TopologyHeaders(
                        current,
                        Long.toString(current.epoch()),
                        ClusterId.of(current).orElse(null));
    }

    boolean hasCluster() {
        return topology != null && !topology.equals(Topology.NONE);
    }

    /** Whether a caller's headers announce the same member list. */
    boolean matches(String theirEpoch, String theirDigest) {
        return theirDigest.equals(topology.digest()) && theirEpoch.equals(epoch);
    }

    void addTo(Exchange exchange) {
        if (topology != null) {
            exchange.putHeader(PeerHeaders.EPOCH, epoch);
            exchange.putHeader(PeerHeaders.TOPOLOGY, topology.digest());
        }
        if (clusterId != null) {
            exchange.putHeader(PeerHeaders.CLUSTER_ID, clusterId);
        }
    }
}
