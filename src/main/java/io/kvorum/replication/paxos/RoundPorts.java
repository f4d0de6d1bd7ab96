package io.kvorum.replication.paxos;

import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.paxos.voters.Voters;
import io.kvorum.request.ReadAnswer;
import io.kvorum.version.Dot;
import io.vertx.core.Future;

/** The world as rounds see it, beside {@link ReplicationPorts}. Used on the coordinator's loop. */
public interface RoundPorts {
    /** See {@link Voters#of}. */
    Voters.Electorate electorate(String key);

    /** Asks one replica, this node's own included; ends at the latest at the deadline. */
    Future<Vote> vote(String node, Step step, long deadlineNanos);

    /** Where the requests of each key wait for their turn at this node. */
    KeyQueues queues();

    /** A dot that no other write has. */
    Future<Dot> mintDot(String key);

    /** Lets another node coordinate a linearizable read, in turn with the writes that it coordinates. */
    Future<ReadAnswer> forwardRead(String node, String key, long deadlineNanos);

    /** Whether the cluster has the level at which reserved keys are purged early. Rounds then note which keys had plain writes. */
    boolean purgesReservedKeys();

    /** How long to wait after so many rounds of one request have failed. */
    long pauseMillis(int failedRounds);
}
