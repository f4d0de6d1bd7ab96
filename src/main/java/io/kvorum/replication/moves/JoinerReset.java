package io.kvorum.replication.moves;

import io.kvorum.replication.walk.RecordWalk;
import io.vertx.core.Future;
import java.util.function.BooleanSupplier;

/**
 * Empties a joining node before its move. The node may still hold copies from a move that was called off, or files from
 * an earlier membership. Purges do not consult a joining node, so those records could resurrect deleted keys. The node
 * accepts no records until a move names it.
 */
final class JoinerReset {
    private final MovePorts ports;
    private final BooleanSupplier isDue;
    /** The number of removed records that a crash would still bring back. */
    private long removed;

    private boolean running;
    private boolean isEmpty;

    /**
     * Creates the reset without starting it.
     *
     * @param isDue whether the node's disk says that it is not a replica, and no move makes it one
     */
    JoinerReset(MovePorts ports, BooleanSupplier isDue) {
        this.ports = ports;
        this.isDue = isDue;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** Notes that the node is a replica in some layout, and accepts records again. */
    void takesRecords() {
        isEmpty = false;
    }

    /**
     * Starts the reset if it is due. Call this when the member list changes, and periodically because the disk may have
     * failed earlier.
     */
    void advance() {
        if (!running && !isEmpty && isDue.getAsBoolean()) {
            running = true;
            walk(null);
        }
    }

    private void walk(String cursor) {
        ports.walk(cursor)
                .compose(page -> isDue.getAsBoolean() ? remove(page) : Future.failedFuture("A move has begun"))
                .onComplete(this::walked, failure -> running = false);
    }

    private Future<RecordWalk.Page> remove(RecordWalk.Page page) {
        removed += page.records().size();
        return Future.all(page.records().stream().map(ports::remove).toList()).map(page);
    }

    /**
     * Continues after a page. A record that was still on its way to the disk appears only in a later scan, so the reset
     * ends only after a scan that finds nothing.
     */
    private void walked(RecordWalk.Page page) {
        if (page.cursor() != null) {
            walk(page.cursor());
        } else if (removed > 0) {
            ports.persistRemovals()
                    .onComplete(
                            done -> {
                                ports.emptied(removed);
                                removed = 0;
                                walk(null);
                            },
                            failure -> running = false);
        } else {
            running = false;
            isEmpty = isDue.getAsBoolean();
            ports.wakeVoters();
        }
    }
}
