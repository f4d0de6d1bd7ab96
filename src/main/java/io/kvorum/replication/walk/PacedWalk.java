package io.kvorum.replication.walk;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One walk over this node's records, a few at a time, to do something about each for which other nodes are asked. It rests
 * twice as long as it works, so that it takes little from clients, and less the more there are.
 */
public final class PacedWalk {
    private static final int FIRST_AT_ONCE = 16;

    private static final int MAX_AT_ONCE = 128;
    /** Large records come one at a time, for others may answer with theirs. */
    private static final int BYTES_AT_ONCE = 256 * 1024;

    private static final int RESTS = 2;
    private static final long LONGEST_REST_MILLIS = 1_000;
    private static final int ATTEMPTS = 5;

    private final ReplicationPorts ports;
    private final RecordWalk records;
    private final Visitor visitor;
    private Scheduler.Cancellable rest = () -> {};
    private RecordWalk.Page page;
    /** Records of the page that have been visited. */
    private int done;

    /**
     * One more after each success, half as many after a failure, which may have been too many for a peer's queue, and when the
     * others had large ones.
     */
    private int atOnce = FIRST_AT_ONCE;

    private int failedAttempts;
    private long visited;
    private boolean stopped;

    /** What is done about the records. */
    public interface Visitor {
        /** Whether the key's record is to be visited; asked on another thread. */
        boolean wants(String key);

        /** The same as a filter, which may name the ranges of the ring that hold those keys. */
        default Predicate<String> wanted() {
            return this::wants;
        }

        /** Completes when all has been done that can be; which nodes failed is said in {@code part} alone. */
        Future<?> visit(List<Replicas.Held> records, Part part);

        /** These failed again and again; what they failed for is visited once more, and must do without them. */
        void giveUp(Set<String> nodes);

        /** Whether nothing is left to be done, wherever the walk is. */
        boolean isDone();

        /** Called once, unless the walk is stopped before; {@code whole} is false when some records were not shown. */
        void ended(boolean whole);
    }

    /** Records that are visited at the same time. */
    public static final class Part {
        private final Set<String> failed = new TreeSet<>();
        private long answeredBytes;

        /** A node did not do what was needed, and may do it when it is asked again. */
        public void failed(String node) {
            failed.add(node);
        }

        /** Another node answered with a record of this length. */
        public void answered(long bytes) {
            answeredBytes += bytes;
        }
    }

    /** Does something about each record; completes when all that is done, well or not. */
    public static Future<?> each(List<Replicas.Held> records, Function<Replicas.Held, Future<Void>> visit) {
        List<Future<Void>> all = new ArrayList<>(records.size());
        records.forEach(own -> all.add(visit.apply(own)));
        return Future.join(all);
    }

    /** @param records leads over this node's records */
    public PacedWalk(ReplicationPorts ports, RecordWalk records, Visitor visitor) {
        this.ports = ports;
        this.records = records;
        this.visitor = visitor;
    }

    public void start() {
        goOn();
    }

    /** Leaves it at what has been visited. */
    public void stop() {
        stopped = true;
        rest.cancel();
    }

    /** How many records have been visited, those included that somebody failed for. */
    public long visited() {
        return visited;
    }

    private void goOn() {
        if (visitor.isDone()) {
            visitor.ended(true);
        } else if (page == null) {
            turn(null);
        } else if (done < page.records().size()) {
            visit(part());
        } else if (page.cursor() != null) {
            turn(page.cursor());
        } else {
            visitor.ended(true);
        }
    }

    private void turn(String cursor) {
        long since = ports.clock().nanoTime();
        records.next(cursor == null ? visitor.wanted() : visitor::wants, cursor)
                .onComplete(
                        next -> {
                            page = next;
                            done = 0;
                            restSince(since);
                        },
                        lost -> {
                            if (!stopped) {
                                visitor.ended(false);
                            }
                        });
    }

    private List<Replicas.Held> part() {
        int to = done;
        long bytes = 0;
        while (to < page.records().size() && to - done < atOnce && bytes < BYTES_AT_ONCE) {
            bytes += page.records().get(to++).record().line().length;
        }
        return page.records().subList(done, to);
    }

    private void visit(List<Replicas.Held> records) {
        long since = ports.clock().nanoTime();
        Part part = new Part();
        visitor.visit(records, part).onComplete(ended -> {
            if (part.failed.isEmpty()) {
                done += records.size();
                visited += records.size();
                failedAttempts = 0;
                atOnce = part.answeredBytes > BYTES_AT_ONCE
                        ? Math.max(1, atOnce / 2)
                        : Math.min(MAX_AT_ONCE, atOnce + 1);
                restSince(since);
                return;
            }
            atOnce = Math.max(1, atOnce / 2);
            if (++failedAttempts == ATTEMPTS) {
                visitor.giveUp(part.failed);
                failedAttempts = 0;
            }
            rest(LONGEST_REST_MILLIS);
        });
    }

    private void restSince(long nanos) {
        long worked = TimeUnit.NANOSECONDS.toMillis(ports.clock().nanoTime() - nanos);
        rest(Math.min(LONGEST_REST_MILLIS, Math.max(1, RESTS * worked)));
    }

    private void rest(long millis) {
        if (!stopped) {
            rest = ports.scheduler().after(millis, this::goOn);
        }
    }
}
