package io.kvorum.replication;

import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.vertx.core.Future;

/**
 * A write to which this node's storage has assigned a dot. Its record may be sent to the other replicas immediately.
 *
 * @param timestamp the timestamp of the write itself
 * @param durable completes when the record is on this node's disk
 */
public record Minted(Record record, HybridTimestamp timestamp, Future<Void> durable) {}
