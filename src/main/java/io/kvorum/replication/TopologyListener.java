package io.kvorum.replication;

import io.kvorum.cluster.Topology;
import io.kvorum.ring.Ring;

/** Hears of changes of the topology. */
public interface TopologyListener {
    /** Called when {@code after} is in force. */
    void changed(Topology after, Ring before, Ring now);
}
