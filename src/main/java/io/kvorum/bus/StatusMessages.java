package io.kvorum.bus;

import io.kvorum.bus.BusMessage.AboutNode;
import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.bus.CoordinatorMessages.MemberView;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.replication.status.ClusterTasks;
import io.kvorum.replication.status.FaultTolerance;
import io.kvorum.replication.status.MoveProgress;
import java.util.List;
import java.util.OptionalLong;

/** The status requests that the coordinator verticle handles, and their responses. */
public final class StatusMessages {
    private StatusMessages() {}

    /** Requests the status of this node. */
    public record GetStatus() implements AboutNode<NodeStatus> {}

    /** Requests the status of every member. The members are queried in parallel. */
    public record GetClusterStatus() implements AboutNode<ClusterStatus> {}

    /**
     * Reports the progress of a backup or restore. The response is the node's rate limit in bytes per second, if any.
     *
     * @param account who runs the command
     */
    public record ReportTask(String account, TaskStatus status, boolean hasEnded) implements AboutNode<OptionalLong> {}

    /**
     * The status of the cluster.
     *
     * @param view the cluster as the responding node sees it
     * @param joining the nodes that are not members yet
     * @param move null if no change of the layout is pending
     * @param warnings warnings about quotas, reloads, stalled tasks and zones
     */
    public record ClusterStatus(
            ClusterView view,
            List<MemberStatus> members,
            List<MemberStatus> joining,
            WithoutQuorum withoutQuorum,
            Tolerates tolerates,
            MoveProgress move,
            ClusterTasks tasks,
            List<String> warnings) {}

    /**
     * Which further failures the cluster can tolerate, for requests with the default quorums.
     *
     * @param read also applies to lists, which need R replicas of every key
     * @param conditional null if no member takes part in conditional writes
     */
    public record Tolerates(FaultTolerance read, FaultTolerance write, FaultTolerance conditional) {}

    /**
     * The fractions of all keys, 0 to 1, that have too few responding replicas for the default read quorum and write
     * quorum.
     */
    public record WithoutQuorum(double read, double write) {}

    /**
     * The status of one member.
     *
     * @param view the member as the responding node sees it
     * @param share the member's share of the ring
     * @param state the state that the member reported, or one of the constants below
     * @param detail why the member reported no status, or how it is sick; otherwise null
     * @param status the member's own report, or null if there is none
     */
    public record MemberStatus(MemberView view, double share, String state, String detail, NodeStatus status) {
        /** The member does not respond. */
        public static final String DOWN = "down";
        /** The member has an older member list than the responding node. */
        public static final String BEHIND = "behind";
        /** The node responds, but is not a member yet. */
        public static final String JOINING = "joining";
    }
}
