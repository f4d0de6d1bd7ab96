package io.kvorum.replication.moves;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.purge.BulkRemoval;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import java.util.function.BooleanSupplier;

/**
 * The ports that moves use to reach other nodes, local storage and the voters. Used on the coordinator's event loop.
 */
public interface MovePorts {
    /** Whether the last call to the node succeeded; true for this node. */
    boolean reachable(String node);

    /** Like {@link #reachable}, but false until the node has responded to a call. */
    boolean answers(String node);

    /** Asks a node for its status. The node may be this node, or a departed node. */
    Future<NodeStatus> status(Member node);

    /** Scans this node's records, a page at a time. */
    Future<RecordWalk.Page> walk(String cursor);

    /** Removes a record unless it has changed, or the store's thread finds that this is no longer allowed. */
    Future<?> remove(Replicas.Held held, BooleanSupplier isAllowed);

    /** See {@link BulkRemoval#begin}. */
    Future<Long> beginBulkRemoval(KeyRanges ranges, BooleanSupplier isAllowed);

    /** See {@link BulkRemoval#next}. */
    Future<BulkRemoval.Step> removeNext(BulkRemoval.Request request);

    /** Completes when no crash can bring back the removed records. */
    Future<Void> persistRemovals();

    /** Reports that this node has been emptied by removing the given number of records. */
    void emptied(long records);

    /** Sends the member list to the other nodes. Never fails. */
    Future<Void> announce();

    /** Signals that this node has news or a proposal for the voters. */
    void wakeVoters();
}
