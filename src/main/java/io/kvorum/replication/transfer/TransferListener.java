package io.kvorum.replication.transfer;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Topology;
import java.util.List;

/**
 * Receives the progress of this node's incoming range transfers, for metrics and the log. Implementations must be
 * cheap.
 */
public interface TransferListener {
    /** Other nodes remember a later incarnation of this node, so its disk was replaced, rolled back or damaged. */
    void behind(Incarnation remembered);

    /**
     * This node has become a replica of ranges that it does not hold, and is requesting them.
     *
     * @param share the ranges' fraction of the ring, above 0 and at most 1
     * @param sources the ids of the nodes that are asked
     * @param needed how many of those nodes must deliver everything that they have
     */
    void started(Topology topology, double share, List<String> sources, int needed);

    /** Records from a source have been merged, and are on disk. */
    void received(int records);

    /** A source failed, and will be asked again after the given delay. */
    void sourceFailed(String node, Throwable failure, long retryMillis);

    /** A departed node failed so often that it is no longer asked. Records that only it held are lost. */
    void sourceGivenUp(String node);

    /** This node holds all its ranges. */
    void finished(Topology topology, long records);

    /** The settled topology could not be written, so the next start will request the ranges again. */
    void notSaved(Throwable failure);
}
