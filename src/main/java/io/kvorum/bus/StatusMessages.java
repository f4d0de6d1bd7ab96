package io.kvorum.bus;

import io.kvorum.bus.BusMessage.AboutNode;
import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.bus.CoordinatorMessages.MemberView;
import io.kvorum.cluster.NodeStatus;
import io.kvorum.replication.status.FaultTolerance;
import io.kvorum.replication.status.MoveProgress;
import java.util.List;

/** How the nodes of a cluster are. The coordinator is asked. */
public final class StatusMessages {
    private StatusMessages() {}

    /** How is this node? */
    public record GetStatus() implements AboutNode<NodeStatus> {}

    /** How is each member? All are asked at once. */
    public record GetClusterStatus() implements AboutNode<ClusterStatus> {}

    /**
     * How the cluster is.
     *
     * @param view as the asked node sees it
     * @param joining the nodes that are no members yet
     * @param move null when the layout is as it should be
     * @param warnings about quotas, reloads and zones
     */
    public record ClusterStatus(
            ClusterView view,
            List<MemberStatus> members,
            List<MemberStatus> joining,
            WithoutQuorum withoutQuorum,
            Tolerates tolerates,
            MoveProgress move,
            List<String> warnings) {}

    /**
     * Which further failures requests with the default quorums can stand.
     *
     * @param read holds for lists too, which need R replicas of every key
     * @param conditional null when no member takes part in conditional writes
     */
    public record Tolerates(FaultTolerance read, FaultTolerance write, FaultTolerance conditional) {}

    /** The shares of all keys, 0 to 1, of which too few replicas answer for the default quorum of a read and of a write. */
    public record WithoutQuorum(double read, double write) {}

    /**
     * How one member is.
     *
     * @param view as the asked node sees it
     * @param share of the ring
     * @param state as it says itself, or what its silence or refusal means
     * @param detail why the member did not tell its status, or how it is sick; else null
     * @param status null when it did not tell
     */
    public record MemberStatus(MemberView view, double share, String state, String detail, NodeStatus status) {
        /** It does not answer. */
        public static final String DOWN = "down";
        /** It goes by an older member list than the asked node. */
        public static final String BEHIND = "behind";
        /** It is no member yet, and answers. */
        public static final String JOINING = "joining";

        /** It does not know this question. */
        public static final String OLDER_VERSION = "older-version";
    }
}
