package io.kvorum.storage.quota;

/**
 * A limit on the space that the keys with one prefix may use on a node.
 *
 * @param limit in bytes, or in whole percent of the node's capacity
 * @param percent the percentage with its fraction, such as 12.5; 0 for a limit in bytes
 */
public record Quota(String prefix, long limit, boolean isPercent, double percent) {
    /** A quota in bytes, or in whole percent. */
    public Quota(String prefix, long limit, boolean isPercent) {
        this(prefix, limit, isPercent, isPercent ? (double) limit : 0);
    }

    /** A quota in percent of the node's capacity. */
    public static Quota ofPercent(String prefix, double percent) {
        return new Quota(prefix, (long) percent, true, percent);
    }

    long limitBytes(long capacityBytes) {
        return isPercent ? (long) (capacityBytes / 100.0 * percent) : limit;
    }
}
