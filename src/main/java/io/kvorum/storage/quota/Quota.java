package io.kvorum.storage.quota;

/**
 * A limit on the space that the keys with one prefix may use on a node.
 *
 * @param limit in bytes, or in percent of the node's capacity
 */
public record Quota(String prefix, long limit, boolean isPercent) {
    long limitBytes(long capacityBytes) {
        return isPercent ? (long) (capacityBytes / 100.0 * limit) : limit;
    }
}
