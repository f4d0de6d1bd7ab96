package io.kvorum.replication;

import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Versioned;
import java.util.function.LongSupplier;

/**
 * What a coordinator needs to know of the configuration.
 *
 * @param self this node's id
 * @param peerTimeoutMillis the longest that one call to one peer may take
 * @param maxHints records kept in memory for each peer that missed them
 * @param readBytes bytes of memory that reads of large records may take together at present; callable from any thread
 * @param retention how long tombstones are kept
 * @param busy when calls are deferred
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
    /** With the default thresholds. */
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

    /** Whether only a round can tell what stands of a key in this state. Where siblings are kept, promises mean nothing. */
    boolean needsPaxos(Versioned state) {
        return state.isReserved() && policy == ConflictPolicy.LWW;
    }
}
