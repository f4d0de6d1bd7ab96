package io.kvorum.cluster;

/**
 * A node's report of whether it is ready for a move to begin or to switch.
 *
 * @param version the version of the node's elected layout
 * @param settledAt the {@link Topology#lastChange last change} of the node's member list; 0 while the node is receiving
 *     key ranges or, as a joining node, still holds records
 * @param copy the node's progress in copying its keys for the current move
 */
public record Readiness(long version, long settledAt, Copy copy) {
    /** The readiness of a node that does not support moves. */
    public static final Readiness NONE = new Readiness(0, 0, Copy.OPEN);

    /** The state of a node's copy. */
    public enum Copy {
        /** There is no move, or the copy is not finished. */
        OPEN,
        DONE,
        /** The node has refused records for lack of memory or disk space. */
        NO_ROOM,
        /** The node cannot tell what it holds, and copies nothing in this move. */
        LOST
    }
}
