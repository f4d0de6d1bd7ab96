package io.kvorum.replication.moves;

import io.kvorum.replication.walk.RecordWalk;
import io.vertx.core.Future;
import java.util.function.BooleanSupplier;

/**
 * Empties a joining node before its move: of the copies of a move that was called off, or the files of an earlier membership. No purge
 * asks such a node, so its records could bring deleted keys back. It takes no records until a move names it.
 */
final class JoinerReset {
    private final MovePorts ports;
    private final BooleanSupplier isDue;
    /** Records that were removed, and that a crash would bring back. */
    private long removed;

    private boolean running;
    private boolean isEmpty;

    /** @param isDue whether the node's disk says that it is no replica, and no move makes it one */
    JoinerReset(MovePorts ports, BooleanSupplier isDue) {
        this.ports = ports;
        this.isDue = isDue;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** The node is a replica of some layout, and takes records. */
    void takesRecords() {
        isEmpty = false;
    }

    /** To be called when the member list has changed, and now and then: the disk may have failed before. */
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

    /** A record that was on its way to the disk shows only in a later walk, so it takes one that finds nothing. */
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
