package io.kvorum.cluster.status;

/**
 * The usage of one quota on one node.
 *
 * @param percent the configured share of the node's capacity; null for a quota in bytes
 * @param full whether nothing more fits, or a write that was refused in the last few minutes still would not fit
 */
public record QuotaStatus(String prefix, Number percent, long usedBytes, long limitBytes, boolean full) {
    /** Keeps a whole percentage as a {@code Long}, so that it is written without a fraction, and any other as a {@code Double}. */
    public QuotaStatus {
        if (percent != null) {
            percent = percent.doubleValue() % 1 == 0 ? (Number) percent.longValue() : (Number) percent.doubleValue();
        }
    }
}
