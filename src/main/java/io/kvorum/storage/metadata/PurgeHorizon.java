package io.kvorum.storage.metadata;

import io.kvorum.version.Sibling;

/**
 * The time up to which a node may lack values because their tombstones were purged. A node that receives key ranges
 * inherits the horizons of its sources, so the horizon outlives individual machines. Times are in milliseconds since
 * 1970.
 *
 * @param sinceMillis when the oldest of the contributing data directories was created, or 0 if that is not known
 * @param tombstonesMillis an upper bound for the tombstones that the contributing nodes agreed to purge; 0 before the
 *     first purge
 * @param reservedMillis the highest {@link PromiseFloor} of the contributing nodes, which is the corresponding bound
 *     for reserved keys
 */
public record PurgeHorizon(long sinceMillis, long tombstonesMillis, long reservedMillis) {
    public static final PurgeHorizon NONE = new PurgeHorizon(0, 0, 0);

    /** Returns the horizon of a node that has received the records behind both horizons. */
    public PurgeHorizon join(PurgeHorizon other) {
        return new PurgeHorizon(
                Math.min(sinceMillis, other.sinceMillis),
                Math.max(tombstonesMillis, other.tombstonesMillis),
                Math.max(reservedMillis, other.reservedMillis));
    }

    /**
     * Whether a purge can explain why this node lacks a value found in another node's files. A purge is no explanation
     * if the cluster was founded anew after those files were copied, because that cluster never had the value.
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
