package io.kvorum.cluster;

import java.util.List;

/**
 * How a node is, in its own words. What it does not know, or its version does not say, is null.
 *
 * @param state {@code up}, {@code receiving} while it has yet to receive key ranges, or {@code starting} while it does not know
 *     yet whether it holds all that it should; later versions may know others
 * @param version of its software
 * @param level whose forms it writes
 * @param epoch of the member list that it goes by
 * @param keys that hold a value
 * @param diskUsedBytes room that its files take
 * @param diskFreeBytes room left on the disk of its data directory
 * @param memoryUsedBytes what its records count against the limit
 * @param memoryLimitBytes at which it refuses writes
 * @param voting how it stands with conditional writes
 * @param accounts the same on nodes that have the same accounts; null on one that has none
 * @param clock how its clock compares with those of the others
 * @param copied how much of its keys of the move under way it has copied, 0 to 1; null when it has none to copy
 * @param unreachable the members and joining nodes to which its last call failed
 * @param requests of clients, which it has answered
 * @param storage where it keeps its records
 * @param sickness null while it is healthy
 * @param quotas those in force
 * @param staleFiles how many of the files that it follows, or groups of them, failed to reload
 * @param oldFiles whether it is checking old files, and what it has set aside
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
        OldFilesStatus oldFiles) {
    /** It has all that it should have. */
    public static final String UP = "up";
    /** It has yet to receive key ranges. */
    public static final String RECEIVING = "receiving";
    /** It does not take part yet, or does not know yet whether it holds all that it should. */
    public static final String STARTING = "starting";

    /** Of a node that tells no accounts, clock, move, peers, requests, storage, sickness, quotas, or stale or old files. */
    public NodeStatus(
            String state,
            String version,
            Long level,
            long epoch,
            Long keys,
            Long diskUsedBytes,
            Long diskFreeBytes,
            Long memoryUsedBytes,
            Long memoryLimitBytes,
            VotingStatus voting) {
        this(
                state,
                version,
                level,
                epoch,
                keys,
                diskUsedBytes,
                diskFreeBytes,
                memoryUsedBytes,
                memoryLimitBytes,
                voting,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    /** Whether its disk, and not its memory, limits its records. */
    public boolean hasRecordsOnDisk() {
        return storage != null && "disk".equals(storage.engine());
    }
}
