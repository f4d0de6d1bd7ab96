package io.kvorum.mutant;

import java.util.List;

/** The progress and the rate limit of long tasks. */
final class TaskMutants {
    private static final String RUNNING = "replication.task.RunningTasksTest";
    private static final String NO_LIMIT = "random clusters have no rate limit";
    private static final String NO_COMMANDS = "random clusters run no commands";

    static final List<Mutant> ALL = List.of(
            Mutant.of("resumed-share-counts-as-speed", "A task that resumes at 60% seems to have done that at once.")
                    .in(
                            "replication/task/TaskProgress.java",
                            "return Slope.startingAt(nanos, done);",
                            "return Slope.startingAt(nanos, 0).with(nanos, done);")
                    .caughtByTest(RUNNING, "nothing depends on the estimate"),
            Mutant.of("throttled-task-stalls", "Waiting for the rate limit counts as making no progress.")
                    .in("replication/task/TaskProgress.java", "waiting > 0 ? 0 : ", "")
                    .caughtByTest(RUNNING, NO_LIMIT),
            Mutant.of("failing-task-never-stalls", "The steps of a task that keeps starting over count as progress.")
                    .in("replication/task/Attempts.java", "++steps > secondLongest", "true")
                    .caughtByTest(RUNNING, "nothing depends on the alert"),
            Mutant.of("limit-for-each-task", "Each task of a node gets the whole rate limit.")
                    .in("replication/task/RateLimit.java", "tokens -= part * waiting.size();", "tokens -= part;")
                    .caughtByTest(RUNNING, NO_LIMIT),
            Mutant.of("raised-limit-waits", "A waiting step keeps the timer of the former limit.")
                    .in(
                            "replication/task/RateLimit.java",
                            "        if (limit.isEmpty()) {\n",
                            "        if (limit.isPresent()) {\n            return;\n        } else {\n")
                    .caughtByTest(RUNNING, NO_LIMIT),
            Mutant.of("killed-command-stays", "The last report of a killed command never expires.")
                    .in("replication/task/ReportedTasks.java", "now - report.nanos() < EXPIRY_NANOS", "true")
                    .caughtByTest("replication.task.ReportedTasksTest", NO_COMMANDS),
            Mutant.of("account-ends-foreign-task", "An account can end the backup that another has reported.")
                    .in("http/cluster/TaskBody.java", "caller + \"/\"", "\"/\"")
                    .caughtByTest("cli.command.CommandTasksNodeTest", NO_COMMANDS));

    private TaskMutants() {}
}
