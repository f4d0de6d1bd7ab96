package io.kvorum.replication.moves;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.status.NodeStatus;
import io.vertx.core.Future;

/**
 * The ports that moves use to reach other nodes, the log and the voters. Used on the coordinator's event loop.
 */
public interface MovePorts {
    /** Whether the last call to the node succeeded; true for this node. */
    boolean reachable(String node);

    /** Like {@link #reachable}, but false until the node has responded to a call. */
    boolean answers(String node);

    /** Asks a node for its status. The node may be this node, or a departed node. */
    Future<NodeStatus> status(Member node);

    /** Reports that this node has been emptied by removing the given number of records. */
    void emptied(long records);

    /** Sends the member list to the other nodes. Never fails. */
    Future<Void> announce();

    /** Signals that this node has news or a proposal for the voters. */
    void wakeVoters();
}
