package io.kvorum.cli.command;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RawClient;
import io.kvorum.port.Clock;
import io.kvorum.replication.task.ReportedTasks;
import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.task.Tasks;
import io.kvorum.runtime.SystemClock;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.VertxScheduler;
import io.vertx.core.Context;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Connects the tasks of a command to its cluster. A task ends with the session at the latest. */
final class CommandTasks implements Tasks {
    private final CommandSession session;
    private final KvClientOptions options;

    CommandTasks(CommandSession session, KvClientOptions options) {
        this.session = session;
        this.options = options;
    }

    @Override
    public Task begin(TaskKind kind) {
        // With a client of their own, reports neither queue behind the command's calls nor use up their retries.
        RawClient client =
                RawClient.http(session.vertx(), options.timeout(Duration.ofMillis(ReportedTasks.REPORT_MILLIS)));
        Clock clock = new SystemClock();
        Context context = VertxContexts.create(session.vertx());
        CommandTask.Ports ports =
                new CommandTask.Ports(clock, new VertxScheduler(session.vertx(), context, clock), client::reportTask);
        CommandTask task = CommandTask.begin(ThreadLocalRandom.current().nextLong(), kind, ports);
        session.beforeClose(task::finish);
        return task;
    }
}
