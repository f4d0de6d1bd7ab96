package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Readiness;
import java.util.Map;
import java.util.Set;

/** Supplies the layout change that the next voter list should carry. Used on the coordinator's event loop. */
public interface LayoutProposer {
    /** This node's readiness for a move, which goes into its report. */
    Readiness readiness();

    /** The layout that this node should propose in place of the layout in its member list; null for no change. */
    ElectedLayout successor(Reports reports);

    /** Whether an operator is waiting for this node's proposal. A node that is not a voter proposes only then. */
    boolean isAsked();

    /** Whether the node is down, and the cluster's level lets a voter list say so. */
    boolean isAbsent(String node);

    /**
     * A summary of the nodes' latest reports.
     *
     * @param votersAreMembers whether the current voter list names the members with their marks, and has the member
     *     list's layout
     * @param votersAreSettled whether all voters have received their reserved keys
     * @param hasNewMark whether a member of the next layout has taken a new mark, and so become a different voter,
     *     since the move began
     * @param readiness the readiness of the nodes that have this node's voter list and members, by id
     * @param withVotes the voters that have reported that they have received their reserved keys
     */
    record Reports(
            boolean votersAreMembers,
            boolean votersAreSettled,
            boolean hasNewMark,
            Map<String, Readiness> readiness,
            Set<String> withVotes) {}
}
