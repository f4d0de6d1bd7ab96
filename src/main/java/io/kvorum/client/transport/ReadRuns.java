package io.kvorum.client.transport;

import io.kvorum.client.DeleteResult;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.PutResult;
import io.kvorum.client.Replicas;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestOptions;

/**
 * Keeps concurrent reads in one batch. Routed by key they would make a batch for each node, and each of these its own calls to the other
 * replicas, which doubles the nodes' work. So a run of reads prefers one replica, and the next run another. Any replica gives the same
 * guarantees while quorums overlap. Where they do not, only the key's own endpoint shows a client its last write.
 * Only {@link #next} is confined to one context.
 */
final class ReadRuns {
    /** Long enough that few batches are split, and short enough that thousands of calls at once keep all nodes busy. */
    static final int READS = 16 * Outbox.MAX_CALLS;

    private static final RequestOptions LINEARIZABLE =
            KvRequest.get("any", GetOptions.DEFAULT.linearizable()).options();

    private long reads;
    private volatile boolean quorumsOverlap = true;

    /** @param firstRun differs between clients, so that they do not all begin at one node */
    ReadRuns(int firstRun) {
        this.reads = (long) firstRun * READS;
    }

    /** Whether any replica will do. A read with its own R may miss a write although the answers of both call their quorums strict. */
    boolean takes(KvRequest request) {
        return request.operation() == Operation.GET
                && (request.options().isEmpty()
                        ? quorumsOverlap
                        : request.options().equals(LINEARIZABLE));
    }

    /** Counts a read, and yields the number of its run. */
    int next() {
        return (int) Math.floorDiv(reads++, READS);
    }

    /** To be told the result of each call before its caller is. One quorum that is not strict ends the runs for good. */
    void saw(Object result) {
        Replicas replicas = null;
        if (result instanceof GetResult read) {
            replicas = read.replicas();
        } else if (result instanceof PutResult put) {
            replicas = put.replicas();
        } else if (result instanceof DeleteResult delete) {
            replicas = delete.replicas();
        }
        if (replicas != null && !replicas.strict()) {
            quorumsOverlap = false;
        }
    }
}
