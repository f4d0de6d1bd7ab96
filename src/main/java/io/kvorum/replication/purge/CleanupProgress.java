package io.kvorum.replication.purge;

import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.task.Tasks;
import io.vertx.core.Future;

/** The task of a {@link Cleanup}, which lasts across its passes for as long as there are records to remove. */
final class CleanupProgress {
    private final Tasks tasks;
    /** Null while there is nothing to show. */
    private Task task;

    private double total;
    private double left;

    CleanupProgress(Tasks tasks) {
        this.tasks = tasks;
    }

    /**
     * Notes how many records there are to remove.
     *
     * @param original an estimate of that number before any were removed, perhaps before a restart
     */
    void counted(double remaining, double original) {
        left = remaining;
        total = Math.max(total, Math.max(remaining, original));
    }

    /** Reports a step that removed so many records, and completes when the next step may follow. */
    Future<Void> advanced(long records, long bytes) {
        show();
        left = Math.max(0, left - records);
        return task.advanced(total == 0 ? Double.NaN : 1 - left / total, bytes);
    }

    /** Notes that a pass has ended. If the task is still shown, the next pass repeats its steps. */
    void passEnded() {
        if (task != null) {
            task.failed();
        }
    }

    boolean isShown() {
        return task != null;
    }

    /** Shows the task, even if it has not advanced. */
    void show() {
        if (task == null) {
            task = tasks.begin(TaskKind.CLEANUP);
        }
    }

    void end() {
        if (task != null) {
            task.end();
        }
        task = null;
        total = 0;
        left = 0;
    }
}
