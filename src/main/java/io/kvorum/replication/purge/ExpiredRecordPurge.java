package io.kvorum.replication.purge;

import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.quorum.ReadTally;
import io.kvorum.quorum.RepairPlan;
import io.kvorum.quorum.Verdict;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReadRepair;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.Ring;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Removes the records of values that have ended, soon after that and also while a member is down. Sessions and caches would fill the
 * memory otherwise: each would leave a tombstone.
 *
 * <p>A record must stay only while something that it replaced may come back from a replica that missed the writes. Who replaces what
 * would have lasted longer remembers that in the record. An acknowledged write is on W replicas, so of any N - W + 1 one has had it and
 * what replaced it: when these say together that nothing is left to remember, the record goes. Each node removes its own. One that has
 * nothing of the key says as much as one that has a record which may go.
 *
 * <p>Other records go as tombstones do, see {@link TombstonePurge}. Used on the coordinator's loop.
 */
public final class ExpiredRecordPurge {
    static final long EVERY_MILLIS = 10_000;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final LongFunction<RecordWalk> ended;
    private final Function<Replicas.Held, Future<Boolean>> forget;
    private final Supplier<Layout> layout;
    private Scheduler.Cancellable next = () -> {};
    private PacedWalk walk;
    /** Records that the last walk found and had to leave. Read by scrapes of the metrics. */
    private volatile long waiting;

    /**
     * @param ended leads over those of this node's records that nobody has to know of after a time, in milliseconds since 1970
     * @param forget takes a record out of this node's storage unless it has changed; yields whether it did
     * @param layout the one in force
     */
    public ExpiredRecordPurge(
            ReplicationSettings settings,
            ReplicationPorts ports,
            LongFunction<RecordWalk> ended,
            Function<Replicas.Held, Future<Boolean>> forget,
            Supplier<Layout> layout) {
        this.settings = settings;
        this.ports = ports;
        this.ended = ended;
        this.forget = forget;
        this.layout = layout;
    }

    /** Begins to look for such records; to be called once. */
    public void start() {
        next = ports.scheduler().after(EVERY_MILLIS, this::begin);
    }

    /** Removes nothing more. */
    public void stop() {
        next.cancel();
        if (walk != null) {
            walk.stop();
        }
    }

    /** Records that have ended and could not go yet, when they were last looked at. Callable from any thread. */
    public long waiting() {
        return waiting;
    }

    private void begin() {
        if (!layout.get().ring().nodes().contains(settings.self())) {
            // A node that has left keeps what it has.
            // No write updates its copies, so each walk would ask about the same ones.
            waiting = 0;
            start();
            return;
        }
        long until = settings.retention().forgettableMillis(ports.clock().wallMillis());
        walk = new PacedWalk(ports, ended.apply(until), new Visit(layout.get()));
        walk.start();
    }

    /** One walk over all of them, by one ring. */
    private final class Visit implements PacedWalk.Visitor {
        private final Ring by;
        private final QuorumSpec spec;
        private final ReadRepair repair = new ReadRepair(settings, ports);
        private long left;

        Visit(Layout asOf) {
            this.by = asOf.ring();
            this.spec = asOf.spec();
        }

        @Override
        public boolean wants(String key) {
            return true;
        }

        @Override
        public Future<?> visit(List<Replicas.Held> records, PacedWalk.Part part) {
            return PacedWalk.each(records, own -> visit(own, part));
        }

        private Future<Void> visit(Replicas.Held own, PacedWalk.Part part) {
            String key = own.record().key();
            List<String> nodes = by.replicas(key).nodes();
            int required = Math.min(nodes.size(), spec.n() - spec.w() + 1);
            ReadTally tally = new ReadTally(key, nodes, Math.max(1, required), settings.policy());
            long until = ports.nanosIn(settings.peerTimeoutMillis());
            List<Future<Record>> answers = new ArrayList<>(nodes.size());
            for (String node : nodes) {
                if (node.equals(settings.self()) || ports.replicas().isUp(node)) {
                    answers.add(ports.replicas().fetch(node, key, own, until).onSuccess(theirs -> {
                        tally.answered(node, theirs);
                        if (theirs != null && !theirs.equals(own.record())) {
                            part.answered(theirs.line().length);
                        }
                    }));
                }
            }
            return Future.join(answers).transform(ended -> decide(tally, own)).transform(decided -> {
                left += decided.succeeded() && decided.result() ? 0 : 1;
                return Future.succeededFuture();
            });
        }

        /** Yields whether the record is gone. */
        private Future<Boolean> decide(ReadTally tally, Replicas.Held own) {
            if (tally.verdict() != Verdict.MET || isDone() || !ports.clock().isConfirmed()) {
                return Future.succeededFuture(false);
            }
            RepairPlan plan = tally.repairPlan();
            if (plan.merged() == null
                    || settings.retention()
                            .isForgettable(plan.merged(), ports.clock().wallMillis())) {
                return forget.apply(own).onSuccess(gone -> {
                    if (gone) {
                        ports.listener().forgotten();
                    }
                });
            }
            // Once all replicas know for how long it is needed, none comes to it again before that.
            plan.stale().forEach(node -> repair.send(node, plan.merged()));
            return Future.succeededFuture(false);
        }

        @Override
        public void giveUp(Set<String> nodes) {
            // Nobody is said to have failed: what is left now has its turn with the next walk.
        }

        /** During a move the next replicas may hold what nobody asks them about. */
        @Override
        public boolean isDone() {
            return layout.get().ring() != by || layout.get().isMoving();
        }

        @Override
        public void ended(boolean whole) {
            waiting = left;
            start();
        }
    }
}
