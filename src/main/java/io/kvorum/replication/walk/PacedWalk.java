package io.kvorum.replication.walk;

import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.Scope;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One background scan over this node's records, which hands them to a {@link Visitor} a few at a time. The visitor
 * typically calls other nodes about each record. The scan rests twice as long as it works, so it takes little time from
 * clients, and less as their load grows.
 */
public final class PacedWalk {
    private static final int FIRST_AT_ONCE = 16;

    private static final int MAX_AT_ONCE = 128;
    /**
     * The size at which a part is full. Large records are visited one at a time, because other nodes may respond with
     * their own copies.
     */
    private static final int BYTES_AT_ONCE = 256 * 1024;

    private static final int RESTS = 2;
    private static final long LONGEST_REST_MILLIS = 1_000;
    private static final int ATTEMPTS = 5;

    private final ReplicationPorts ports;
    private final Scope scope;
    private final RecordWalk records;
    private final Visitor visitor;
    private final Promise<Boolean> ended = Promise.promise();
    private RecordWalk.Page page;
    /** The number of records of the current page that have been visited. */
    private int done;

    /**
     * The maximum number of records in the next part. It grows by one after each success. It is halved after a failure,
     * which may mean that a peer's queue overflowed, and after large responses.
     */
    private int atOnce = FIRST_AT_ONCE;

    private int failedAttempts;
    private long visited;

    /** The work that a scan does for its records. */
    public interface Visitor {
        /** Whether the key's record is to be visited. Called on another thread. */
        boolean wants(String key);

        /** {@link #wants} as a filter. An override may also name the ranges of the ring that hold the wanted keys. */
        default Predicate<String> wanted() {
            return this::wants;
        }

        /**
         * Processes some records, and completes when it has done all that it can. Failed nodes are reported only
         * through {@code part}.
         */
        Future<?> visit(List<Replicas.DigestedRecord> records, Part part);

        /**
         * Reports nodes that failed repeatedly. The same records are then visited again, and the visit must do without
         * these nodes. Never called if the visitor reports no failed nodes.
         */
        default void giveUp(Set<String> nodes) {}

        /**
         * Reports a step that has succeeded: records of this size have been visited, or none were found in a page. The
         * scan continues when the result completes.
         */
        default Future<Void> advanced(long bytes) {
            return Future.succeededFuture();
        }

        /** Whether the scan should end now, wherever it is. */
        boolean isDone();
    }

    /** The outcome of visiting one batch of records, as the visitor reports it. */
    public static final class Part {
        private final Set<String> failed = new TreeSet<>();
        private long answeredBytes;

        /** Reports a node that did not do what was needed, and may do it on a retry. */
        public void failed(String node) {
            failed.add(node);
        }

        /** Reports that another node responded with a record of this length. */
        public void answered(long bytes) {
            answeredBytes += bytes;
        }
    }

    /** Visits all the records concurrently, and completes when every visit has succeeded or failed. */
    public static Future<?> each(
            List<Replicas.DigestedRecord> records, Function<Replicas.DigestedRecord, Future<Void>> visit) {
        List<Future<Void>> all = new ArrayList<>(records.size());
        records.forEach(own -> all.add(visit.apply(own)));
        return Future.join(all);
    }

    public PacedWalk(BackgroundContext context, RecordWalk records, Visitor visitor) {
        this.ports = context.ports();
        this.scope = context.scope();
        this.records = records;
        this.visitor = visitor;
    }

    /** Scans until the end, or until the scope closes. Yields false if some records could not be read. Never fails. */
    public Future<Boolean> run() {
        if (scope.isOpen()) {
            continueWalk();
        }
        return ended.future();
    }

    /** The number of records that have been visited, including those for which a node was given up. */
    public long visited() {
        return visited;
    }

    private void continueWalk() {
        if (visitor.isDone()) {
            ended.complete(true);
        } else if (page == null) {
            turn(null);
        } else if (done < page.records().size()) {
            visit(part());
        } else if (page.cursor() != null) {
            turn(page.cursor());
        } else {
            ended.complete(true);
        }
    }

    private void turn(String cursor) {
        long since = ports.clock().nanoTime();
        scope.guard(records.next(cursor == null ? visitor.wanted() : visitor::wants, cursor))
                .onComplete(
                        next -> {
                            page = next;
                            done = 0;
                            restSince(since, 0);
                        },
                        lost -> ended.complete(false));
    }

    private List<Replicas.DigestedRecord> part() {
        int to = done;
        long bytes = 0;
        while (to < page.records().size() && to - done < atOnce && bytes < BYTES_AT_ONCE) {
            bytes += page.records().get(to++).record().line().length;
        }
        return page.records().subList(done, to);
    }

    private void visit(List<Replicas.DigestedRecord> records) {
        long since = ports.clock().nanoTime();
        Part part = new Part();
        scope.guard(visitor.visit(records, part)).onComplete(outcome -> {
            if (part.failed.isEmpty()) {
                done += records.size();
                visited += records.size();
                failedAttempts = 0;
                atOnce = part.answeredBytes > BYTES_AT_ONCE
                        ? Math.max(1, atOnce / 2)
                        : Math.min(MAX_AT_ONCE, atOnce + 1);
                restSince(
                        since,
                        records.stream()
                                .mapToLong(held -> held.record().line().length)
                                .sum());
                return;
            }
            atOnce = Math.max(1, atOnce / 2);
            if (++failedAttempts == ATTEMPTS) {
                visitor.giveUp(part.failed);
                failedAttempts = 0;
            }
            scope.after(LONGEST_REST_MILLIS, this::continueWalk);
        });
    }

    private void restSince(long nanos, long bytes) {
        long worked = TimeUnit.NANOSECONDS.toMillis(ports.clock().nanoTime() - nanos);
        long rest = Math.min(LONGEST_REST_MILLIS, Math.max(1, RESTS * worked));
        visitor.advanced(bytes).onSuccess(allowed -> scope.after(rest, this::continueWalk));
    }
}
