package io.kvorum.cluster;

/**
 * How a node stands with conditional writes, for operators.
 *
 * @param list the name of its voter list; null without one
 * @param state one of the constants; later versions may know others
 * @param detail what it waits for, and what helps; null when it is ready
 */
public record VotingStatus(String list, String state, String detail) {
    /** The voters are the members, and the node votes on all its keys. */
    public static final String READY = "ready";

    /** The voter list is following a change. */
    public static final String CHANGING = "changing";

    /** It does not get on without another node, or an operator. */
    public static final String WAITING = "waiting";
}
