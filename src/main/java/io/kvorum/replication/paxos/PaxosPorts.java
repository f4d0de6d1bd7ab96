package io.kvorum.replication.paxos;

import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.replication.paxos.voters.VoterPorts;
import io.kvorum.request.ReadAnswer;
import io.kvorum.version.Dot;
import io.vertx.core.Future;
import java.util.List;

/** This node's storage and the other nodes, as rounds see them. Used on the coordinator's loop. */
public interface PaxosPorts extends VoterPorts {
    /** Has this node's storage take the steps; yields their votes when these are on disk. */
    Future<List<Vote>> take(List<Step> steps);

    /** Asks another replica; ends at the latest at the deadline. */
    Future<Vote> vote(String node, Step step, long deadlineNanos);

    /** Sends a {@link Step#probe} in a call of its own, so that its refusal fails no other step. Yields whether it was read. */
    Future<Boolean> understands(String node, Step probe);

    /** A dot that no other write has. */
    Future<Dot> mintDot(String key, long deadlineNanos);

    /** Lets another node coordinate a linearizable read, in turn with the writes that it coordinates. */
    Future<ReadAnswer> forwardRead(String node, String key, long deadlineNanos);

    /** Queues at another node for the turn of a key; completes when this node has it. */
    Future<Void> borrowTurn(String node, String key, long deadlineNanos);

    /** Whether a round of the key runs at another node in a borrowed turn. */
    Future<Boolean> usesTurn(String node, String key);
}
