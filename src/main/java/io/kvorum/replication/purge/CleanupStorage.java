package io.kvorum.replication.purge;

import io.kvorum.replication.Replicas;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * This node's storage, as {@link Cleanup} and the reset of a joining node use it. Each removal names a condition,
 * {@code isAllowed}, which the store's thread tests just before it removes anything. A test by the sender would not do,
 * because a message may wait for the disk while later ones overtake it.
 */
public interface CleanupStorage {
    /** Yields a page of this node's records; see {@link RecordWalk}. */
    Future<RecordWalk.Page> walk(Predicate<String> wanted, String cursor);

    /** Yields the number of keys that hold a value. */
    Future<Integer> liveKeys();

    /** Removes a record that other nodes have taken over, unless it has changed. Yields whether it was removed. */
    Future<Boolean> remove(Replicas.DigestedRecord held, BooleanSupplier isAllowed);

    /** See {@link BulkRemoval#begin}. */
    Future<Long> beginBulkRemoval(KeyRanges ranges, BooleanSupplier isAllowed);

    /** See {@link BulkRemoval#next}. */
    Future<BulkRemoval.Step> removeNext(BulkRemoval.Request request);

    /** Completes when no crash can bring back the removed records. */
    Future<Void> persistRemovals();
}
