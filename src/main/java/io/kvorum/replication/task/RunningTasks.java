package io.kvorum.replication.task;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** The tasks that are running on this node. Used on the coordinator's loop. */
public final class RunningTasks implements Tasks {
    private final List<Running> running = new ArrayList<>();

    @Override
    public Task begin(TaskKind kind) {
        Running task = new Running();
        running.add(task);
        return task;
    }

    private final class Running implements Task {
        @Override
        public Future<Void> advanced(double share, long bytes) {
            return Future.succeededFuture();
        }

        @Override
        public void end() {
            running.remove(this);
        }
    }
}
