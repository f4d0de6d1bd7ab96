package io.kvorum.replication.list;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.HedgeDelay;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.KeysResponse;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * Sends one request for the next keys of a list to the members. All but N - R members are asked, which includes R
 * replicas of every key. The remaining members are asked when a member fails, cannot report all its key ranges, or
 * takes longer than usual. During a move, all members are asked at once.
 */
final class ListFanOut {
    /** How often a list checks whether the members that it waits for have been marked down. */
    private static final long LOOK_MILLIS = 100;

    private final KeysRequest request;
    private final long deadlineNanos;
    private final long silentFromNanos;
    private final Layout layout;
    private final int required;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final HedgeDelay hedgeDelay;
    private final List<String> order;
    private final ListTally tally;
    private final Promise<ListTally.Part> answer = Promise.promise();
    private final TreeSet<String> silent = new TreeSet<>();
    private Scheduler.Cancellable alarm = () -> {};
    private int asked;
    private boolean isImpatient;
    private Throwable lastFailure;
    /** Runs before an incomplete result is returned; null unless the list may be partial. */
    private Runnable whenIncomplete;

    private long giveUpNanos;

    /**
     * Creates the fan-out without sending anything.
     *
     * @param order all members, in the order in which they are asked
     * @param required the number of replicas of each key that must respond
     */
    ListFanOut(
            KeysRequest request,
            long deadlineNanos,
            Layout layout,
            List<String> order,
            ToIntFunction<QuorumSpec> required,
            ReplicationSettings settings,
            ReplicationPorts ports,
            HedgeDelay hedgeDelay) {
        this.request = request;
        this.deadlineNanos = deadlineNanos;
        this.silentFromNanos = ports.nanosIn(settings.busy().silenceMillis());
        this.layout = layout;
        this.required = required.applyAsInt(layout.spec());
        this.settings = settings;
        this.ports = ports;
        this.hedgeDelay = hedgeDelay;
        this.order = order;
        this.tally = new ListTally(settings.self(), layout, required);
    }

    /**
     * Allows the request to end with responses from too few replicas. It then waits for an unresponsive member only
     * until that member is marked down or half of the time has passed, because the keys may still have to be read.
     *
     * @param incomplete runs before such a result is returned
     */
    void allowPartial(Runnable incomplete) {
        whenIncomplete = incomplete;
        giveUpNanos = ports.nanosIn(ports.millisUntil(deadlineNanos) / 2);
    }

    /** Fails with READ_QUORUM_UNAVAILABLE if too few replicas of some key respond in time. */
    Future<ListTally.Part> start() {
        int spared = layout.isMoving() ? 0 : Math.min(layout.spec().n(), order.size()) - required;
        for (int i = spared; i < order.size() && !answer.future().isComplete(); i++) {
            askNext();
        }
        if (!answer.future().isComplete()) {
            // The delay is capped, so that the slow, large pages of other lists do not make a small page wait long for
            // a frozen member.
            long silence = settings.busy().silenceMillis();
            long patience =
                    Math.min(hedgeDelay.delayMillis(silence), Math.min(2 * silence, settings.peerTimeoutMillis()));
            alarm = ports.scheduler().after(patience, this::impatient);
        }
        return answer.future();
    }

    private void askNext() {
        if (asked == order.size()) {
            return;
        }
        String node = order.get(asked++);
        silent.add(node);
        long since = ports.clock().nanoTime();
        ports.replicas().keys(node, request, deadlineNanos).onComplete(ended -> {
            silent.remove(node);
            if (ended.succeeded()) {
                if (!node.equals(settings.self())) {
                    hedgeDelay.responded(node, ports.clock().nanoTime() - since);
                }
                answered(node, ended.result());
            } else {
                lastFailure = ended.cause();
                askNext();
            }
            endOnceAllAnswered();
        });
    }

    private void answered(String node, KeysResponse response) {
        if (answer.future().isComplete()) {
            return;
        }
        tally.answered(node, response);
        // Checking the whole ring is expensive, and only pays if the remaining members may never respond.
        if (tally.isMet() || ((isImpatient || layout.isMoving()) && tally.isMetAllTheSame())) {
            complete();
        } else if (response.among() != null) {
            askNext();
        }
    }

    private void complete() {
        alarm.cancel();
        answer.complete(tally.merged());
    }

    private void impatient() {
        isImpatient = true;
        for (String node : new ArrayList<>(silent)) {
            if (!node.equals(settings.self())) {
                hedgeDelay.recordLate(node);
                ports.listener().hedged(node);
            }
        }
        if (tally.isMetAllTheSame()) {
            complete();
        }
        while (asked < order.size() && !answer.future().isComplete()) {
            askNext();
        }
        lookAtSilent();
    }

    private void lookAtSilent() {
        endOnceAllAnswered();
        if (!answer.future().isComplete() && !ports.isOver(whenIncomplete == null ? deadlineNanos : giveUpNanos)) {
            alarm = ports.scheduler().after(LOOK_MILLIS, this::lookAtSilent);
        }
    }

    private boolean awaitsAnybody() {
        if (whenIncomplete == null || tally.isEmpty()) {
            return !silent.isEmpty() && !isCutOff();
        }
        return !ports.isOver(giveUpNanos)
                && silent.stream()
                        .anyMatch(node ->
                                node.equals(settings.self()) || ports.replicas().isUp(node));
    }

    /**
     * Whether this node appears to be isolated. A list has a long deadline, and the client can use that time better at
     * another node.
     */
    private boolean isCutOff() {
        return ports.isOver(silentFromNanos)
                && silent.stream().noneMatch(ports.replicas()::isUp)
                && 2 * order.stream().filter(ports.replicas()::isUp).count() <= order.size();
    }

    private void endOnceAllAnswered() {
        if (asked < order.size() || answer.future().isComplete() || awaitsAnybody()) {
            return;
        }
        if (tally.isMetAllTheSame()) {
            complete();
        } else if (whenIncomplete != null && !tally.isEmpty()) {
            whenIncomplete.run();
            complete();
        } else {
            alarm.cancel();
            answer.fail(new KvorumException(
                    FailureCode.READ_QUORUM_UNAVAILABLE,
                    "Cannot list all keys because too few replicas responded (" + required + " required per key)"
                            + (lastFailure == null ? "" : ". Last error: " + lastFailure.getMessage()),
                    Map.of("required", required)));
        }
    }
}
