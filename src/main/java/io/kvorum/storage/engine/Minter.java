package io.kvorum.storage.engine;

import io.kvorum.port.Entropy;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.storage.recovery.Recovery;
import io.kvorum.version.Dot;
import io.kvorum.version.VectorClock;

/**
 * The source of this node's dots. One counter serves all keys and only increases, so no dot is used twice. Whenever
 * this node may have lost a dot that another node holds, it switches to a new actor instead.
 *
 * <p>That is the case after a new directory, an unclean shutdown, a salvage, a dropped batch or a gain of key ranges.
 * It is also the case until the members have confirmed the node's history.
 */
final class Minter {
    private final String nodeId;
    private final Entropy entropy;
    private final StorageListener listener;

    /** The name under which this node's new writes appear in vector clocks. */
    private String actor;

    /** The counter of the actor's last dot, or 0 before its first. */
    private long counter;

    Minter(String nodeId, Entropy entropy, StorageListener listener, Recovery.Recovered recovered) {
        this.nodeId = nodeId;
        this.entropy = entropy;
        this.listener = listener;
        this.actor = recovered.identity().actor();
        this.counter = recovered.counter();
    }

    Dot mint() {
        return new Dot(actor, ++counter);
    }

    void renewActor() {
        actor = Identity.freshActor(nodeId, entropy);
        counter = 0;
    }

    /**
     * Switches to a new actor if a vector clock contains dots of the current actor that this node does not remember.
     * Keeping the actor would give the same dot to two writes.
     */
    void renewIfForgotten(VectorClock seen) {
        if (seen.get(actor) > counter) {
            renewActor();
            listener.notice("The data directory may have been restored from an older copy: it is missing one of this"
                    + " node's earlier writes, which other nodes have seen. No action is needed");
        }
    }

    String actor() {
        return actor;
    }

    /** The highest counter that the current actor has used. */
    long counter() {
        return counter;
    }
}
