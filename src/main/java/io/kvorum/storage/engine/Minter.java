package io.kvorum.storage.engine;

import io.kvorum.port.Entropy;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.storage.recovery.Recovery;
import io.kvorum.version.Dot;
import io.kvorum.version.VectorClock;

/**
 * Hands out dots. The counter is shared by all keys and only rises, so a dot is never used twice; whenever this node may
 * have forgotten a dot that somebody else holds, it becomes another actor instead.
 */
final class Minter {
    private final String nodeId;
    private final Entropy entropy;
    private final StorageListener listener;
    private String actor;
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

    void renew() {
        actor = Identity.freshActor(nodeId, entropy);
        counter = 0;
    }

    /**
     * Becomes another actor when somebody has seen dots of this one that it does not remember: counting on would give the
     * same dot to two writes.
     */
    void renewIfForgotten(VectorClock seen) {
        if (seen.get(actor) > counter) {
            renew();
            listener.notice("The data directory may have been restored from an older copy: it is missing one of this"
                    + " node's earlier writes, which other nodes have seen. No action is needed");
        }
    }

    String actor() {
        return actor;
    }

    /** The highest counter handed out. */
    long counter() {
        return counter;
    }
}
