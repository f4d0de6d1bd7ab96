package io.kvorum.replication.watch;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.watch.JournalFeed.Renewal;
import io.kvorum.replication.watch.JournalMessages.Position;
import io.kvorum.ring.KeyRanges;
import io.kvorum.text.ListFormat;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One attempt to prove that a view has every write that was acknowledged before the attempt began. Followers get {@code synced} only after
 * such a proof.
 *
 * <p>A view learns of changes from the members' notices, so silence can mean that nothing has changed, or that this node is cut off. And a
 * notice only makes its key <i>dirty</i>: the view has the change once it has read the key. A barrier therefore has two phases:
 *
 * <ol>
 *   <li>It asks the view's members for their journal positions, and <i>listens</i> until their notices up to there have arrived. Whatever
 *       such a member had is now either in the view, or belongs to a dirty key.
 *   <li>It notes the dirty keys, and waits for their reads. A key is <i>settled</i> for a member once the view has all that the member held
 *       of it. Keys that become dirty later do not delay the barrier.
 * </ol>
 *
 * <p>A member <i>counts</i> once all noted keys are settled for it. The barrier succeeds when the counting members <i>cover</i> the watch,
 * which means that they include enough replicas of every watched key to have each acknowledged write. For a short time, each phase also
 * waits for the slower members.
 */
final class SyncBarrier {
    /** How long to wait for slow members. That pays, because an id that includes all members survives the restart of one of them. */
    private static final long SLOW_MEMBERS_MILLIS = 800;
    /** The maximum duration of a barrier. Barriers renew the subscriptions, so a stuck barrier must give way to the next. */
    private static final long TIMEOUT_MILLIS = 10_000;

    private final View view;
    private final WatchContext context;
    /** The watched keys and their replicas when the barrier began. A change of the members cancels the barrier. */
    private final WatchScope scope;
    /** The {@link View#step} at which the barrier began. */
    private final long began;
    /** The wall clock at that moment. */
    private final long beganMillis;
    /** Completes when the barrier ends. {@link #advance} does nothing from then on. */
    private final Promise<Result> result = Promise.promise();

    private Phase phase = Phase.LISTENING;
    /** The members that have neither reported their position nor failed to. Empty while settling. */
    private final Set<String> awaited = new LinkedHashSet<>();
    /** The members that may still count, each with its reported position. None is {@link #awaited}, and none is added while settling. */
    private final Map<String, Renewal> candidates = new TreeMap<>();
    /** For each candidate, the noted keys that are not settled for it yet. Empty while listening, and the sets only shrink afterwards. */
    private final Map<String, Set<String>> unsettledKeys = new HashMap<>();
    /** The {@link View#step} at which the dirty keys were noted. Set when settling begins. */
    private long notedAt;

    /** Whether a phase ends only when all remaining members have completed it. Once false, it stays false. */
    private boolean waitsForSlowMembers = true;
    /** Ends first the wait for slow members, and then the barrier. */
    private Scheduler.Cancellable timer = () -> {};
    /** Why a member last failed to report its position, for the error message; null if none has failed. */
    private Throwable lastFailure;

    private enum Phase {
        /** Waiting for the members' positions, and for their notices or sweeps up to there. */
        LISTENING,
        /** Waiting for the reads of the keys that were dirty when listening ended. */
        SETTLING
    }

    /**
     * The result of a successful barrier.
     *
     * @param began the {@link View#step} at which the barrier began
     * @param holding the counting members, each with the key ranges that it serves
     * @param positions the journal positions of the counting members, from which a follower can resume
     * @param beganMillis the view has read all keys whose values had expired by this time
     * @param changes the position of the view's last change when the barrier succeeded
     * @param succeededNanos when the barrier succeeded, on the monotonic clock
     */
    record Result(
            long began,
            WatchScope scope,
            Map<String, KeyRanges> holding,
            List<Position> positions,
            long beganMillis,
            long changes,
            long succeededNanos) {}

    SyncBarrier(View view, WatchContext context) {
        this.view = view;
        this.context = context;
        this.scope = view.scope();
        this.began = view.step();
        this.beganMillis = context.clock().wallMillis();
    }

    /** Runs the barrier. Fails with READ_QUORUM_UNAVAILABLE if too few members respond, and with OVERLOADED if the reads take too long. */
    Future<Result> start() {
        timer = context.scheduler().after(SLOW_MEMBERS_MILLIS, () -> {
            waitsForSlowMembers = false;
            timer = context.scheduler().after(TIMEOUT_MILLIS - SLOW_MEMBERS_MILLIS, this::timeOut);
            advance();
        });
        awaited.addAll(view.members());
        for (String node : view.members()) {
            view.subscription(node).renew().onComplete((renewal, failure) -> {
                awaited.remove(node);
                if (failure != null) {
                    lastFailure = failure;
                } else if (phase == Phase.LISTENING) {
                    candidates.put(node, renewal);
                }
                advance();
            });
        }
        checkForSuspectsLater();
        return result.future().onComplete(ended -> timer.cancel());
    }

    /**
     * Stops waiting for slow members early if all awaited members are suspected, and followers are arriving. A client that failed over from
     * a frozen member must not wait for that same member here. Checks twice in the time that other requests wait for a silent peer.
     */
    private void checkForSuspectsLater() {
        context.scheduler().after(context.settings().busy().silenceMillis() / 2, () -> {
            if (result.future().isComplete() || !waitsForSlowMembers || awaited.isEmpty()) {
                return;
            }
            if (view.followers().areArriving() && List.copyOf(awaited).stream().allMatch(context.cluster()::isSilent)) {
                waitsForSlowMembers = false;
                advance();
            } else {
                checkForSuspectsLater();
            }
        });
    }

    /** Fails the barrier with NOT_READY. */
    void cancel() {
        result.tryFail(new KvorumException(FailureCode.NOT_READY, "The cluster's membership has changed"));
    }

    /** Whether the barrier is still waiting for members' responses, notices or sweeps. */
    boolean isListening() {
        return phase == Phase.LISTENING;
    }

    /** Drops a member that the view has lost track of. */
    void forget(String node) {
        if (candidates.remove(node) != null) {
            advance();
        }
    }

    /**
     * Drops a member whose journal has been replaced, because no poll will reach its position in the old journal. If
     * the other members do not suffice, the barrier fails with NOT_READY, so that the next one subscribes again at once.
     */
    void journalReplaced(String node) {
        if (candidates.remove(node) == null) {
            return;
        }
        if (coverTheWatch(candidates.keySet())) {
            advance();
        } else {
            result.tryFail(new KvorumException(
                    FailureCode.NOT_READY,
                    "The watch is catching up with " + node + ", which has restarted or taken over more keys"));
        }
    }

    /**
     * Notes that the view contains everything that a replica held of the key at some time. That settles the key only if the time is after
     * the keys were noted.
     *
     * @param since a {@link View#step} that is no later than that time
     */
    void settled(String key, String node, long since) {
        Set<String> keys = unsettledKeys.get(node);
        if (keys == null || since <= notedAt) {
            return;
        }
        if (keys.remove(key) && keys.isEmpty()) {
            // Deferred, because the dirty key is in the middle of an update.
            context.scheduler().soon(this::advance);
        }
    }

    /** Proceeds as far as the responses so far allow. */
    void advance() {
        if (result.future().isComplete()) {
            return;
        }
        if (phase == Phase.LISTENING) {
            List<String> heard = candidates.keySet().stream()
                    .filter(node -> view.subscription(node).hasHeard(candidates.get(node)))
                    .toList();
            if (!canEndPhase(heard, candidates.size() + awaited.size())) {
                awaitPollsOfAllBut(heard);
                failIfTooFewRemain();
                return;
            }
            beginSettling(heard);
        }
        List<String> counting = candidates.keySet().stream()
                .filter(node -> unsettledKeys.get(node).isEmpty())
                .toList();
        if (canEndPhase(counting, candidates.size())) {
            succeed(counting);
        } else {
            failIfTooFewRemain();
        }
    }

    /**
     * Whether the barrier can go on with only the members that have completed the current phase.
     *
     * @param remainingMembers how many members have completed the phase or still may
     */
    private boolean canEndPhase(List<String> completed, int remainingMembers) {
        return (completed.size() == remainingMembers || !waitsForSlowMembers) && coverTheWatch(completed);
    }

    private boolean coverTheWatch(Collection<String> members) {
        return scope.isCoveredBy(holding(members));
    }

    /** The key ranges that each of these members serves. */
    private Map<String, KeyRanges> holding(Collection<String> members) {
        Map<String, KeyRanges> holding = new LinkedHashMap<>();
        members.forEach(node -> holding.put(node, view.subscription(node).holding()));
        return holding;
    }

    private void awaitPollsOfAllBut(List<String> heard) {
        candidates.keySet().stream()
                .filter(node -> !heard.contains(node))
                .forEach(node -> view.subscription(node).feed().advanceAfterPoll(this));
    }

    /** Drops the members that have not been heard, and notes the keys that are expired, being read, or dirty for one of the others. */
    private void beginSettling(List<String> heard) {
        candidates.keySet().retainAll(heard);
        awaited.clear();
        view.load().end();
        view.readExpired();
        notedAt = view.step();
        phase = Phase.SETTLING;
        candidates.keySet().forEach(node -> unsettledKeys.put(node, new HashSet<>()));
        for (DirtyKey key : view.dirtyKeys()) {
            if (key.isBeingRead() || candidates.keySet().stream().anyMatch(key::isDirtyFor)) {
                // Every replica must settle the key, because one that announced nothing may hold a tombstone.
                for (String node : key.dirtyForAll()) {
                    if (unsettledKeys.containsKey(node)) {
                        unsettledKeys.get(node).add(key.held().key);
                    }
                }
                key.advance();
            }
        }
    }

    private void succeed(List<String> counting) {
        List<Position> positions = counting.stream()
                .map(candidates::get)
                .map(renewal -> new Position(renewal.journal(), renewal.position()))
                .toList();
        result.complete(new Result(
                began,
                scope,
                holding(counting),
                positions,
                beganMillis,
                view.keys().changes(),
                context.clock().nanoTime()));
    }

    /** Fails the barrier if the candidates cannot cover the watch, and no further member can become one. */
    private void failIfTooFewRemain() {
        if (awaited.isEmpty() && !coverTheWatch(candidates.keySet())) {
            result.fail(new KvorumException(
                    FailureCode.READ_QUORUM_UNAVAILABLE,
                    "Too few replicas are available for the watch: needed " + scope.required() + ", but "
                            + (candidates.isEmpty() ? "none" : "only " + ListFormat.format(candidates.keySet()))
                            + " responded successfully"
                            + (lastFailure == null ? "" : ". Last error: " + lastFailure.getMessage()),
                    Map.of("required", scope.layout().spec().monotonicR())));
        }
    }

    private void timeOut() {
        result.tryFail(new KvorumException(
                FailureCode.OVERLOADED,
                "Timed out after " + TIMEOUT_MILLIS / 1_000
                        + " seconds while fetching the watched keys. If this persists, watch fewer keys"));
    }
}
