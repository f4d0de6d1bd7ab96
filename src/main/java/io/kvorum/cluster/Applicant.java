package io.kvorum.cluster;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a node that asks to be taken in says of itself, beside its id and address.
 *
 * @param isEmpty whether it holds no records. One that does keeps them, and so cannot come by a move
 * @param n by its configuration
 * @param isNGiven whether somebody has configured that; otherwise it takes the cluster's
 * @param zone null when it names none
 */
public record Applicant(boolean isEmpty, int n, boolean isNGiven, String zone) {
    private static final Pattern TEXT =
            Pattern.compile("empty=(true|false),n=([1-9][0-9]?),given=(true|false),zone=([A-Za-z0-9._-]{0,64})(,.*)?");

    /**
     * Whether the cluster is a lone member that is to take this node's N, once as many nodes are there.
     *
     * @param presentN of the cluster
     * @param isGivenThere whether somebody has configured that
     */
    public boolean makesGrow(Topology topology, int presentN, boolean isGivenThere) {
        return topology.members().size() == 1 && topology.layout().quorum() == null && !isGivenThere && n > presentN;
    }

    /**
     * The member list with this node: as a joining one where a move can bring it in, and else as a member at once.
     *
     * @param presentN the cluster's N. With fewer members than a majority of N there are no voters, and the members may not know it yet
     * @param canMove whether all members answer and know moves, and the voters can elect one
     * @param grows see {@link #makesGrow}
     * @throws KvorumException MEMBER_CONFLICT when the node cannot come as it is, NOT_READY when it is to ask again
     */
    public Topology admittedTo(Topology topology, Member node, int presentN, boolean canMove, boolean grows) {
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
        // A node that was let go while it was joining holds nothing of its own, nor does one that a move has let go.
        boolean hasOwnRecords = !isEmpty && !topology.hasApplied(id) && !topology.hasLeftByMove(id);
        boolean hasVoters = topology.members().size() >= VoterList.majorityOf(presentN);
        if (canMove && hasVoters && !hasOwnRecords && !topology.mayStillHandOver(id)) {
            return topology.apply(node);
        }
        if (!grows) {
            return topology.join(node, zone);
        }
        // As a member at once, the node would take the only copies of some keys.
        throw hasOwnRecords
                ? new KvorumException(
                        FailureCode.MEMBER_CONFLICT,
                        "Only an empty node can join a single-node cluster, but " + id
                                + " already has data. Save its keys with \"kvorum export\". Then restart " + id
                                + " with an empty --data-dir and run \"kvorum import\"")
                : new KvorumException(FailureCode.NOT_READY, "The cluster is not ready to add a node yet");
    }

    /**
     * Checks a node that an operator makes a member at once.
     *
     * @throws KvorumException MEMBER_CONFLICT when that would take the only copies from a lone member that is about to get more
     */
    public static void requireNoGrowth(Topology topology, Member node, int presentN) {
        if (presentN == 1 && topology.members().size() == 1 && topology.isJoining(node.id())) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT,
                    node.id()
                            + " is already joining the cluster. Run \"kvorum cluster status\" to check its progress."
                            + " Note that the replication factor will increase as the cluster grows; to keep it at 1,"
                            + " run \"kvorum cluster set --n 1\"");
        }
    }

    /** Reads what {@link #toString} wrote, and passes over what later builds add; null for anything else. */
    public static Applicant parse(String textOrNull) {
        Matcher parts = TEXT.matcher(textOrNull == null ? "" : textOrNull);
        return parts.matches()
                ? new Applicant(
                        Boolean.parseBoolean(parts.group(1)),
                        Integer.parseInt(parts.group(2)),
                        Boolean.parseBoolean(parts.group(3)),
                        Member.isId(parts.group(4)) ? parts.group(4) : null)
                : null;
    }

    @Override
    public String toString() {
        return "empty=" + isEmpty + ",n=" + n + ",given=" + isNGiven + ",zone=" + (zone == null ? "" : zone);
    }
}
