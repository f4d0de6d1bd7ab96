package io.kvorum.storage.quota;

/**
 * The usage of one quota on one node, at one moment.
 *
 * @param isCounting whether the prefix is still being counted, so that {@code usedBytes} may be too low
 * @param isFull whether nothing more fits, or a write that was refused in the last few minutes would still not fit
 */
public record QuotaUsage(Quota quota, long usedBytes, long limitBytes, boolean isCounting, boolean isFull) {}
