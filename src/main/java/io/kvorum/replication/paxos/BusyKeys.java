package io.kvorum.replication.paxos;

import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.PaxosMessage.Prepare;
import io.kvorum.paxos.PaxosMessage.Proposal;
import io.kvorum.replication.ReplicationPorts;

/**
 * Remembers for which keys other nodes have run rounds lately, as this node's acceptor has seen them. A round from here
 * would probably compete with theirs. The table has a fixed size, so a key can be forgotten early, which costs at most
 * a retry. Used on the coordinator's loop.
 */
final class BusyKeys {
    /** A key that had a round this recently will probably have another one now. */
    static final long BUSY_MILLIS = 100;

    /** How long a prepare counts without its accept, which a slow disk or a distant proposer can delay. */
    private static final long MAX_ROUND_MILLIS = 1_000;

    private static final int SLOTS = 4_096;

    private final ReplicationPorts ports;
    private final int[] hashes = new int[SLOTS];
    private final long[] busyUntilNanos = new long[SLOTS];

    BusyKeys(ReplicationPorts ports) {
        this.ports = ports;
    }

    /** Notes a message from another node. */
    void heard(PaxosMessage message) {
        if (message instanceof Prepare || message instanceof Proposal) {
            int hash = message.key().hashCode();
            int slot = Math.floorMod(hash, SLOTS);
            hashes[slot] = hash;
            busyUntilNanos[slot] = ports.nanosIn(message instanceof Prepare ? MAX_ROUND_MILLIS : BUSY_MILLIS);
        }
    }

    boolean contains(String key) {
        int slot = Math.floorMod(key.hashCode(), SLOTS);
        return hashes[slot] == key.hashCode() && !ports.isOver(busyUntilNanos[slot]);
    }
}
