package io.kvorum.cluster;

/**
 * A node's report of how its clock compares with those of the other members.
 *
 * @param state a {@link ClockState} in lower case; later versions may add others
 * @param offsetMillis how far the clock is ahead, or negative if it is behind; see {@link ClockComparison.Result}
 * @param detail what is wrong and what to do about it; null if nothing is wrong
 */
public record ClockStatus(String state, Long offsetMillis, String detail) {}
