package io.kvorum.testing;

import io.kvorum.cluster.Sickness;
import io.kvorum.cluster.status.HealingStatus;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.OldFilesStatus;
import io.kvorum.cluster.status.SettingsStatus;
import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.quorum.QuorumSpec;
import java.util.List;
import java.util.Map;

/** Builds {@link NodeStatus} values for tests that need only a few of its many components. */
public final class NodeStatuses {
    private NodeStatuses() {}

    /** Returns the status of a node that is up, and reports only its unreachable peers and its tasks. */
    public static NodeStatus withTasks(List<String> unreachable, List<TaskStatus> tasks) {
        return NodeStatus.builder("up", 1).unreachable(unreachable).tasks(tasks).build();
    }

    /** Adds what a damaged peer checks before it heals itself. */
    public static NodeStatus withHealing(
            NodeStatus basic, Sickness sickness, OldFilesStatus oldFiles, QuorumSpec quorum, HealingStatus healing) {
        return NodeStatus.builder(basic.state(), basic.epoch())
                .keys(basic.keys())
                .voting(basic.voting())
                .sickness(sickness)
                .oldFiles(oldFiles)
                .settings(new SettingsStatus(Map.of(), quorum.w(), quorum.r()))
                .healing(healing)
                .build();
    }
}
