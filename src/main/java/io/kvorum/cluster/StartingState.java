package io.kvorum.cluster;

import io.kvorum.quorum.QuorumSpec;
import java.util.List;

/**
 * What a node knows of itself and its cluster when it starts.
 *
 * @param topology the member list to start with
 * @param settled the last one for which this node held all its key ranges
 * @param quorum N, W and R until a move changes them: those of the configuration, or fitted to the N of the cluster
 * @param incarnations the life of its data, this start included, and what it knows of the others'
 * @param levels the levels that it speaks and uses, and what it heard of the others'
 * @param foundingLevel see {@link BootstrapDecision.Start}
 * @param voter what it is as a voter; null when it is a new one
 * @param lostRecords whether recovery had to leave records out
 * @param alwaysAlone whether these data never heard of another node, which might have what they lost
 * @param forgotStarts whether there are records, but no memory of the starts that wrote them
 * @param notices what an operator should know
 */
public record StartingState(
        Topology topology,
        Topology settled,
        QuorumSpec quorum,
        Incarnations incarnations,
        Levels levels,
        int foundingLevel,
        VoterState voter,
        boolean lostRecords,
        boolean alwaysAlone,
        boolean forgotStarts,
        List<String> notices) {}
