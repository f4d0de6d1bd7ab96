package io.kvorum.cli.command;

import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.task.ReportedTasks;
import io.kvorum.replication.task.RunningTasks;
import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A backup or restore that runs in this process. It reports its progress to a node every few seconds, and keeps to the
 * rate limit that the node responds with. A report that fails changes nothing, so the last known limit stays in force.
 * Callable from any thread.
 */
final class CommandTask implements Task {
    /**
     * The task's dependencies.
     *
     * @param loop an event loop, whose {@link Scheduler#soon} is callable from any thread
     * @param node sends a report, and completes on that loop within a few seconds
     */
    record Ports(Clock clock, Scheduler loop, Function<JsonObject, Future<JsonObject>> node) {}

    private final long id;
    private final TaskKind kind;
    private final Ports ports;
    private final RunningTasks tasks;
    private final Task task;
    private final Promise<Void> firstReport = Promise.promise();

    private Future<?> lastReport = Future.succeededFuture();
    private Scheduler.Cancellable nextReport = () -> {};
    private boolean wasAccepted;
    /** Null until the task ends. */
    private Future<Void> finished;

    private CommandTask(long id, TaskKind kind, Ports ports) {
        this.id = id;
        this.kind = kind;
        this.ports = ports;
        this.tasks = new RunningTasks(ports.clock(), ports.loop());
        this.task = tasks.begin(kind);
    }

    /** Begins a task whose id no other run of this account uses. */
    static CommandTask begin(long id, TaskKind kind, Ports ports) {
        CommandTask begun = new CommandTask(id, kind, ports);
        ports.loop().soon(begun::report);
        return begun;
    }

    /** The first steps wait for the first response, because until then the limit is unknown. */
    @Override
    public Future<Void> advanced(double share, long bytes) {
        return onLoop(() -> firstReport.future().compose(answered -> task.advanced(share, bytes)));
    }

    @Override
    public void failed() {
        ports.loop().soon(task::failed);
    }

    @Override
    public void end() {
        finish();
    }

    /** Ends the task, and completes when the node has been told or has failed to respond. Never fails. */
    Future<Void> finish() {
        return onLoop(() -> {
            if (finished == null) {
                Promise<Void> told = Promise.promise();
                finished = told.future();
                nextReport.cancel();
                // A report that arrived after the last one would bring the task back.
                lastReport.transform(sent -> reportEnd()).onComplete(sent -> told.complete());
            }
            return finished;
        });
    }

    private Future<JsonObject> reportEnd() {
        return wasAccepted
                ? ports.node().apply(JsonObject.of("id", id, "kind", kind.wireName(), "ended", true))
                : Future.succeededFuture();
    }

    private Future<Void> onLoop(Supplier<Future<Void>> work) {
        Promise<Void> done = Promise.promise();
        ports.loop().soon(() -> work.get().onComplete(done));
        return done.future();
    }

    private void report() {
        TaskStatus status = tasks.statuses().get(0);
        JsonObject report = new JsonObject()
                .put("id", id)
                .put("kind", status.kind())
                .put("done", status.done())
                .put("bytesPerSecond", status.bytesPerSecond())
                .put("secondsLeft", status.secondsLeft())
                .put("idleSeconds", status.idleSeconds())
                .put("throttled", status.throttled());
        lastReport = ports.node().apply(report).andThen(response -> {
            if (response.succeeded()) {
                accepted(response.result());
            }
            firstReport.tryComplete();
            if (finished == null) {
                nextReport = ports.loop().after(ReportedTasks.REPORT_MILLIS, this::report);
            }
        });
    }

    private void accepted(JsonObject response) {
        wasAccepted = true;
        tasks.limit(
                response.getValue("maxBytesPerSecond") instanceof Number limit && limit.longValue() > 0
                        ? OptionalLong.of(limit.longValue())
                        : OptionalLong.empty());
    }
}
