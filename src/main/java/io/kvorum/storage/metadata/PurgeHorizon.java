package io.kvorum.storage.metadata;

import io.kvorum.version.Sibling;

/**
 * Which values a node may lack because their deletes were purged. Times are in milliseconds since 1970.
 *
 * @param sinceMillis when its data directory was new; 0 if that is not known
 * @param tombstonesMillis no tombstone whose purge it agreed to is later; 0 before the first
 * @param reservedMillis its {@link PromiseFloor}, which says the same of reserved keys
 */
public record PurgeHorizon(long sinceMillis, long tombstonesMillis, long reservedMillis) {
    public static final PurgeHorizon NONE = new PurgeHorizon(0, 0, 0);

    /**
     * Whether a purge can explain that this node lacks a value from another node's files. A directory that is younger than those files
     * may never have had it, as in a new cluster into which copies are being restored.
     */
    public boolean covers(Sibling value, PurgeHorizon ofHolder) {
        long written = value.timestamp().millis();
        return written <= (value.isOfRound() ? latestMillis() : tombstonesMillis)
                && sinceMillis <= Math.max(written, ofHolder.latestMillis());
    }

    private long latestMillis() {
        return Math.max(tombstonesMillis, reservedMillis);
    }
}
