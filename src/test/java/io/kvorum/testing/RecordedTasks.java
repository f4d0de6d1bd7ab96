package io.kvorum.testing;

import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.task.Tasks;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A fake of {@link Tasks} that records the progress that background tasks report. */
public final class RecordedTasks implements Tasks {
    /** All tasks, in the order in which they began. */
    public final List<RecordedTask> all = new ArrayList<>();
    /** Supplies the future that a task awaits after each step. Replace it to throttle or pause the tasks. */
    public Supplier<Future<Void>> permit = Future::succeededFuture;

    /** The reports of one task. */
    public final class RecordedTask implements Task {
        public final TaskKind kind;

        /** The progress reported at each step, as a fraction of the whole task. */
        public final List<Double> progress = new ArrayList<>();

        /** The total of the bytes reported. */
        public long bytes;

        public int failures;
        public boolean hasEnded;

        RecordedTask(TaskKind kind) {
            this.kind = kind;
        }

        @Override
        public Future<Void> advanced(double share, long moreBytes) {
            progress.add(share);
            bytes += moreBytes;
            return permit.get();
        }

        @Override
        public void failed() {
            failures++;
        }

        @Override
        public void end() {
            hasEnded = true;
        }
    }

    @Override
    public Task begin(TaskKind kind) {
        RecordedTask task = new RecordedTask(kind);
        all.add(task);
        return task;
    }
}
