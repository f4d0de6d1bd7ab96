package io.kvorum.replication.repair;

import io.kvorum.storage.metadata.PurgeHorizon;

/**
 * What a member tells a node in {@link Quarantine}.
 *
 * @param receiving whether it refuses some reads until it has received or checked records. It may be waiting for the node that asks
 */
public record PurgeStatus(PurgeHorizon horizon, boolean receiving) {
    /** Stands for a member whose version cannot tell. */
    static final PurgeStatus UNKNOWN = new PurgeStatus(PurgeHorizon.NONE, true);
}
