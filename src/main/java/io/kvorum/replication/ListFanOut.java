package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumSpec;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * One question to the members for the next keys of a list. All are asked but N - R of them, so that every key has R replicas among
 * them; and the others too once one fails, cannot tell of all its keys, or takes longer than is usual. During a move all are asked.
 */
final class ListFanOut {
    /** How often a list looks whether the members that it waits for are known to be down by now. */
    private static final long LOOK_MILLIS = 100;

    private final KeysRequest question;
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
    /** Null unless the list may be partial. */
    private Runnable whenIncomplete;

    private long giveUpNanos;

    /**
     * Asks nobody yet.
     *
     * @param order all members, in which they are asked
     * @param required so many replicas of each key must answer
     */
    ListFanOut(
            KeysRequest question,
            long deadlineNanos,
            Layout layout,
            List<String> order,
            ToIntFunction<QuorumSpec> required,
            ReplicationSettings settings,
            ReplicationPorts ports,
            HedgeDelay hedgeDelay) {
        this.question = question;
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
     * Lets the question end with the answers of too few replicas. It waits for a silent member until that is known to be down, or
     * half of the time is gone: the keys may still have to be read.
     *
     * @param incomplete runs before such an answer is given
     */
    void allowPartial(Runnable incomplete) {
        whenIncomplete = incomplete;
        giveUpNanos = ports.nanosIn(ports.millisUntil(deadlineNanos) / 2);
    }

    /** Fails with READ_QUORUM_UNAVAILABLE when some key has too few replicas that answer in time. */
    Future<ListTally.Part> start() {
        int spared = layout.isMoving() ? 0 : Math.min(layout.spec().n(), order.size()) - required;
        for (int i = spared; i < order.size() && !answer.future().isComplete(); i++) {
            askNext();
        }
        if (!answer.future().isComplete()) {
            // Large pages of other lists must not make a small one wait long for a frozen member.
            long silence = settings.busy().silenceMillis();
            long patience =
                    Math.min(hedgeDelay.patienceMillis(silence), Math.min(2 * silence, settings.peerTimeoutMillis()));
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
        ports.replicas().keys(node, question, deadlineNanos).onComplete(ended -> {
            silent.remove(node);
            if (ended.succeeded()) {
                if (!node.equals(settings.self())) {
                    hedgeDelay.answered(node, ports.clock().nanoTime() - since);
                }
                answered(node, ended.result());
            } else {
                lastFailure = ended.cause();
                askNext();
            }
            endOnceAllAnswered();
        });
    }

    private void answered(String node, HeldKeys said) {
        if (answer.future().isComplete()) {
            return;
        }
        tally.answered(node, said);
        // A look at the whole ring costs, and is worth it only where the rest may never answer.
        if (tally.isMet() || ((isImpatient || layout.isMoving()) && tally.isMetAllTheSame())) {
            complete();
        } else if (said.among() != null) {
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
                hedgeDelay.late(node);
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

    /** A list has a long deadline. If this node is isolated, the client spends that time better at another one. */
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
