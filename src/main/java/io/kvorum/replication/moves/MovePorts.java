package io.kvorum.replication.moves;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.NodeStatus;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.walk.RecordWalk;
import io.vertx.core.Future;

/** The world as moves see it. Used on the coordinator's loop. */
public interface MovePorts {
    /** Whether the last call to the node succeeded; true for this one. */
    boolean reachable(String node);

    /** Asks a node, this one included, and be it one that has left. */
    Future<NodeStatus> status(Member node);

    /** Shows this node's records. */
    Future<RecordWalk.Page> walk(String cursor);

    /** Removes a record unless it has changed. */
    Future<?> remove(Replicas.Held held);

    /** Completes when no crash can bring back what was removed. */
    Future<Void> persistRemovals();

    /** This node holds no records any more, after it has removed so many. */
    void emptied(long records);

    /** Tells the other nodes of the member list; never fails. */
    Future<Void> announce();

    /** This node has news for the voters, or a proposal. */
    void wakeVoters();
}
