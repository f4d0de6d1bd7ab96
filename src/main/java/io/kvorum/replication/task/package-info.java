/**
 * The progress and the rate limit of a node's long tasks, such as a rebuild or a cleanup. Begin at {@code Tasks}.
 *
 * <p>Nothing here affects correctness: a task only reports how far it is, and waits when it is too fast.
 *
 * <p>A node keeps its tasks in {@code RunningTasks}. A command that backs up or restores has an instance of its own, and
 * sends its figures to a node, which shows them through {@code ReportedTasks}.
 */
package io.kvorum.replication.task;
