package io.kvorum.replication;

import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.storage.quota.Quotas;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.vertx.core.Future;
import java.util.Objects;

/**
 * The port through which a coordinator calls individual replicas, including the local one. No method throws. A future
 * fails with a {@link io.kvorum.failure.KvorumException} whose outcome tells whether the replica may have applied the
 * call. Every future completes by the deadline, and may already be complete when it is returned.
 */
public interface Replicas {
    /** Has the local storage assign a dot to the write. This node must be a replica of the key. */
    Future<Minted> mint(WriteRequest request);

    /** Merges the record into the node's state; completes when that node has it on disk. */
    Future<Void> store(String node, Record record, long deadlineNanos);

    /**
     * Like {@link #store}, for a record that no write is waiting for. If the node refuses the record because of a
     * promise, a Paxos round follows.
     */
    default Future<Void> copy(String node, Record record, long deadlineNanos) {
        return store(node, record, deadlineNanos);
    }

    /**
     * Fetches the node's own record of a key, including tombstones. Yields null if the node does not know the key.
     *
     * @param held the caller's record of the key, so that a node with the same record need not send it; null to always
     *     have the record sent
     */
    Future<Record> fetch(String node, String key, DigestedRecord held, long deadlineNanos);

    /**
     * Looks up the local record of a key before other replicas are asked, which tells a read what it will need.
     *
     * @param maxBytes a record with a longer encoding is not returned
     * @param withDigest whether to compute a digest, by which other nodes can confirm that they hold the same record
     * @return the result, which an implementation may always leave unknown
     */
    default Future<Lookup> lookup(String key, long maxBytes, boolean withDigest, long deadlineNanos) {
        return Future.succeededFuture(Lookup.UNKNOWN);
    }

    /**
     * The result of a lookup of the local record.
     *
     * @param known whether the local state is known, in which case it counts as this node's response
     * @param record the local record; null if the node does not know the key
     * @param digest the record's digest; null if there is no record or no digest was requested
     * @param omittedBytes the record's encoded length if it was too long to be returned, otherwise 0
     */
    record Lookup(boolean known, Record record, RecordDigest digest, long omittedBytes) {
        public static final Lookup UNKNOWN = new Lookup(false, null, null, 0);

        /** The record and digest to compare with other nodes; null if there is no digest. */
        public DigestedRecord held() {
            return digest == null ? null : new DigestedRecord(record, digest);
        }
    }

    /** A record with its digest, by which another node can confirm that it holds the same record. */
    record DigestedRecord(Record record, RecordDigest digest) {
        public DigestedRecord {
            Objects.requireNonNull(record, "record");
            Objects.requireNonNull(digest, "digest");
        }
    }

    /** Lists the node's keys that hold a value, including keys that it no longer replicates. */
    Future<KeysResponse> keys(String node, KeysRequest request, long deadlineNanos);

    /** This node's quotas. */
    default Quotas quotas() {
        return Quotas.NONE;
    }

    /** Lets another node coordinate the write. */
    Future<WriteAnswer> forward(String node, WriteRequest request);

    /** Has another node read the key and repair the result to W replicas. */
    Future<Void> repair(String node, String key, long deadlineNanos);

    /** Whether a call to the node is worth trying now; false while the node is known to be down. */
    boolean isUp(String node);

    /** Whether the node has been unresponsive for much longer than usual, so that a write should go to another node. */
    default boolean suspects(String node) {
        return false;
    }

    /**
     * Whether the node is no longer in the member list. Such a node is not {@linkplain #isUp up}, but may still respond
     * to calls in flight.
     */
    default boolean hasLeft(String node) {
        return false;
    }

    /**
     * Whether a peer has reported that it is sick or stopping, while most have not. The peer may still work, but is the
     * last choice.
     */
    default boolean isSick(String node) {
        return false;
    }

    /** Whether the sickness that the node reports is only a slow disk. */
    default boolean hasSlowDisk(String node) {
        return false;
    }

    /**
     * Pings a node that may have no other call to answer soon, so that it becomes {@linkplain #suspects suspected} if
     * it is unresponsive.
     */
    default void probe(String node) {}
}
