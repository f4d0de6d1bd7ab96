package io.kvorum.replication;

import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.storage.quota.Quotas;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.vertx.core.Future;
import java.util.Objects;

/**
 * Reads and writes one replica, this node's own included. Nothing here throws: every Future fails with a
 * {@link io.kvorum.failure.KvorumException} whose outcome tells whether the replica may have applied the call, and
 * completes at the latest at the deadline. A Future may be complete already when it is returned.
 */
public interface Replicas {
    /** Gives the write a dot at this node's own storage, which is a replica of the key. */
    Future<Minted> mint(WriteRequest request);

    /** Merges the record into the node's state; completes when that node has it on disk. */
    Future<Void> store(String node, Record record, long deadlineNanos);

    /** The same for a record that no write waits for any more. If the node refuses it because of a promise, a round follows. */
    default Future<Void> copy(String node, Record record, long deadlineNanos) {
        return store(node, record, deadlineNanos);
    }

    /**
     * The node's own state of a key, tombstones included; null when it never heard of it.
     *
     * @param held what the caller holds of the key: a node that holds the same need not send it; null to have it sent
     */
    Future<Record> fetch(String node, String key, Held held, long deadlineNanos);

    /**
     * A look at this node's own state of a key, before other replicas are asked: what a read of it will need.
     *
     * @param maxBytes a record whose line is longer is left where it is
     * @param digested whether other nodes will be asked whether they hold the same
     * @return may always say that it does not know
     */
    default Future<Look> look(String key, long maxBytes, boolean digested, long deadlineNanos) {
        return Future.succeededFuture(Look.UNKNOWN);
    }

    /**
     * What a look at this node's own state of a key showed.
     *
     * @param known whether the state is known now: then it counts as this node's answer
     * @param record the state, null when the node never heard of the key
     * @param digest of the record, null where that is null or no digest was wanted
     * @param heldBack length of the record's line, when it was left where it is; else 0
     */
    record Look(boolean known, Record record, RecordDigest digest, long heldBack) {
        public static final Look UNKNOWN = new Look(false, null, null, 0);

        /** What other nodes can be told, null when there is nothing. */
        public Held held() {
            return digest == null ? null : new Held(record, digest);
        }
    }

    /** A record with its digest, by which another node can say that it holds the same. */
    record Held(Record record, RecordDigest digest) {
        public Held {
            Objects.requireNonNull(record, "record");
            Objects.requireNonNull(digest, "digest");
        }
    }

    /**
     * For each of the ring's {@link io.kvorum.ring.Sections} 64 bits, which are the same for two nodes that hold the same
     * records there; null while the node makes them, and is to be asked again.
     */
    Future<long[]> digests(String node, long deadlineNanos);

    /** The node's keys that hold a value, those of which it is no replica any more included. */
    Future<HeldKeys> keys(String node, KeysRequest request, long deadlineNanos);

    /** This node's quotas. */
    default Quotas quotas() {
        return Quotas.NONE;
    }

    /** Lets another node coordinate the write. */
    Future<WriteAnswer> forward(String node, WriteRequest request);

    /** Lets another node read the key, and bring what it finds to W replicas. */
    Future<Void> repair(String node, String key, long deadlineNanos);

    /** Whether a call to the node is worth a try now: false while it is known to be down. */
    boolean isUp(String node);

    /** Whether the node has been silent for much longer than is usual, so that a write had better go to another one. */
    default boolean suspects(String node) {
        return false;
    }

    /** Whether the node is no longer in the member list. It is not admitted then, but may still answer the calls that it has. */
    default boolean hasLeft(String node) {
        return false;
    }

    /** Whether another node has said that it is sick or stopping, while most have not. It may still work, but is the last choice. */
    default boolean isSick(String node) {
        return false;
    }

    /** Pings a node that may have nothing else to answer soon, so that it is {@linkplain #suspects suspected} if it is silent. */
    default void probe(String node) {}
}
