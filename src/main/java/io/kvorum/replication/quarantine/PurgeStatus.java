package io.kvorum.replication.quarantine;

import io.kvorum.storage.metadata.PurgeHorizon;
import java.util.Set;

/**
 * What a node tells others about its purges, and about how far its records can be trusted.
 *
 * @param awaited the sources without which the node cannot finish receiving its ranges
 */
public record PurgeStatus(PurgeHorizon horizon, State state, Set<String> awaited) {
    /** Stands for a member whose version has no horizon. It is a witness for the keys that it serves, and is not awaited for others. */
    static final PurgeStatus UNKNOWN = new PurgeStatus(PurgeHorizon.NONE, State.REBUILDING, Set.of());

    /** What it means that the node has no record of a key. */
    public enum State {
        /** The node holds all its ranges. */
        COMPLETE,
        /** The node has lost nothing, and is receiving ranges that a change of members gave it. */
        RECEIVING,
        /** The node has lost data, and is receiving its ranges again. */
        REBUILDING,
        /** The node has not heard every member since its start, and one of them may know that its files are old. */
        UNVERIFIED,
        /** The node is checking its old files. */
        QUARANTINED
    }

    public PurgeStatus {
        awaited = Set.copyOf(awaited);
    }

    boolean hasLostData() {
        return state == State.REBUILDING || state == State.QUARANTINED;
    }
}
