package io.kvorum.replication;

import io.kvorum.cluster.Topology;
import io.kvorum.ring.Ring;

/** The entry class of a folder of this package. It wires its own parts, and passes these calls on to them. */
public interface Subsystem {
    /** Takes up what a stop interrupted; called once, before this node answers anybody. */
    void start(Topology inForce, Ring ring);

    /** Called twice a second. Work that has timers of its own needs no tick. */
    default void tick() {}

    /** Begins nothing new. */
    default void stop() {}
}
