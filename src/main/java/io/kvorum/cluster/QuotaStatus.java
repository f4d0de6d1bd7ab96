package io.kvorum.cluster;

/**
 * The usage of one quota on one node.
 *
 * @param percent the configured share of the node's capacity; null for a quota in bytes
 * @param full whether nothing more fits, or a write that was refused in the last few minutes still would not fit
 */
public record QuotaStatus(String prefix, Long percent, long usedBytes, long limitBytes, boolean full) {}
