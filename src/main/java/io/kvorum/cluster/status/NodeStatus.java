package io.kvorum.cluster.status;

import io.kvorum.cluster.ClockStatus;
import io.kvorum.cluster.Sickness;
import java.util.List;

/**
 * A node's report of its own status. A component is null if the node does not know it, or if its version does not
 * report it.
 *
 * @param state {@link #UP}, {@link #RECEIVING} or {@link #STARTING}; later versions may add others
 * @param version the version of the node's software
 * @param level the level whose formats the node writes
 * @param epoch the epoch of the node's member list
 * @param keys the number of keys that hold a value
 * @param diskUsedBytes the size of the node's files
 * @param diskFreeBytes the free space on the disk of the data directory
 * @param memoryUsedBytes how much the node's records count against the memory limit
 * @param memoryLimitBytes the usage at which the node refuses writes
 * @param voting whether the node is ready for conditional writes
 * @param accounts a text that is equal on nodes with the same accounts; null on a node without accounts
 * @param clock how the node's clock compares with those of the other members
 * @param copied the fraction of its keys that the node has copied in the current move, 0 to 1; null if it has none to
 *     copy
 * @param unreachable the members and joining nodes to which the node's last call failed
 * @param requests the client requests that the node has served
 * @param storage where the node keeps its records
 * @param sickness null while the node is healthy
 * @param quotas the quotas in force
 * @param staleFiles how many of the watched files, or groups of files, failed to reload
 * @param oldFiles whether the node is checking old files, and what it has set aside
 * @param heldBackBytes the size of the tombstones that the node cannot purge because members are down
 * @param tasks the long tasks that the node runs, and those that commands report to it
 * @param settings the settings that must fit those of the other nodes
 * @param healing whether the node's files are damaged, and when it last healed itself
 */
public record NodeStatus(
        String state,
        String version,
        Long level,
        long epoch,
        Long keys,
        Long diskUsedBytes,
        Long diskFreeBytes,
        Long memoryUsedBytes,
        Long memoryLimitBytes,
        VotingStatus voting,
        String accounts,
        ClockStatus clock,
        Double copied,
        List<String> unreachable,
        ServedRequests requests,
        StorageStatus storage,
        Sickness sickness,
        List<QuotaStatus> quotas,
        Long staleFiles,
        OldFilesStatus oldFiles,
        Long heldBackBytes,
        List<TaskStatus> tasks,
        SettingsStatus settings,
        HealingStatus healing) {
    /** The node holds all its key ranges. */
    public static final String UP = "up";
    /** The node has yet to receive some key ranges. */
    public static final String RECEIVING = "receiving";
    /** The node is not taking part yet, or does not yet know whether it holds all its key ranges. */
    public static final String STARTING = "starting";

    /** Whether the node's records are limited by its disk rather than by its memory. */
    public boolean hasRecordsOnDisk() {
        return storage != null && "disk".equals(storage.engine());
    }
}
