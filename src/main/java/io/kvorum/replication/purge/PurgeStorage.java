package io.kvorum.replication.purge;

import io.kvorum.replication.Replicas;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.storage.table.Expired;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Predicate;

/** This node's records, as repair sees them. */
public interface PurgeStorage {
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

    /** See {@link ReservedRecords#dropExpiredValues}. */
    Future<String> dropExpiredValues(Expired kind, long untilMillis, String from);

    /** See {@link io.kvorum.storage.engine.Capacity#checkRoom}. */
    Future<List<String>> checkRoom(List<String> downMembers);
}
