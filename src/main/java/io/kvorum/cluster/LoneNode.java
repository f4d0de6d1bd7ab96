package io.kvorum.cluster;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;

/**
 * The refusal of a node that has always run alone, and would bring its records into a cluster. They share no history with
 * the cluster's, so they would replace acknowledged values merely by being later.
 */
public final class LoneNode {
    /** The way to keep a refused directory's keys. It is no advice for a member that has lost its disk, whose keys are stale answers. */
    static final String MIGRATION = " If you need its keys, first run it alone at another address, and use"
            + " \"kvorum export\". Note that \"kvorum import\" replaces the cluster's values of the same keys";

    private LoneNode() {}

    /** Whether a member of that id has run in the cluster. A node that is merely listed may hold the only copy of its keys. */
    public static boolean hasRunIn(Topology cluster, String id) {
        return cluster.isNode(id) && cluster.hasDescribedItself(id);
    }

    /**
     * Creates the refusal, which names the way on.
     *
     * @param hasRun see {@link #hasRunIn}
     */
    public static KvorumException refusal(String id, boolean hasRun) {
        return new KvorumException(FailureCode.MEMBER_CONFLICT, reason(id, hasRun));
    }

    static String reason(String id, boolean hasRun) {
        String rule = "Only an empty node can join a cluster, but " + id + " has data of its own, which could replace"
                + " the cluster's values. ";
        return hasRun
                ? rule + "The cluster already has a " + id + ". If that member's disk is missing, mount it."
                        + " Otherwise restart the node with --join and an empty --data-dir"
                : rule + "Restart it with an empty --data-dir." + MIGRATION;
    }
}
