package io.kvorum.cluster.status;

/**
 * A node's report to operators of whether it is ready for conditional writes.
 *
 * @param list the name of the node's voter list; null if it has none
 * @param state one of the constants below; later versions may add others
 * @param detail what the node is waiting for, and what would help; null if it is ready
 */
public record VotingStatus(String list, String state, String detail) {
    /** The voters are the members, and the node votes on all its keys. */
    public static final String READY = "ready";

    /** The voter list is catching up with a change. */
    public static final String CHANGING = "changing";

    /** The node cannot make progress without another node or an operator. */
    public static final String WAITING = "waiting";
}
