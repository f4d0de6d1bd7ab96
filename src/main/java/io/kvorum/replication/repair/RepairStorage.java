package io.kvorum.replication.repair;

import io.kvorum.replication.Replicas;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.storage.table.Expired;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Predicate;

/** This node's records, as repair sees them. */
public interface RepairStorage {
    /** Shows this node's records; see {@link RecordWalk}. */
    Future<RecordWalk.Page> walk(Predicate<String> wanted, String cursor);

    /** Shows those that hold no value and were written before, in milliseconds since 1970. */
    RecordWalk tombstones(long deletedBefore);

    /** Shows those of a kind that were due at this time, in milliseconds since 1970. */
    RecordWalk expired(Expired kind, long untilMillis);

    /** Removes a record unless it has changed; yields whether it did. */
    Future<Boolean> remove(Replicas.Held held);

    /** Removes a record that nobody has to know of any more, unless it has changed; yields whether it did. */
    Future<Boolean> forget(Replicas.Held held);

    /** Removes tombstones, or says whether they may be removed. */
    Future<List<Boolean>> purge(PurgeRequest request);

    /** Removes reserved keys, or says whether they may be removed. */
    Future<List<Boolean>> purge(ReservedPurgeRequest request);

    /** Takes in what others gave this node; fails when one of the records was refused. */
    Future<Void> receive(List<Record> records);

    /** See {@link ReservedRecords#dropExpiredValues}. */
    Future<String> dropExpiredValues(Expired kind, long untilMillis, String from);

    /** The number of the log's last group commit. */
    Future<Long> lastCommit();

    /** See {@link io.kvorum.storage.engine.StorageEngine#checkRoom}. */
    Future<List<String>> checkRoom(List<String> downMembers);

    /** How far this node has purged. */
    Future<PurgeHorizon> purgeHorizon();

    /** Adopts another node's horizon as far as it reaches further; completes when that is on disk. */
    Future<Void> inherit(PurgeHorizon horizon);

    /** This node's record of a key, or null, even while that is no answer to a read. */
    Future<Record> held(String key, long deadlineNanos);

    /** See {@link io.kvorum.storage.engine.StorageEngine#setAside}. */
    Future<Void> setAside(List<Record> records);
}
