package io.kvorum.testing;

import io.kvorum.cluster.NodeStatus;
import io.kvorum.cluster.VotingStatus;

/** Makes the statuses of nodes for tests. */
public final class NodeStatuses {
    private NodeStatuses() {}

    /** A status with only the basic figures and the voting status. All other components are null. */
    public static NodeStatus basic(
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
        return new NodeStatus(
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
                null,
                null);
    }
}
