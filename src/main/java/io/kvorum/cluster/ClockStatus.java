package io.kvorum.cluster;

/**
 * How a node's clock compares with those of the other members, in the node's own words.
 *
 * @param state a {@link ClockState} in lower case; later versions may know others
 * @param offsetMillis how far the clock is ahead, negative when it is behind; see {@link ClockComparison.Result}
 * @param detail what is wrong and what to do; null while nothing is
 */
public record ClockStatus(String state, Long offsetMillis, String detail) {}
