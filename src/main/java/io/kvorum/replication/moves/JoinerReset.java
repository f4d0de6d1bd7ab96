package io.kvorum.replication.moves;

import io.kvorum.failure.FailureCode;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.purge.BulkRemoval;
import io.kvorum.replication.purge.CleanupStorage;
import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.task.Tasks;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Empties a joining node before its move. The node may still hold copies from a move that was called off, or files from
 * an earlier membership. Purges do not consult a joining node, so those records could resurrect deleted keys. The node
 * accepts no records until a move names it.
 *
 * <p>More than a page of records goes in a {@link BulkRemoval}. Snapshots make its removals durable along the way, so a
 * restart finds mostly what is left.
 */
final class JoinerReset {
    private final MovePorts ports;
    private final CleanupStorage storage;
    private final Tasks tasks;
    private final BooleanSupplier isOutsider;
    private final BooleanSupplier isSettled;
    /** The number of records removed since the last report. */
    private long removed;

    /** Whether a crash may still bring removed records back. */
    private boolean isUnsaved;

    /** Null unless a bulk removal has begun and not ended. */
    private Bulk bulk;

    private boolean running;
    private boolean isEmpty;

    /** A bulk removal of all records, and the task that shows its progress. */
    private record Bulk(BulkRemoval.Request request, Task task) {}

    /**
     * Creates the reset without starting it.
     *
     * @param isOutsider whether the node is not a replica, and no move makes it one. Also called on the store's thread
     * @param isSettled whether the node's disk says so too
     */
    JoinerReset(
            MovePorts ports,
            CleanupStorage storage,
            Tasks tasks,
            BooleanSupplier isOutsider,
            BooleanSupplier isSettled) {
        this.ports = ports;
        this.storage = storage;
        this.tasks = tasks;
        this.isOutsider = isOutsider;
        this.isSettled = isSettled;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** Notes that the node is a replica in some layout, and accepts records again. */
    void takesRecords() {
        isEmpty = false;
        if (!running) {
            endBulk();
        }
    }

    private boolean isDue() {
        return isOutsider.getAsBoolean() && isSettled.getAsBoolean();
    }

    /**
     * Starts or continues the reset if it is due. Call this when the member list changes, and periodically because the
     * storage may have refused a step.
     */
    void advance() {
        if (running || isEmpty || !isDue()) {
            return;
        }
        running = true;
        if (bulk == null) {
            walk(null);
        } else {
            removeNext();
        }
    }

    private void walk(String cursor) {
        storage.walk(key -> true, cursor)
                .compose(page -> isDue() ? remove(page.records()).map(page) : Future.failedFuture("A move has begun"))
                .onComplete(this::walked, this::failed);
    }

    /** A removal may wait for the disk, while the node becomes a member and its transfer skips the record as present. */
    private Future<?> remove(List<Replicas.DigestedRecord> records) {
        removed += records.size();
        isUnsaved |= !records.isEmpty();
        return Future.all(
                records.stream().map(held -> storage.remove(held, isOutsider)).toList());
    }

    /**
     * Continues after a page. A record that was still on its way to the disk appears only in a later scan, so the reset
     * ends only after a scan that finds nothing.
     */
    private void walked(RecordWalk.Page page) {
        if (page.cursor() != null && !page.records().isEmpty()) {
            storage.beginBulkRemoval(KeyRanges.ALL, isOutsider).onComplete(this::beginBulk, this::failed);
        } else if (page.cursor() != null) {
            walk(page.cursor());
        } else if (isUnsaved) {
            persist();
        } else {
            running = false;
            isEmpty = isDue();
            ports.wakeVoters();
        }
    }

    private void beginBulk(long number) {
        bulk = new Bulk(
                new BulkRemoval.Request(number, KeyRanges.ALL, position -> true, record -> false),
                tasks.begin(TaskKind.CLEANUP));
        removeNext();
    }

    private void removeNext() {
        storage.removeNext(bulk.request())
                .compose(step -> {
                    removed += step.removed();
                    return isOutsider.getAsBoolean()
                            ? remove(step.unconfirmed()).map(step)
                            : Future.failedFuture("A move has begun");
                })
                .compose(step -> bulk.task()
                        .advanced(removed / ((double) removed + step.left()), step.removedBytes())
                        .map(step))
                .onComplete(this::stepped, this::failed);
    }

    private void stepped(BulkRemoval.Step step) {
        if (step.hasMore()) {
            removeNext();
        } else {
            endBulk();
            persist();
        }
    }

    private void endBulk() {
        if (bulk != null) {
            bulk.task().end();
            bulk = null;
        }
    }

    private void persist() {
        storage.persistRemovals()
                .onComplete(
                        done -> {
                            ports.emptied(removed);
                            removed = 0;
                            isUnsaved = false;
                            walk(null);
                        },
                        this::failed);
    }

    /** A bulk removal outlasts a refused step, because a new one would first count all records again. */
    private void failed(Throwable failure) {
        running = false;
        if (!isOutsider.getAsBoolean() || ReplicaFailures.is(failure, FailureCode.INVALID_REQUEST)) {
            endBulk();
        }
    }
}
