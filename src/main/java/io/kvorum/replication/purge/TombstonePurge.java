package io.kvorum.replication.purge;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.Layout;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.purge.PurgeRequest.Tombstone;
import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Removes tombstones that have been kept long enough, from all members at once: a node that still held what one of them
 * superseded would bring it back. So it goes only when every member has answered that it holds this tombstone of the key, or
 * nothing, and that nothing older can be under way to it. A member that is silent keeps all tombstones in place.
 *
 * <p>Who does not hold the tombstone need not get it: nothing is left that it would have to supersede. So a removal that
 * reached only some members is finished by the next walk, and does no harm meanwhile.
 *
 * <p>A node that is short of room asks for its tombstones early; see {@link EarlyPurge}.
 *
 * <p>Used on the coordinator's loop.
 */
public final class TombstonePurge {
    private static final long MAX_MILLIS = TimeUnit.HOURS.toMillis(1);
    /** Walks while a tombstone becomes old enough: none stays much longer than it has to. */
    private static final int WALKS = 10;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final LongFunction<RecordWalk> tombstones;
    private final Nodes nodes;
    private final Supplier<Future<List<String>>> verifyMembers;
    private final Supplier<Layout> layout;
    private Scheduler.Cancellable next = () -> {};
    private PacedWalk walk;
    private int walks;
    /** Those without whom the last walk removed nothing. */
    private Set<String> lastSilent = Set.of();

    /** Leads to every member, this node included. */
    @FunctionalInterface
    public interface Nodes {
        /** Yields what {@link PurgeRequest} says. */
        Future<List<Boolean>> purge(String node, PurgeRequest request, long deadlineNanos);
    }

    /**
     * @param tombstones leads over those of this node's records that hold no value and were written before a time, in milliseconds
     *     since 1970
     * @param verifyMembers see {@code PurgeStatuses.verifyAndInheritAge}
     * @param layout the one in force
     */
    TombstonePurge(
            ReplicationSettings settings,
            ReplicationPorts ports,
            LongFunction<RecordWalk> tombstones,
            Nodes nodes,
            Supplier<Future<List<String>>> verifyMembers,
            Supplier<Layout> layout) {
        this.settings = settings;
        this.ports = ports;
        this.tombstones = tombstones;
        this.nodes = nodes;
        this.verifyMembers = verifyMembers;
        this.layout = layout;
    }

    /** Begins to look for old tombstones, unless they are kept for ever; to be called once. */
    public void start() {
        if (settings.retention().isLimited()) {
            later(false);
        }
    }

    /** Removes nothing more. */
    public void stop() {
        next.cancel();
        if (walk != null) {
            walk.stop();
        }
    }

    private void later(boolean soon) {
        Retention retention = settings.retention();
        long millis = Math.min(MAX_MILLIS, retention.keepMillis() / WALKS);
        next = ports.scheduler().after(soon ? Math.min(millis, 2 * retention.underWayMillis()) : millis, this::begin);
    }

    private void begin() {
        long deletedBefore = ports.clock().wallMillis() - settings.retention().keepMillis();
        Ring ring = layout.get().ring();
        int turn = walks++;
        walk = new PacedWalk(
                ports,
                tombstones.apply(deletedBefore),
                new Visit(ring, settings.retention(), key -> hasTurn(ring, key, turn), this::walked));
        walk.start();
    }

    /** A key's replicas take turns, so that not all ask for the same, and each of them comes to what the others lack. */
    private boolean hasTurn(Ring ring, String key, int turn) {
        List<String> replicas = ring.replicas(key).nodes();
        return !replicas.isEmpty() && replicas.get(turn % replicas.size()).equals(settings.self());
    }

    private void walked(Visit visit) {
        if (visit.removed > 0 || !visit.silent.equals(lastSilent)) {
            ports.listener().purgeEnded(visit.removed, visit.silent);
        }
        lastSilent = visit.silent;
        // A member that does not answer has usually just received an old record.
        later(visit.isDone());
    }

    /** A walk, not yet started, that purges these tombstones by another retention. */
    PacedWalk walkOf(RecordWalk records, Predicate<String> wanted, Retention retention, Runnable ended) {
        return new PacedWalk(ports, records, new Visit(layout.get().ring(), retention, wanted, visit -> ended.run()));
    }

    /** One walk over all tombstones, by one ring. */
    private final class Visit implements PacedWalk.Visitor {
        private final Ring by;
        private final Retention retention;
        private final Predicate<String> wanted;
        private final Consumer<Visit> whenEnded;
        private final Set<String> silent = new TreeSet<>();
        private final PurgePermit permit = new PurgePermit(verifyMembers);
        private long removed;

        Visit(Ring by, Retention retention, Predicate<String> wanted, Consumer<Visit> whenEnded) {
            this.by = by;
            this.retention = retention;
            this.wanted = wanted;
            this.whenEnded = whenEnded;
        }

        /** Whether all who have to agree are still those who are asked. During a move, joining nodes hold records too. */
        private boolean isInForce() {
            return layout.get().ring() == by && !layout.get().isMoving();
        }

        @Override
        public boolean wants(String key) {
            return wanted.test(key);
        }

        @Override
        public Future<?> visit(List<Replicas.Held> records, PacedWalk.Part part) {
            long now = ports.clock().wallMillis();
            List<Tombstone> ended = records.stream()
                    .filter(held -> retention.hasExpired(held.record(), now))
                    .map(held -> new Tombstone(
                            held.record().key(),
                            held.digest(),
                            held.record().versioned().latest().millis()))
                    .toList();
            if (ended.isEmpty()) {
                return Future.succeededFuture();
            }
            return permit.whenGranted(part, () -> askAll(new PurgeRequest(ended, false), part)
                    .compose(answers -> remove(answers.agreed(ended), part)));
        }

        private Future<?> remove(List<Tombstone> agreed, PacedWalk.Part part) {
            if (agreed.isEmpty() || !isInForce()) {
                return Future.succeededFuture();
            }
            return askAll(new PurgeRequest(agreed, true), part).onSuccess(answers -> {
                int gone = answers.removed(agreed.stream().map(Tombstone::key).toList());
                removed += gone;
                ports.listener().purged(gone);
            });
        }

        private Future<PurgeAnswers> askAll(PurgeRequest request, PacedWalk.Part part) {
            long until = ports.nanosIn(settings.peerTimeoutMillis());
            return PurgeAnswers.askAll(by, part, node -> nodes.purge(node, request, until));
        }

        /** Without them no tombstone can go. */
        @Override
        public void giveUp(Set<String> failed) {
            silent.addAll(failed);
        }

        @Override
        public boolean isDone() {
            return !silent.isEmpty() || !isInForce();
        }

        @Override
        public void ended(boolean whole) {
            whenEnded.accept(this);
        }
    }
}
