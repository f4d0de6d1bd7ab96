package io.kvorum.replication.purge;

import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Scope;
import io.kvorum.replication.digest.OccupiedRanges;
import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RangeKeys;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** One attempt to remove all records that a layout assigns to other nodes, in the steps that {@link Cleanup} lists. */
final class CleanupPass implements PacedWalk.Visitor {
    /** The table is seldom behind or full for long, and a new pass would have to compare again. */
    private static final int STEP_ATTEMPTS = 300;

    private static final long RETRY_MILLIS = 1_000;

    /** The storage keeps the position of a bulk removal, so its pages need no real cursor. */
    private static final String MORE = "";

    private final BackgroundContext context;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Scope scope;
    private final Cleanup.Host host;
    private final Layout by;
    private final CleanupProgress progress;
    private final KeyRanges lost;
    private final Handover handover;
    private final Promise<Outcome> outcome = Promise.promise();
    /** Null if no digests are compared. */
    private CleanupComparison comparison;
    /** Null before the scan. */
    private PacedWalk walk;
    /** The ranges that hold records, but could not be compared with all their replicas. */
    private KeyRanges postponed = KeyRanges.NONE;

    private int keys;
    private long confirmedLeft = BulkRemoval.Step.COUNTING;
    private long removedSingly;
    private long removed;
    private long unreported;
    private long unreportedBytes;

    /**
     * How a pass has ended.
     *
     * @param isWaiting whether the pass only found replicas unavailable, or removed records and had to postpone others
     * @param unavailable the replicas that could not be compared
     */
    record Outcome(boolean isWaiting, Set<String> unavailable) {}

    CleanupPass(BackgroundContext context, Cleanup.Host host, Layout by, CleanupProgress progress) {

        this.context = context;
        this.settings = context.settings();
        this.ports = context.ports();
        this.scope = context.scope();
        this.host = host;
        this.by = by;
        this.progress = progress;
        this.lost = KeyRanges.ALL.minus(by.ring().rangesOf(settings.self()));
        this.handover = new Handover(settings, ports, by.ring());
    }

    /**
     * Yields the outcome. Never fails.
     *
     * @param doubtful the replicas that were unavailable in the previous pass
     */
    Future<Outcome> run(Set<String> doubtful) {
        Future<Boolean> scanned = requireConfirmed()
                .compose(confirmed -> scope.guard(host.storage().liveKeys()))
                .compose(count -> {
                    keys = count;
                    return keys < settings.busy().sections()
                            ? Future.succeededFuture(KeyRanges.NONE)
                            : OccupiedRanges.find(scope, host.digests(), lost);
                })
                .compose(occupied -> occupied.isEmpty() ? scan(this::nextOfAll) : compare(occupied, doubtful))
                .otherwise(false);
        scope.guard(scanned).onSuccess(this::ended);
        return outcome.future();
    }

    /**
     * Whether records may still be removed. Called on the store's thread. The layout is replaced before any part of this
     * node acts on a new member list, so no removal follows a read that was made under that list.
     */
    @SuppressWarnings("ReferenceEquality") // a layout that has changed and changed back is a new object
    private boolean isAllowed() {
        return scope.isOpen() && host.layout().get() == by;
    }

    private Future<Void> requireConfirmed() {
        return host.isConfirmed().getAsBoolean()
                ? Future.succeededFuture()
                : Future.failedFuture("This node's files may be old");
    }

    private Future<Boolean> compare(KeyRanges occupied, Set<String> doubtful) {
        comparison = new CleanupComparison(context, host, by.ring(), occupied, keys, () -> progress.advanced(0, 0));
        return host.storage()
                .beginBulkRemoval(lost, this::isAllowed)
                .compose(number -> comparison.run(doubtful).compose(compared -> {
                    postponed = occupied.minus(comparison.compared());
                    if (comparison.compared().isEmpty()) {
                        return Future.succeededFuture(true);
                    }
                    KeyRanges ranges = lost.minus(postponed);
                    return scan((wanted, cursor) -> removeNext(number, ranges, 1));
                }));
    }

    private Future<Boolean> scan(RecordWalk records) {
        walk = new PacedWalk(context, records, this);
        return walk.run();
    }

    private Future<RecordWalk.Page> nextOfAll(Predicate<String> wanted, String cursor) {
        return requireConfirmed().compose(confirmed -> host.storage().walk(wanted, cursor));
    }

    private Future<RecordWalk.Page> removeNext(long number, KeyRanges ranges, int attempt) {
        if (!comparison.isValid()) {
            return Future.failedFuture("A replica has lost data since it was compared");
        }
        BulkRemoval.Request request = new BulkRemoval.Request(
                number, ranges, comparison::isConfirmed, host.kept().get());
        return requireConfirmed()
                .compose(confirmed -> host.storage().removeNext(request))
                .map(this::pageOf)
                .recover(failure -> mayClear(failure) && attempt < STEP_ATTEMPTS
                        ? scope.delay(RETRY_MILLIS).compose(paused -> removeNext(number, ranges, attempt + 1))
                        : Future.failedFuture(failure));
    }

    private static boolean mayClear(Throwable failure) {
        return ReplicaFailures.isTransient(failure) || ReplicaFailures.isFull(failure);
    }

    private RecordWalk.Page pageOf(BulkRemoval.Step step) {
        if (confirmedLeft == BulkRemoval.Step.COUNTING && step.left() != BulkRemoval.Step.COUNTING) {
            counted(step.left());
        }
        confirmedLeft = step.confirmedLeft();
        noteRemoved(step.removed(), step.removedBytes());
        return new RecordWalk.Page(step.unconfirmed(), step.hasMore() ? MORE : null);
    }

    /** The ranges that nothing has been removed from show how many records the others once had. */
    private void counted(long records) {
        double untouched = 1 - lost.share() + postponed.share();
        double density = Math.max(0, keys - records) / untouched;
        double waiting = density * postponed.share();
        progress.counted(records + waiting, density * comparison.compared().share() + waiting);
    }

    private void noteRemoved(int records, long bytes) {
        removed += records;
        unreported += records;
        unreportedBytes += bytes;
        if (records > 0) {
            ports.listener().removed(records);
        }
    }

    @Override
    public boolean wants(String key) {
        return lost.contains(key);
    }

    @Override
    public Predicate<String> wanted() {
        return new RangeKeys(lost, key -> true);
    }

    @Override
    public Future<?> visit(List<Replicas.DigestedRecord> records, PacedWalk.Part part) {
        return PacedWalk.each(records, own -> handover.toAll(own, part)
                .compose(isHeld -> isHeld && !host.kept().get().test(own.record())
                        ? host.storage().remove(own, this::isAllowed)
                        : Future.succeededFuture(false))
                .onSuccess(isGone -> {
                    if (isGone) {
                        removedSingly++;
                        noteRemoved(1, own.record().line().length);
                    }
                })
                .mapEmpty());
    }

    /** A step that removed nothing is progress only in a bulk removal, which may have to pass many other records. */
    @Override
    public Future<Void> advanced(long visitedBytes) {
        if (unreported == 0 && (comparison == null || !handover.givenUp().isEmpty())) {
            return Future.succeededFuture();
        }
        Future<Void> allowed = progress.advanced(unreported, unreportedBytes);
        unreported = 0;
        unreportedBytes = 0;
        return allowed;
    }

    @Override
    public void giveUp(Set<String> nodes) {
        nodes.forEach(handover::giveUp);
    }

    /** Whether the rest of a bulk removal would only find records that cannot be handed over. */
    @Override
    public boolean isDone() {
        return confirmedLeft == 0
                && !handover.givenUp().isEmpty()
                && comparison.compared().minus(handover.givenUp()).isEmpty();
    }

    private void ended(boolean whole) {
        if (removed > 0) {
            ports.listener().cleanedUp(removed);
        }
        Set<String> unavailable = comparison == null ? Set.of() : comparison.unavailable();
        // A replica that is up but unavailable is receiving its ranges. Waiting for that is no stall of this task.
        if ((walk != null && walk.visited() > removedSingly)
                || (comparison != null && comparison.wasInterrupted())
                || !unavailable.stream().allMatch(ports.replicas()::isUp)) {
            progress.show();
        } else if (whole) {
            progress.end();
        }
        progress.passEnded();
        outcome.complete(new Outcome(walk == null || (removed > 0 && !unavailable.isEmpty()), unavailable));
    }
}
