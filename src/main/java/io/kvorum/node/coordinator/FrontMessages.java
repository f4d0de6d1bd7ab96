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

/** What a front loop asks of the home loop. All go to the coordinator's address, so those of one loop arrive in their order. */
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

    /** A replica has refused a copy of the key because of a promise. See {@link Repair#settle}. */
    public record Settle(String key) implements AboutNode<Void> {}

    /** The node has missed the record. */
    public record AddHint(String node, Record record) implements AboutNode<Void> {}

    /** Answered when the last change of the actor has taken effect. */
    record AwaitActor() implements AboutNode<Void> {}

    /** See {@link Peers#observe}. The home loop reads only the headers of the reply, which never change. */
    public record Observe(String address, Wire.Reply reply) implements AboutNode<Void> {}

    /** See {@link Peers#learnt}. Follows the {@link Observe} of a reply that has news. */
    public record AwaitLearnt(String address, Wire.Reply reply) implements AboutNode<Void> {}
}
