package io.kvorum.replication.quarantine;

import io.kvorum.replication.quarantine.PurgeStatus.State;
import java.util.Collection;
import java.util.Map;

/**
 * The rules for how much each replica's response proves to a node on old files.
 *
 * @param self the node on old files
 * @param members the ids of all members
 * @param statuses the statuses of the other members that have reported one
 */
record Witnesses(String self, Collection<String> members, Map<String, PurgeStatus> statuses) {
    /** What it means if a replica lacks a value. */
    enum Role {
        /** If the replica had ever accepted the value, it would still have it, unless the value was deleted. */
        WITNESS,
        /** The replica may have lost the value, and cannot get it back before the check has ended. */
        ABSTAINS,
        /** No member has lost data, but the value may have gone with a former member that never handed it over. */
        CANNOT_TELL,
        /** The replica will know more later. */
        AWAITED
    }

    /** The role of a replica before it is asked about any key. */
    Role of(String node) {
        PurgeStatus status = statuses.get(node);
        if (status == null || status.state() == State.UNVERIFIED || status.state() == State.EXCLUDED) {
            return Role.AWAITED;
        }
        return status.state() == State.QUARANTINED ? Role.ABSTAINS : Role.WITNESS;
    }

    /**
     * The role of a replica that refuses reads of the key because it is still receiving the key. Waiting for a replica
     * that itself waits for nodes on old files would be a deadlock. Such a replica has everything that all other nodes
     * hold, so it is a witness unless one of those nodes has lost data or misses a source.
     */
    Role whileReceiving(String node) {
        PurgeStatus status = statuses.get(node);
        if (status.state() == State.COMPLETE || !status.awaited().stream().allMatch(this::isQuarantined)) {
            return Role.AWAITED;
        }
        if (statuses.values().stream().anyMatch(PurgeStatus::hasLostData)) {
            return Role.ABSTAINS;
        }
        if (!members.stream().allMatch(id -> id.equals(self) || of(id) == Role.WITNESS)) {
            return Role.AWAITED;
        }
        boolean isSourceMissing = statuses.values().stream().anyMatch(other -> other.state() == State.SOURCE_MISSING);
        return isSourceMissing ? Role.CANNOT_TELL : Role.WITNESS;
    }

    private boolean isQuarantined(String node) {
        return node.equals(self) || of(node) == Role.ABSTAINS;
    }
}
