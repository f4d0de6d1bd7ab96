package io.kvorum.replication.quarantine;

import io.kvorum.replication.quarantine.PurgeStatus.State;
import java.util.Collection;
import java.util.Map;

/**
 * Decides what each replica's answer is worth to a node on old files.
 *
 * @param self the node on old files
 * @param members the ids of all members
 * @param statuses of the other members that have told theirs
 */
record Witnesses(String self, Collection<String> members, Map<String, PurgeStatus> statuses) {
    /** What it means that a replica lacks a value. */
    enum Role {
        /** The replica would have the value if it had ever taken it, unless it was deleted. */
        WITNESS,
        /** The replica may have lost the value, and cannot get it back before the check has ended. */
        ABSTAINS,
        /** The replica will know more later. */
        AWAITED
    }

    /** The role of a replica before it is asked about any key. */
    Role of(String node) {
        PurgeStatus status = statuses.get(node);
        if (status == null || status.state() == State.UNVERIFIED) {
            return Role.AWAITED;
        }
        return status.state() == State.QUARANTINED ? Role.ABSTAINS : Role.WITNESS;
    }

    /**
     * The role of a replica that refuses reads of the key because it is still receiving it. Waiting for a replica that waits for nodes
     * on old files would be a deadlock. Such a replica has what all other nodes hold, so it is a witness unless one of them lost data.
     */
    Role whileReceiving(String node) {
        PurgeStatus status = statuses.get(node);
        if (status.state() == State.COMPLETE || !status.awaited().stream().allMatch(this::isQuarantined)) {
            return Role.AWAITED;
        }
        if (statuses.values().stream().anyMatch(PurgeStatus::hasLostData)) {
            return Role.ABSTAINS;
        }
        return members.stream().allMatch(id -> id.equals(self) || of(id) == Role.WITNESS) ? Role.WITNESS : Role.AWAITED;
    }

    private boolean isQuarantined(String node) {
        return node.equals(self) || of(node) == Role.ABSTAINS;
    }
}
