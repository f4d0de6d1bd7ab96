package io.kvorum.cluster;

import io.kvorum.version.Level;

/**
 * What a node that starts found at an address where it looked for others.
 *
 * @param node id of the node that answered, null when none did
 * @param incarnation of that node's data, null when it did not tell
 * @param topology the one in force there, null but for {@link State#MEMBER}
 * @param speaks the highest level that a {@link State#NEW} node says it speaks; else the first level
 * @param n replicas of a key, where a {@link State#MEMBER} lets newcomers take its value; else 0
 * @param detail in words, for whoever wonders what this node waits for
 */
public record ProbeResult(
        String address,
        State state,
        String node,
        String incarnation,
        Topology topology,
        int speaks,
        int n,
        String detail) {
    /** Of a node that tells no N. */
    public ProbeResult(
            String address,
            State state,
            String node,
            String incarnation,
            Topology topology,
            int speaks,
            String detail) {
        this(address, state, node, incarnation, topology, speaks, 0, detail);
    }

    /** Of a node whose level does not matter. */
    public ProbeResult(String address, State state, String node, String incarnation, Topology topology, String detail) {
        this(address, state, node, incarnation, topology, Level.RELEASED.number(), detail);
    }

    /** Who is there. */
    public enum State {
        /** No node listens at the address. */
        NOBODY,
        /** Connecting timed out: the machine is off, cut off or overloaded. */
        UNREACHABLE,
        /** A process accepted the connection, but did not answer in time, refused this node, or was not understood. */
        UNKNOWN,
        /** A node of another cluster. */
        FOREIGN,
        /** A node that does not know yet what it belongs to, or is founding a smaller cluster that this one has to join. */
        STARTING,
        /** A node that belongs to no cluster yet. */
        NEW,
        /** A node with a member list. */
        MEMBER
    }

    public static ProbeResult nobody(String address, String detail) {
        return unanswered(address, State.NOBODY, detail);
    }

    /** No node has said who it is. */
    public static ProbeResult unanswered(String address, State state, String detail) {
        return new ProbeResult(address, state, null, null, null, detail);
    }
}
