package io.kvorum.cluster;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a node that asks to join reports about itself, besides its id and address, and the rules for admitting that
 * node.
 *
 * @param isEmpty whether the node holds no records. Only a former member may join with records
 * @param n the replication factor in the node's configuration
 * @param isNExplicit whether that N was set explicitly; otherwise the node adopts the cluster's
 * @param zone the node's zone, or null if it has none
 * @param capacity the node's capacity for records; null if it has records already
 */
public record Applicant(boolean isEmpty, int n, boolean isNExplicit, String zone, StorageCapacity capacity) {
    private static final Pattern TEXT =
            Pattern.compile("empty=(true|false),n=([1-9][0-9]?),given=(true|false),zone=([A-Za-z0-9._-]{0,64})"
                    + "(?:,(memory|disk)=([0-9]{1,18}))?(,.*)?");

    /**
     * A node's capacity for records.
     *
     * @param isOnDisk whether the node keeps its records on disk, rather than in memory
     */
    public record StorageCapacity(boolean isOnDisk, long bytes) {}

    /**
     * Whether this join should raise a single-node cluster's N to the applicant's, once there are enough nodes.
     *
     * @param clusterN the cluster's current N
     * @param isClusterNExplicit whether the cluster's N was set explicitly
     */
    public boolean raisesReplicationFactor(Topology topology, int clusterN, boolean isClusterNExplicit) {
        return topology.members().size() == 1
                && topology.layout().quorum() == null
                && !isClusterNExplicit
                && n > clusterN;
    }

    /**
     * Returns the topology with this node added. If possible the node is added as joining, so that a move copies its keys
     * before it serves them. Otherwise it becomes a member at once.
     *
     * @param clusterN the cluster's N. With fewer members than a majority of N there are no voters, even if the members
     *     do not know that yet
     * @param canMove whether all members support moves, enough of them respond, and the voters can elect one; or a move
     *     is running
     * @param raisesN see {@link #raisesReplicationFactor}
     * @throws KvorumException MEMBER_CONFLICT if the node cannot join as it is, NOT_READY if it should retry later
     */
    public Topology admittedTo(Topology topology, Member node, int clusterN, boolean canMove, boolean raisesN) {
        String id = node.id();
        if (topology.nodes().contains(node)) {
            return topology;
        }
        if (zone == null && !topology.layout().zones().isEmpty()) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT,
                    "This cluster uses zone-aware placement, so every node needs a zone. Start " + id
                            + " with --set node.zone=NAME");
        }
        // A node that was removed while joining, or that left by a move, holds only records that the members have too.
        boolean hasOwnRecords = !isEmpty && !topology.hasApplied(id) && !topology.hasLeftByMove(id);
        boolean hasVoters = topology.members().size() >= VoterList.majorityOf(clusterN);
        if (canMove && hasVoters && !hasOwnRecords && !topology.mayStillHandOver(id)) {
            return topology.apply(node);
        }
        if (hasOwnRecords && (raisesN || !topology.knows(id))) {
            throw LoneNode.refusal(id, false);
        }
        if (raisesN) {
            // If the node became a member directly, it would take over the only copies of some keys.
            throw new KvorumException(FailureCode.NOT_READY, "The cluster is not ready to add a node yet");
        }
        return topology.join(node, zone);
    }

    /**
     * Checks a node that an operator adds directly as a member.
     *
     * @throws KvorumException MEMBER_CONFLICT if the node would take over the only copies of keys from a single member
     *     that is about to get more replicas
     */
    public static void requireNoGrowth(Topology topology, Member node, int clusterN) {
        if (clusterN == 1 && topology.members().size() == 1 && topology.isJoining(node.id())) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT,
                    node.id()
                            + " is already joining the cluster. Run \"kvorum cluster status\" to check its progress."
                            + " Note that the replication factor will increase as the cluster grows; to keep it at 1,"
                            + " run \"kvorum cluster set --n 1\"");
        }
    }

    /**
     * Parses the output of {@link #toString}, ignoring fields that later builds append. Returns null for any other
     * text.
     */
    public static Applicant parse(String textOrNull) {
        Matcher parts = TEXT.matcher(textOrNull == null ? "" : textOrNull);
        return parts.matches()
                ? new Applicant(
                        Boolean.parseBoolean(parts.group(1)),
                        Integer.parseInt(parts.group(2)),
                        Boolean.parseBoolean(parts.group(3)),
                        Member.isId(parts.group(4)) ? parts.group(4) : null,
                        parts.group(5) == null
                                ? null
                                : new StorageCapacity(parts.group(5).equals("disk"), Long.parseLong(parts.group(6))))
                : null;
    }

    @Override
    public String toString() {
        return "empty=" + isEmpty + ",n=" + n + ",given=" + isNExplicit + ",zone=" + (zone == null ? "" : zone)
                + (capacity == null ? "" : (capacity.isOnDisk() ? ",disk=" : ",memory=") + capacity.bytes());
    }
}
