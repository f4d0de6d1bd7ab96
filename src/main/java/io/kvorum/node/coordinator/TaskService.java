package io.kvorum.node.coordinator;

import io.kvorum.bus.HandlerTable;
import io.kvorum.bus.StatusMessages.ReportTask;
import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.port.Clock;
import io.kvorum.replication.task.ReportedTasks;
import io.kvorum.replication.task.RunningTasks;
import io.vertx.core.Future;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The long tasks that a node shows: its own, and those that commands report to it. Used on the coordinator's loop. */
public final class TaskService {
    private final RunningTasks running;
    private final ReportedTasks reported;

    public TaskService(RunningTasks running, Clock clock) {
        this.running = running;
        this.reported = new ReportedTasks(clock);
    }

    /** Registers the handler for the reports of commands. */
    public void addTo(HandlerTable handlers) {
        handlers.on(ReportTask.class, this::take);
    }

    private Future<OptionalLong> take(ReportTask report) {
        if (report.hasEnded()) {
            reported.remove(report.status().command().id());
        } else {
            reported.put(report.account(), report.status());
        }
        return Future.succeededFuture(running.limit());
    }

    /** Callable from any thread. */
    public List<TaskStatus> statuses() {
        return Stream.concat(running.statuses().stream(), reported.statuses().stream())
                .toList();
    }
}
