package io.kvorum.replication;

import io.kvorum.cluster.Topology;
import io.kvorum.ring.Ring;

/** A listener for changes of the topology, that is, the member list. */
public interface TopologyListener {
    /** Called once {@code after} has taken effect. */
    void changed(Topology after, Ring before, Ring now);
}
