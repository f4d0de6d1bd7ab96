package io.kvorum.replication;

import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Versioned;
import java.util.function.LongSupplier;

/**
 * The part of the configuration that a coordinator needs.
 *
 * @param self this node's id
 * @param peerTimeoutMillis the maximum duration of one call to one peer
 * @param maxHints the maximum number of hints kept in memory for each peer
 * @param readBytes supplies the bytes of memory that all large reads together may currently use; callable from any
 *     thread
 * @param retention how long tombstones are kept
 * @param busy the thresholds for deferring calls
 */
public record ReplicationSettings(
        String self,
        ConflictPolicy policy,
        RepairMode repair,
        long peerTimeoutMillis,
        int maxHints,
        LongSupplier readBytes,
        Retention retention,
        BusyThresholds busy) {
    /** Creates settings with the default thresholds. */
    public ReplicationSettings(
            String self,
            ConflictPolicy policy,
            RepairMode repair,
            long peerTimeoutMillis,
            int maxHints,
            LongSupplier readBytes,
            Retention retention) {
        this(self, policy, repair, peerTimeoutMillis, maxHints, readBytes, retention, BusyThresholds.DEFAULT);
    }

    /** The current {@link BusyThresholds#backlogBytes}. */
    public long backlogBytes() {
        return busy.backlogBytes(readBytes.getAsLong());
    }

    /** Whether only Paxos can determine the value of a key in this state. Siblings mode ignores promises. */
    boolean needsPaxos(Versioned state) {
        return state.isReserved() && policy == ConflictPolicy.LWW;
    }
}
