package io.kvorum.replication;

import io.kvorum.cluster.Topology;
import io.kvorum.ring.Ring;

/**
 * The entry point of a subpackage. A subsystem wires up its own parts, and passes these life cycle calls on to them.
 * Its background work stops when the scope of its {@link BackgroundContext} closes.
 */
public interface Subsystem {
    /** Resumes work that the last shutdown interrupted. Called once, before this node responds to any request. */
    void start(Topology inForce, Ring ring);

    /** Called twice a second. Work that has timers of its own needs no tick. */
    default void tick() {}
}
