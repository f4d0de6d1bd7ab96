package io.kvorum.replication.watch;

import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicaObserver;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.watch.JournalMessages.Reply;
import io.kvorum.replication.watch.JournalMessages.Request;
import io.kvorum.request.ReadAnswer;
import io.vertx.core.Future;

/** The cluster as watches see it. Nothing here throws, and every Future completes. */
public interface WatchPorts {
    /** The layout in force. */
    Layout layout();

    /** Asks a member's journal, this node's own included. */
    Future<Reply> ask(String node, Request request, long timeoutMillis);

    /** See {@link io.kvorum.replication.Coordinator#readMonotonically}. */
    Future<ReadAnswer> read(String key, ReplicaObserver observer);

    /** This node's durable record of the key with its digest, if the record is small and the node has a time. Never fails. */
    Future<Replicas.Look> look(String key);

    /** Whether the member is down or suspected. Also pings it, so that a later call can tell. */
    boolean isSilent(String node);

    /** Completes when the node has a time by which it can tell what has ended; fails when it has none. */
    Future<Void> requireTime();
}
