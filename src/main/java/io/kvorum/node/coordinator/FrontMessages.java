package io.kvorum.node.coordinator;

import io.kvorum.bus.BusMessage.AboutNode;
import io.kvorum.peer.Peers;
import io.kvorum.peer.Wire;
import io.kvorum.replication.PaxosCoordinator;
import io.kvorum.replication.repair.Repair;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.PreferenceList;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;

/**
 * The messages from a front loop to the home loop. All go to the coordinator's bus address, so one loop's messages
 * arrive in order.
 */
public final class FrontMessages {
    private FrontMessages() {}

    /** See {@link PaxosCoordinator#write}. */
    public record PaxosWrite(WriteRequest request, PreferenceList replicas) implements AboutNode<WriteAnswer> {}

    /** See {@link PaxosCoordinator#finish}. */
    public record PaxosFinish(WriteRequest request, Sibling sent) implements AboutNode<WriteAnswer> {}

    /** See {@link PaxosCoordinator#read}. */
    public record PaxosRead(String key, long deadlineNanos) implements AboutNode<ReadAnswer> {}

    /** See {@link PaxosCoordinator#readReserved}. */
    public record ReadReserved(String key, long deadlineNanos) implements AboutNode<ReadAnswer> {}

    /** Reports that a replica refused a copy of the key because of a Paxos promise. See {@link Repair#openPromises}. */
    public record Settle(String key) implements AboutNode<Void> {}

    /** Adds a hint for a node that missed the record. */
    public record AddHint(String node, Record record) implements AboutNode<Void> {}

    /** Waits until the latest change of this node's actor has taken effect. */
    record AwaitActor() implements AboutNode<Void> {}

    /** See {@link Peers#observe}. The home loop reads only the headers of the reply, which never change. */
    public record Observe(String address, Wire.Reply reply) implements AboutNode<Void> {}

    /**
     * See {@link Peers#awaitTopology}. Follows the {@link Observe} message for a reply that carries new membership
     * information.
     */
    public record AwaitLearnt(String address, Wire.Reply reply) implements AboutNode<Void> {}
}
