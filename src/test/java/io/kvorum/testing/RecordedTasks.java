package io.kvorum.testing;

import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.task.Tasks;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Tasks that remember what they were told. */
public final class RecordedTasks implements Tasks {
    /** All tasks, in the order in which they began. */
    public final List<Recorded> all = new ArrayList<>();
    /** Gives the permission for each next step. */
    public Supplier<Future<Void>> permit = Future::succeededFuture;

    public final class Recorded implements Task {
        public final TaskKind kind;
        public final List<Double> shares = new ArrayList<>();
        public long bytes;
        public int failures;
        public boolean hasEnded;

        Recorded(TaskKind kind) {
            this.kind = kind;
        }

        @Override
        public Future<Void> advanced(double share, long moreBytes) {
            shares.add(share);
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
        Recorded task = new Recorded(kind);
        all.add(task);
        return task;
    }
}
