package io.kvorum.cluster;

import io.kvorum.quorum.QuorumSpec;
import java.util.List;

/**
 * What a node knows about itself and its cluster when it starts.
 *
 * @param topology the member list to start with
 * @param settled the last member list for which this node held all its key ranges
 * @param quorum N, W and R until a move changes them: the configured ones, adapted to the cluster's N if necessary
 * @param incarnations the node's incarnations, including this start, and those that it knows of other nodes
 * @param levels the levels that the node speaks and uses, and those that other nodes have reported
 * @param foundingLevel see {@link BootstrapDecision.Start}
 * @param voter the node's state as a voter; null if it is a new voter
 * @param cleanupReports which keys each member may hold, as last saved
 * @param copyPositions how far an interrupted transfer had come
 * @param lostRecords whether recovery had to leave records out
 * @param alwaysAlone whether the data directory has never known another node, which might have any lost data
 * @param forgotStarts whether the node has records but no history of the starts that wrote them
 * @param notices messages for the operator
 */
public record StartingState(
        Topology topology,
        Topology settled,
        QuorumSpec quorum,
        Incarnations incarnations,
        Levels levels,
        int foundingLevel,
        VoterState voter,
        CleanupReports cleanupReports,
        CopyPositions copyPositions,
        boolean lostRecords,
        boolean alwaysAlone,
        boolean forgotStarts,
        List<String> notices) {}
