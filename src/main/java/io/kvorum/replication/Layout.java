package io.kvorum.replication;

import io.kvorum.cluster.Topology;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;

/**
 * A topology and the ring that follows from it, as one value: whoever read one after the other could take the ring of one topology
 * for that of the next.
 */
public record Layout(Topology topology, Ring ring) {
    /** Makes the ring of a topology. */
    public static Layout of(Topology topology, Placement placement) {
        return new Layout(topology, placement.ring(topology.epoch(), topology.ringMembers()));
    }
}
