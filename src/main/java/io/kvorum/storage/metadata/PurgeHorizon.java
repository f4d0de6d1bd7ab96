package io.kvorum.storage.metadata;

import io.kvorum.version.Sibling;

/**
 * Which values a node may lack because their deletes were purged. A node that receives key ranges inherits the horizons of its sources,
 * so the horizon outlives the machines. Times are in milliseconds since 1970.
 *
 * @param sinceMillis when the first of those data directories was new; 0 if that is not known
 * @param tombstonesMillis no tombstone whose purge they agreed to is later; 0 before the first
 * @param reservedMillis the highest of their {@link PromiseFloor}s, which says the same of reserved keys
 */
public record PurgeHorizon(long sinceMillis, long tombstonesMillis, long reservedMillis) {
    public static final PurgeHorizon NONE = new PurgeHorizon(0, 0, 0);

    /** The horizon of a node that has received the records of both. */
    public PurgeHorizon join(PurgeHorizon other) {
        return new PurgeHorizon(
                Math.min(sinceMillis, other.sinceMillis),
                Math.max(tombstonesMillis, other.tombstonesMillis),
                Math.max(reservedMillis, other.reservedMillis));
    }

    /**
     * Whether a purge can explain that this node lacks a value from another node's files. A cluster that was founded anew after those
     * files were copied has never had the value.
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
