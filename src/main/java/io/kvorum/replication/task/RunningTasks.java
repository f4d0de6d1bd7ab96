package io.kvorum.replication.task;

import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The tasks that are running in this process, which share one rate limit. Used on one event loop, but its figures can be
 * read from any thread.
 */
public final class RunningTasks implements Tasks {
    private final Clock clock;
    private final RateLimit limit;
    private final List<Running> running = new CopyOnWriteArrayList<>();

    /** Starts without a limit. */
    public RunningTasks(Clock clock, Scheduler scheduler) {
        this.clock = clock;
        this.limit = new RateLimit(clock, scheduler);
    }

    @Override
    public Task begin(TaskKind kind) {
        Running task = new Running(TaskProgress.begun(kind, clock.nanoTime()));
        running.add(task);
        return task;
    }

    /** Sets the bytes per second of all tasks together, or lifts the limit. Steps that are waiting follow at once. */
    public void limit(OptionalLong bytesPerSecond) {
        limit.set(bytesPerSecond);
    }

    /** The limit in bytes per second, if there is one. */
    public OptionalLong limit() {
        return limit.bytesPerSecond();
    }

    /** The progress of each task, oldest first. */
    public List<TaskStatus> statuses() {
        return running.stream()
                .map(task -> task.progress.status(clock.nanoTime()))
                .toList();
    }

    private final class Running implements Task {
        private final Attempts attempts = new Attempts();
        private volatile TaskProgress progress;

        Running(TaskProgress progress) {
            this.progress = progress;
        }

        @Override
        public Future<Void> advanced(double share, long bytes) {
            if (attempts.step(share)) {
                publish(progress.advanced(clock.nanoTime(), share, bytes));
            }
            Future<Void> paid = limit.pay(this, bytes);
            if (paid.isComplete()) {
                return paid;
            }
            publish(progress.waitBegun());
            return paid.andThen(done -> publish(progress.waitEnded(clock.nanoTime())));
        }

        private void publish(TaskProgress next) {
            progress = next;
        }

        @Override
        public void failed() {
            attempts.failed();
        }

        @Override
        public void end() {
            running.remove(this);
        }
    }
}
