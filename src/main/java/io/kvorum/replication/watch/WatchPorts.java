package io.kvorum.replication.watch;

import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicaObserver;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.watch.JournalMessages.Reply;
import io.kvorum.replication.watch.JournalMessages.Request;
import io.kvorum.request.ReadAnswer;
import io.vertx.core.Future;

/** The ports through which watches reach the cluster. No method throws, and every future completes. */
public interface WatchPorts {
    /** The current layout. */
    Layout layout();

    /** The voter list under which this node may vote on the key; null if there is none, and during a move. */
    String voterList(String key);

    /** Sends a request to a member's journal, which may be this node's own. */
    Future<Reply> ask(String node, Request request, long timeoutMillis);

    /** Reads a key monotonically; see {@link io.kvorum.replication.Coordinator#readMonotonically}. */
    Future<ReadAnswer> read(String key, ReplicaObserver observer);

    /**
     * This node's durable record of the key with its digest, if the record is small and the node has a reliable time.
     * Never fails.
     */
    Future<Replicas.Lookup> look(String key);

    /** Whether the member is down or suspected. Also pings it, so that a later call can tell. */
    boolean isSilent(String node);

    /** Completes when the node's time is reliable enough to tell what has expired, and fails if it is not. */
    Future<Void> requireTime();
}
