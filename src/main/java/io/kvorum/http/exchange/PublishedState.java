package io.kvorum.http.exchange;

import io.kvorum.cluster.Claim;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.Layout;
import io.kvorum.replication.transfer.ReadGate;

/** What the coordinator has published about this node and its cluster, as the routes read it. Callable from any thread. */
public interface PublishedState {
    /** Returns the gate that tells for which keys this node may serve reads. */
    ReadGate readGate();

    /** Returns the current topology, or null until it is known. */
    Topology topology();

    /** Returns the current layout, or null until it is known. It is never older than a {@link #topology} read earlier. */
    Layout layout();

    /** Returns this node's incarnation and those that it knows of other nodes, or null until they are known. */
    Incarnations incarnations();

    /** Returns the protocol levels of this node and those that it knows of other nodes, or null until they are known. */
    Levels levels();

    /** Reports that a call of the given node is being served. */
    default void heardFrom(String node) {}

    /** Reports a call that took this node for a member, while it has no cluster. */
    default void claimedBy(Claim caller) {}

    /** Reports a request for keys, from a client or from its coordinator. Copies yield to such requests. */
    default void countRequest() {}

    /** Whether the node knows that it is excluded, and so refuses all clients' requests. */
    default boolean isExcluded() {
        return false;
    }

    /** Whether the node has found damage in its files, and has not salvaged them. */
    default boolean isDamaged() {
        return false;
    }
}
