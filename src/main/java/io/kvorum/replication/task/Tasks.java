package io.kvorum.replication.task;

/** The long tasks of one node, which uses them on the coordinator's loop, or those of one command. */
@FunctionalInterface
public interface Tasks {
    /** Registers a task that has just begun, or resumes. It is shown until it ends, also while it waits to retry. */
    Task begin(TaskKind kind);
}
