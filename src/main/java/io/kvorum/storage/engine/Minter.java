package io.kvorum.storage.engine;

import io.kvorum.port.Clock;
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
 *
 * <p>A node that runs on a copy of its files cannot know that, unless a member has seen its later writes. So the counter
 * keeps up with the clock, and thereby skips the dots that the node issued after the copy was taken.
 */
final class Minter {
    /** More than a node can mint, so the counter never outruns a steady clock. */
    private static final long DOTS_PER_MILLI = 1_000;

    /** How far the counter may be ahead of the clock: one second, which is less than it takes to start on a copy. */
    private static final long MAX_AHEAD = 1_000 * DOTS_PER_MILLI;

    /** A clock beyond the year 2255 counts as this. Responses show counters as JSON numbers, which are exact below 2^53. */
    private static final long LAST_MILLIS = ((1L << 53) - 2 * MAX_AHEAD) / DOTS_PER_MILLI;

    private final String nodeId;
    private final Clock clock;
    private final Entropy entropy;
    private final StorageListener listener;

    /** The name under which this node's new writes appear in vector clocks. */
    private String actor;

    /** The counter of the actor's last dot, or 0 before its first. */
    private long counter;

    /** The actor's last counter before this start, or 0 if the actor is newer. */
    private long recoveredCounter;

    /** The actor's first counter since this start, or 0. This node has issued none between the recovered one and this. */
    private long firstCounter;

    Minter(String nodeId, Clock clock, Entropy entropy, StorageListener listener, Recovery.Recovered recovered) {
        this.nodeId = nodeId;
        this.clock = clock;
        this.entropy = entropy;
        this.listener = listener;
        this.actor = recovered.identity().actor();
        this.counter = recovered.counter();
        this.recoveredCounter = counter;
    }

    Dot mint() {
        long now = Math.min(Math.max(0, clock.wallMillis()), LAST_MILLIS) * DOTS_PER_MILLI;
        if (counter > now + MAX_AHEAD) {
            // The clock was set back. The counter would go up by ones until the clock catches up, and a copy would
            // repeat those.
            renewActor();
        }
        counter = Math.max(counter + 1, now);
        if (firstCounter == 0) {
            firstCounter = counter;
        }
        return new Dot(actor, counter);
    }

    void renewActor() {
        actor = Identity.freshActor(nodeId, entropy);
        counter = 0;
        recoveredCounter = 0;
        firstCounter = 0;
    }

    /**
     * Switches to a new actor if a vector clock contains dots of the current actor that this node does not remember.
     * Keeping the actor would give the same dot to two writes.
     */
    void renewIfForgotten(VectorClock seen) {
        long last = seen.get(actor);
        boolean wasSkipped = last > recoveredCounter && last < firstCounter;
        if (last > counter || wasSkipped) {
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
