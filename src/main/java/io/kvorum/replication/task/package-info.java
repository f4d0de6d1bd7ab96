/**
 * Tracks the progress and limits the rate of long tasks, such as a rebuild or a cleanup. Start at {@code Tasks}.
 *
 * <p>A node keeps its tasks in {@code RunningTasks}. A backup or restore command has its own instance, and sends its
 * figures to a node's {@code ReportedTasks}.
 *
 * <p>Package rule: uses no subsystem, and never affects correctness. A task only reports progress, and waits when it is
 * too fast.
 *
 * @see <a href="../../../../../../docs/operate/tasks.md">Long tasks</a>
 */
package io.kvorum.replication.task;
