package io.kvorum.testing;

import io.kvorum.cluster.Sickness;
import io.kvorum.cluster.status.HealingStatus;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.OldFilesStatus;
import io.kvorum.cluster.status.SettingsStatus;
import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.quorum.QuorumSpec;
import java.util.List;
import java.util.Map;

/** Builds {@link NodeStatus} values for tests that need only a few of its many components. */
public final class NodeStatuses {
    private NodeStatuses() {}

    /** Returns the status of a node that is up, and reports only its unreachable peers and its tasks. */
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
                null,
                null);
    }

    /** Adds what a damaged peer checks before it heals itself. */
    public static NodeStatus withHealing(
            NodeStatus basic, Sickness sickness, OldFilesStatus oldFiles, QuorumSpec quorum, HealingStatus healing) {
        return new NodeStatus(
                basic.state(),
                null,
                null,
                basic.epoch(),
                basic.keys(),
                null,
                null,
                null,
                null,
                basic.voting(),
                null,
                null,
                null,
                null,
                null,
                null,
                sickness,
                null,
                null,
                oldFiles,
                null,
                null,
                new SettingsStatus(Map.of(), quorum.w(), quorum.r()),
                healing);
    }

    /** Returns a status with only the basic figures and the voting status. All other components are null. */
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
                null,
                null);
    }
}
