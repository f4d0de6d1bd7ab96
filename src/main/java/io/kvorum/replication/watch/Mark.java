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
 * One attempt to prove that a view has every write that was acknowledged before the attempt began.
 *
 * <ol>
 *   <li>Ask the view's members for their journal positions, and receive their notices up to there.
 *   <li>Note the keys that are dirty at that point.
 *   <li>A member counts once each of those keys has been settled for it. The mark succeeds when all members count or,
 *       after a short wait for slow members, when the counting members cover every watched key.
 * </ol>
 */
final class Mark {
    /**
     * How long to wait for slow members. That pays, because an id that includes all members survives the restart of one
     * of them.
     */
    private static final long PATIENCE_MILLIS = 800;
    /** The maximum duration of a mark. Marks renew the subscriptions, so a stuck mark must give way to the next. */
    private static final long LIMIT_MILLIS = 10_000;

    private final View view;
    private final WatchContext context;
    private final WatchScope scope;
    private final long began;
    private final long beganMillis;
    private final Promise<Result> result = Promise.promise();
    private final Set<String> silent = new LinkedHashSet<>();
    /** The members that may still count. */
    private final Map<String, Renewal> answered = new TreeMap<>();
    /** For each member that may still count, the noted keys that are not settled yet. */
    private final Map<String, Set<String>> owed = new HashMap<>();

    private Scheduler.Cancellable alarm = () -> {};
    private Throwable lastFailure;
    private boolean isPatient = true;
    /** The {@link View#step} at which the dirty keys were noted; 0 until then. */
    private long noted;

    /**
     * The result of a successful mark.
     *
     * @param began the {@link View#step} at which the mark began
     * @param holding the counting members, each with the key ranges that it serves
     * @param beganMillis the view has read all keys whose values had expired by this time
     * @param changes the position of the view's last change when the mark succeeded
     */
    record Result(
            long began,
            WatchScope scope,
            Map<String, KeyRanges> holding,
            List<Position> positions,
            long beganMillis,
            long changes,
            long stoodNanos) {}

    Mark(View view, WatchContext context) {
        this.view = view;
        this.context = context;
        this.scope = view.scope();
        this.began = view.step();
        this.beganMillis = context.clock().wallMillis();
    }

    /**
     * Runs the mark. Fails with READ_QUORUM_UNAVAILABLE if too few members respond, and with OVERLOADED if the reads
     * take too long.
     */
    Future<Result> start() {
        alarm = context.scheduler().after(PATIENCE_MILLIS, () -> {
            isPatient = false;
            alarm = context.scheduler().after(LIMIT_MILLIS - PATIENCE_MILLIS, this::giveUp);
            advance();
        });
        silent.addAll(view.members());
        for (String node : view.members()) {
            view.subscription(node).renew().onComplete((renewal, failure) -> {
                silent.remove(node);
                if (failure != null) {
                    lastFailure = failure;
                } else if (noted == 0) {
                    answered.put(node, renewal);
                }
                advance();
            });
        }
        checkSilentLater();
        return result.future().onComplete(ended -> alarm.cancel());
    }

    /**
     * Stops waiting for suspected members while followers are arriving. A client that failed over from a frozen member
     * must not wait for that same member here.
     */
    private void checkSilentLater() {
        context.scheduler().after(context.settings().busy().silenceMillis() / 2, () -> {
            if (result.future().isComplete() || !isPatient || silent.isEmpty()) {
                return;
            }
            if (view.followers().areArriving() && List.copyOf(silent).stream().allMatch(context.cluster()::isSilent)) {
                isPatient = false;
                advance();
            } else {
                checkSilentLater();
            }
        });
    }

    /** Fails the mark with NOT_READY. */
    void cancel() {
        result.tryFail(new KvorumException(FailureCode.NOT_READY, "The cluster's membership has changed"));
    }

    /** Whether the mark is still waiting for members' responses, notices or sweeps. */
    boolean isListening() {
        return noted == 0;
    }

    /** Drops a member that the view has lost track of. */
    void forget(String node) {
        if (answered.remove(node) != null) {
            advance();
        }
    }

    /**
     * Drops a member whose journal has been replaced, because no poll will reach its position in the old journal. If
     * the other members do not suffice, the mark fails with NOT_READY, so that the next mark subscribes again at once.
     */
    void journalReplaced(String node) {
        if (answered.remove(node) == null) {
            return;
        }
        if (scope.isCoveredBy(holding(answered.keySet()))) {
            advance();
        } else {
            result.tryFail(new KvorumException(
                    FailureCode.NOT_READY,
                    "The watch is catching up with " + node + ", which has restarted or taken over more keys"));
        }
    }

    /**
     * Notes that the view contains everything that a replica held of the key at some time.
     *
     * @param since a {@link View#step} that is no later than that time
     */
    void settled(String key, String node, long since) {
        Set<String> keys = owed.get(node);
        if (keys != null && since > noted && keys.remove(key) && keys.isEmpty()) {
            // Deferred, because the dirty key is in the middle of an update.
            context.scheduler().soon(this::advance);
        }
    }

    /** Proceeds as far as the responses so far allow. */
    void advance() {
        if (result.future().isComplete()) {
            return;
        }
        if (noted == 0) {
            List<String> heard = answered.keySet().stream()
                    .filter(node -> view.subscription(node).hasHeard(answered.get(node)))
                    .toList();
            if (!isEnough(heard, answered.size() + silent.size())) {
                answered.keySet().stream()
                        .filter(node -> !heard.contains(node))
                        .forEach(node -> view.subscription(node).feed().advanceAfterPoll(this));
                failIfHopeless();
                return;
            }
            answered.keySet().retainAll(heard);
            silent.clear();
            noteDirtyKeys();
        }
        List<String> counting = answered.keySet().stream()
                .filter(node -> owed.get(node).isEmpty())
                .toList();
        if (isEnough(counting, answered.size())) {
            stand(counting);
        } else {
            failIfHopeless();
        }
    }

    private boolean isEnough(List<String> members, int possible) {
        return (members.size() == possible || !isPatient) && scope.isCoveredBy(holding(members));
    }

    private Map<String, KeyRanges> holding(Collection<String> members) {
        Map<String, KeyRanges> holding = new LinkedHashMap<>();
        members.forEach(node -> holding.put(node, view.subscription(node).holding()));
        return holding;
    }

    private void noteDirtyKeys() {
        view.readExpired();
        noted = view.step();
        answered.keySet().forEach(node -> owed.put(node, new HashSet<>()));
        for (DirtyKey key : view.dirtyKeys()) {
            if (key.isBeingRead() || answered.keySet().stream().anyMatch(key::isDirtyFor)) {
                for (String node : key.dirtyForAll()) {
                    if (owed.containsKey(node)) {
                        owed.get(node).add(key.held().key);
                    }
                }
                key.advance();
            }
        }
    }

    private void stand(List<String> counting) {
        List<Position> positions = counting.stream()
                .map(node -> new Position(
                        answered.get(node).journal(), answered.get(node).position()))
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

    private void failIfHopeless() {
        if (silent.isEmpty() && !scope.isCoveredBy(holding(answered.keySet()))) {
            result.fail(new KvorumException(
                    FailureCode.READ_QUORUM_UNAVAILABLE,
                    "Too few replicas are available for the watch: needed " + scope.required() + ", but "
                            + (answered.isEmpty() ? "none" : "only " + ListFormat.format(answered.keySet()))
                            + " responded successfully"
                            + (lastFailure == null ? "" : ". Last error: " + lastFailure.getMessage()),
                    Map.of("required", scope.layout().spec().monotonicR())));
        }
    }

    private void giveUp() {
        result.tryFail(new KvorumException(
                FailureCode.OVERLOADED,
                "Timed out after " + LIMIT_MILLIS / 1_000
                        + " seconds while fetching the watched keys. If this persists, watch fewer keys"));
    }
}
