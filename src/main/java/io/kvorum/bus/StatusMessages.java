package io.kvorum.bus;

import io.kvorum.bus.CoordinatorMessages.MemberView;
import io.kvorum.bus.Question.AboutNode;
import io.kvorum.cluster.NodeStatus;
import java.util.List;

/** How the nodes of a cluster are. The coordinator is asked. */
public final class StatusMessages {
    private StatusMessages() {}

    /** How is this node? */
    public record GetStatus() implements AboutNode<NodeStatus> {}

    /** How is each member? All are asked at once. */
    public record GetClusterStatus() implements AboutNode<ClusterStatus> {}

    /** One entry for each member. */
    public record ClusterStatus(String cluster, long epoch, List<MemberStatus> members, WithoutQuorum withoutQuorum) {}

    /** The shares of all keys, 0 to 1, of which too few replicas answer for the default quorum of a read and of a write. */
    public record WithoutQuorum(double read, double write) {}

    /**
     * How one member is.
     *
     * @param view as the asked node sees it
     * @param share of the ring
     * @param state as it says itself, or what its silence or refusal means
     * @param detail why the member did not tell its status; null when it did
     * @param status null when it did not tell
     */
    public record MemberStatus(MemberView view, double share, String state, String detail, NodeStatus status) {
        /** It does not answer. */
        public static final String DOWN = "down";
        /** It goes by an older member list than the asked node. */
        public static final String BEHIND = "behind";
        /** It does not know this question. */
        public static final String OLDER_VERSION = "older-version";
    }
}
