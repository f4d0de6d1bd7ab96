package io.kvorum.replication.purge;

import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.Layout;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.members.KeyHolders;
import io.kvorum.replication.purge.PurgeRequest.Tombstone;
import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.replication.walk.ScanPace;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Removes tombstones that have been kept long enough, from all their holders at once ({@link KeyHolders}). A node that
 * still held a value which a tombstone superseded would bring that value back. So a tombstone is removed only when every
 * holder has responded that it has this tombstone or nothing for the key, and that no older record can be in transit to
 * it. An unresponsive member keeps in place the tombstones of the keys that it may hold.
 *
 * <p>A member that lacks the tombstone does not need to get it, because no value is left for the tombstone to
 * supersede. So a removal that reached only some members does no harm, and the next scan finishes it.
 *
 * <p>A node that is short of space purges its tombstones early; see {@link EarlyPurge}.
 *
 * <p>Used on the coordinator's loop.
 */
public final class TombstonePurge {
    private static final long MAX_MILLIS = TimeUnit.HOURS.toMillis(1);
    /** The minimum number of scans per retention period, so that no tombstone stays much longer than it must. */
    private static final int WALKS = 10;

    private final BackgroundContext context;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final LongFunction<RecordWalk> tombstones;
    private final Nodes nodes;
    private final Supplier<Future<List<String>>> verifyMembers;
    private final Supplier<KeyHolders> holders;
    private final Supplier<Layout> layout;
    private int walks;
    /** The unresponsive members for which the last scan left tombstones in place. */
    private Set<String> lastSilent = Set.of();

    /** Sends a request to any member, including this node. */
    @FunctionalInterface
    public interface Nodes {
        /** Yields the response that {@link PurgeRequest} describes. */
        Future<List<Boolean>> purge(String node, PurgeRequest request, long deadlineNanos);
    }

    /**
     * Creates the service, which does nothing before {@link #start}.
     *
     * @param tombstones scans this node's records that hold no value and were written before a given time, in
     *     milliseconds since 1970
     * @param verifyMembers yields the members that keep all purges from starting
     * @param holders the holders of keys under the current layout
     * @param layout the current layout
     */
    TombstonePurge(
            BackgroundContext context,
            LongFunction<RecordWalk> tombstones,
            Nodes nodes,
            Supplier<Future<List<String>>> verifyMembers,
            Supplier<KeyHolders> holders,
            Supplier<Layout> layout) {
        this.context = context;
        this.settings = context.settings();
        this.ports = context.ports();
        this.tombstones = tombstones;
        this.nodes = nodes;
        this.verifyMembers = verifyMembers;
        this.holders = holders;
        this.layout = layout;
    }

    /** Schedules the first scan, unless tombstones are kept forever. Called once. */
    public void start() {
        if (settings.retention().isLimited()) {
            context.scope().repeat(pauseMillis(false), this::scanDue);
        }
    }

    private long pauseMillis(boolean soon) {
        Retention retention = settings.retention();
        long millis = Math.min(MAX_MILLIS, retention.keepMillis() / WALKS);
        return soon ? Math.min(millis, 2 * retention.underWayMillis()) : millis;
    }

    /** Yields the pause before the next scan. */
    private Future<Long> scanDue() {
        long deletedBefore = ports.clock().wallMillis() - settings.retention().keepMillis();
        KeyHolders all = holders.get();
        int turn = walks++;
        Visit visit = new Visit(settings.retention(), permit(), key -> hasTurn(all, key, turn));
        return new PacedWalk(context, tombstones.apply(deletedBefore), visit, pace(pauseMillis(false)))
                .run()
                .map(whole -> walked(visit));
    }

    /**
     * Whether this node handles the key in this scan. A key's replicas take turns, so that they do not all request the
     * same purge, and each eventually reaches the tombstones that the others lack.
     */
    private boolean hasTurn(KeyHolders all, String key, int turn) {
        List<String> replicas = all.replicas(key);
        return !replicas.isEmpty() && replicas.get(turn % replicas.size()).equals(settings.self());
    }

    private ScanPace pace(long everyMillis) {
        return ScanPace.ofAgreedPurge(everyMillis, settings.peerTimeoutMillis());
    }

    private PurgePermit permit() {
        return new PurgePermit(
                verifyMembers, holders, PurgePermit.down(layout.get().ring().nodes(), ports));
    }

    private long walked(Visit visit) {
        Set<String> silent = visit.permit.awaited();
        if (visit.removed > 0 || !silent.equals(lastSilent)) {
            ports.listener().purgeEnded(visit.removed, silent, PurgePermit.down(silent, ports));
        }
        lastSilent = silent;
        // Retry soon after a blocked scan. A member that does not respond has usually just received an old record.
        return pauseMillis(visit.isDone() || !silent.isEmpty());
    }

    /** Purges the given tombstones under a different retention. Never fails. */
    Future<Void> scan(RecordWalk records, Predicate<String> wanted, Retention retention) {
        PurgePermit permit = permit();
        Visit visit = new Visit(retention, permit, wanted.and(permit.notHeldBack()));
        return new PacedWalk(context, records, visit, pace(ExpiredRecordPurge.EVERY_MILLIS))
                .run()
                .mapEmpty();
    }

    /** One scan over the tombstones, under one ring. */
    private final class Visit implements PacedWalk.Visitor {
        private final Ring by = layout.get().ring();
        private final Retention retention;
        private final Predicate<String> wanted;
        private final PurgePermit permit;
        private long removed;

        Visit(Retention retention, PurgePermit permit, Predicate<String> wanted) {
            this.permit = permit;
            this.retention = retention;
            this.wanted = wanted;
        }

        /**
         * Whether the ring still names all the nodes that must agree. During a move, joining nodes hold records too.
         */
        private boolean isInForce() {
            return layout.get().ring() == by && !layout.get().isMoving();
        }

        @Override
        public boolean wants(String key) {
            return wanted.test(key);
        }

        @Override
        public Future<?> visit(List<Replicas.DigestedRecord> records, PacedWalk.Part part) {
            long now = ports.clock().wallMillis();
            List<Replicas.DigestedRecord> due = records.stream()
                    .filter(held -> retention.hasExpired(held.record(), now))
                    .toList();
            if (due.isEmpty()) {
                return Future.succeededFuture();
            }
            return permit.whenGranted(due, part, (free, of) -> ask(identify(free), false, of, part)
                    .compose(answers -> remove(answers.agreed(), of, part)));
        }

        private List<Tombstone> identify(List<Replicas.DigestedRecord> records) {
            return records.stream()
                    .map(held -> new Tombstone(
                            held.record().key(),
                            held.digest(),
                            held.record().versioned().latest().millis()))
                    .toList();
        }

        private Future<?> remove(List<Tombstone> agreed, KeyHolders of, PacedWalk.Part part) {
            if (agreed.isEmpty() || !isInForce()) {
                return Future.succeededFuture();
            }
            part.removed();
            return ask(agreed, true, of, part).onSuccess(answers -> {
                int gone = answers.removed(of);
                removed += gone;
                ports.listener().purged(gone);
            });
        }

        private Future<PurgeAnswers<Tombstone>> ask(
                List<Tombstone> all, boolean remove, KeyHolders of, PacedWalk.Part part) {
            long until = ports.nanosIn(settings.peerTimeoutMillis());
            return new PurgeAnswers<>(all, Tombstone::key)
                    .collect(
                            of,
                            part,
                            (node, its) -> nodes.purge(node, new PurgeRequest(its, remove, of.exclusion()), until));
        }

        @Override
        public void giveUp(Set<String> failed) {
            permit.giveUp(failed);
        }

        @Override
        public boolean isDone() {
            return permit.isRefused() || !isInForce();
        }
    }
}
