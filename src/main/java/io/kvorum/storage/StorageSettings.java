package io.kvorum.storage;

import io.kvorum.storage.table.MemorySettings;
import io.kvorum.version.Build;
import io.kvorum.version.ConflictPolicy;
import java.util.Objects;

/**
 * The settings of a store.
 *
 * @param nodeId the node that owns the data; another node's directory is refused
 * @param clusterName the cluster that owns the data; another cluster's directory is refused
 * @param build the running build; a directory with formats that this build does not know is refused
 * @param conflicts gives the {@link #policy}
 * @param fsync when the log is forced to disk
 * @param fsyncIntervalMillis the timer of {@link FsyncPolicy#INTERVAL}, at least 1
 * @param segmentBytes the size at which the log starts a new segment
 * @param spaceBytes how much of a segment is preallocated with blank lines; 0 for none
 * @param batchRecords the maximum number of records in a group commit, at least 1
 * @param batchBytes the maximum size of a group commit; a larger record forms a batch of its own
 * @param maxSiblings a write that would leave more siblings is refused
 * @param maxSkewMillis a timestamp further ahead of the wall clock is refused
 * @param diskReserveBytes writes are refused while the disk has less free space than this
 * @param memory how much of the heap the store may use
 * @param salvage whether to continue past corruption, setting damaged files aside and keeping everything readable
 * @param logsKeys whether messages for the operator may name keys
 * @param engine where the records are kept; a directory of the other engine is converted at startup
 */
public record StorageSettings(
        String nodeId,
        String clusterName,
        Build build,
        ConflictSource conflicts,
        FsyncPolicy fsync,
        long fsyncIntervalMillis,
        long segmentBytes,
        int spaceBytes,
        int batchRecords,
        long batchBytes,
        int maxSiblings,
        long maxSkewMillis,
        long diskReserveBytes,
        MemorySettings memory,
        boolean salvage,
        boolean logsKeys,
        EngineType engine) {
    public StorageSettings {
        Objects.requireNonNull(nodeId, "nodeId");
        Objects.requireNonNull(clusterName, "clusterName");
        Objects.requireNonNull(build, "build");
        Objects.requireNonNull(conflicts, "conflicts");
        Objects.requireNonNull(fsync, "fsync");
        Objects.requireNonNull(memory, "memory");
        if (fsyncIntervalMillis < 1 || segmentBytes < 1 || batchRecords < 1 || batchBytes < 1 || maxSiblings < 1) {
            throw new IllegalArgumentException(
                    "fsyncIntervalMillis, segmentBytes, batchRecords, batchBytes and maxSiblings must each be at least 1");
        }
        if (spaceBytes < 0 || maxSkewMillis < 0 || diskReserveBytes < 0) {
            throw new IllegalArgumentException("spaceBytes, maxSkewMillis and diskReserveBytes must not be negative");
        }
    }

    /** How concurrent writes are reconciled. */
    public ConflictPolicy policy() {
        return conflicts.policy();
    }

    /** Returns a copy of these settings with another engine. */
    public StorageSettings with(EngineType other) {
        return new StorageSettings(
                nodeId,
                clusterName,
                build,
                conflicts,
                fsync,
                fsyncIntervalMillis,
                segmentBytes,
                spaceBytes,
                batchRecords,
                batchBytes,
                maxSiblings,
                maxSkewMillis,
                diskReserveBytes,
                memory,
                salvage,
                logsKeys,
                other);
    }
}
