package io.kvorum.testing;

import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.cluster.status.VotingStatus;
import java.util.List;

/** Makes the statuses of nodes for tests. */
public final class NodeStatuses {
    private NodeStatuses() {}

    /** The status of a node that is up, and reports only whom it cannot reach and its tasks. */
    public static NodeStatus withTasks(List<String> unreachable, List<TaskStatus> tasks) {
        return new NodeStatus(
                "up",
                null,
                null,
                1,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                unreachable,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                tasks,
                null);
    }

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
                null,
                null,
                null);
    }
}
