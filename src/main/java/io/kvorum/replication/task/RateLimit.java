package io.kvorum.replication.task;

import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * A token bucket that several tasks share. A task pays for a step after making it, and waits until the step is paid
 * for. Waiting tasks receive equal parts of the tokens, however large their steps are and however many they have in
 * flight. Without a limit, no timer is set. Used on one event loop.
 */
final class RateLimit {
    /** The bucket fills while the tasks work, so that the time of a step counts towards its wait. */
    private static final double BUCKET_SECONDS = 1;

    private final Clock clock;
    private final Scheduler scheduler;
    /** The unpaid steps of each waiting task, oldest first. */
    private final Map<Task, ArrayDeque<Step>> waiting = new LinkedHashMap<>();

    private volatile OptionalLong bytesPerSecond = OptionalLong.empty();
    private long tokens;
    private long filledNanos;
    private Scheduler.Cancellable timer = () -> {};

    private static final class Step {
        final Promise<Void> paid = Promise.promise();
        long unpaidBytes;

        Step(long bytes) {
            unpaidBytes = bytes;
        }
    }

    RateLimit(Clock clock, Scheduler scheduler) {
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /** Empty without a limit. Callable from any thread. */
    OptionalLong bytesPerSecond() {
        return bytesPerSecond;
    }

    /** Changes the limit, also for the steps that are waiting. */
    void set(OptionalLong limit) {
        if (limit.equals(bytesPerSecond)) {
            return;
        }
        List<Step> paid = new ArrayList<>();
        if (bytesPerSecond.isPresent()) {
            fill(paid);
        }
        bytesPerSecond = limit;
        tokens = 0;
        filledNanos = clock.nanoTime();
        if (limit.isEmpty()) {
            waiting.values().forEach(paid::addAll);
            waiting.clear();
        }
        release(paid);
    }

    /** Completes when a step of this size is paid for. */
    Future<Void> pay(Task task, long bytes) {
        if (bytesPerSecond.isEmpty() || bytes <= 0) {
            return Future.succeededFuture();
        }
        List<Step> paid = new ArrayList<>();
        fill(paid);
        Step step = new Step(bytes);
        waiting.computeIfAbsent(task, first -> new ArrayDeque<>()).add(step);
        distribute(paid);
        release(paid);
        return step.paid.future();
    }

    /** Adds the tokens of the time that has passed, and collects the steps that they pay for. */
    private void fill(List<Step> paid) {
        long limit = bytesPerSecond.orElseThrow();
        long now = clock.nanoTime();
        // The cap keeps the sum from overflowing after a long time without tasks.
        tokens += Math.min(Long.MAX_VALUE / 2, Math.round((now - filledNanos) / 1e9 * limit));
        filledNanos = now;
        distribute(paid);
        tokens = Math.min(tokens, (long) (BUCKET_SECONDS * limit));
    }

    private void distribute(List<Step> paid) {
        while (!waiting.isEmpty() && tokens >= waiting.size()) {
            long part = Math.min(tokens / waiting.size(), leastUnpaid());
            tokens -= part * waiting.size();
            for (ArrayDeque<Step> steps : waiting.values()) {
                steps.element().unpaidBytes -= part;
                if (steps.element().unpaidBytes == 0) {
                    paid.add(steps.remove());
                }
            }
            waiting.values().removeIf(ArrayDeque::isEmpty);
        }
    }

    private long leastUnpaid() {
        return waiting.values().stream()
                .mapToLong(steps -> steps.element().unpaidBytes)
                .min()
                .orElseThrow();
    }

    /** Sets the timer first, because a released task may pay for its next step at once. */
    private void release(List<Step> paid) {
        timer.cancel();
        if (!waiting.isEmpty()) {
            double seconds = (double) leastUnpaid() * waiting.size() / bytesPerSecond.orElseThrow();
            timer = scheduler.after((long) Math.ceil(seconds * 1_000), this::wake);
        }
        paid.forEach(step -> step.paid.complete());
    }

    private void wake() {
        List<Step> paid = new ArrayList<>();
        fill(paid);
        release(paid);
    }
}
