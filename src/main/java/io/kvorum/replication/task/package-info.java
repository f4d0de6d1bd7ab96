/**
 * The progress and the rate limit of a node's long tasks, such as a rebuild or a cleanup. Begin at {@code Tasks}.
 *
 * <p>Nothing here affects correctness: a task only reports how far it is, and waits when it is too fast.
 *
 * <p>A node keeps its tasks in {@code RunningTasks}. A command that backs up or restores has an instance of its own, and
 * sends its figures to a node, which shows them through {@code ReportedTasks}.
 *
 * <p>The rate and the time left follow about the last minute. The share includes work done before a restart. A dash
 * marks what is unknown, such as the time left in a task's first seconds, or the share of a transfer below level 7. Of
 * more than six tasks of a kind, the three that are idle or furthest behind are listed.
 *
 * <p>A restore verifies its file, compares it with the cluster if it resumes, and then writes it. Its share and time
 * left are those of the current pass. A scheduled backup stays near 100% while it verifies its file.
 *
 * <p>A task is throttled if it has waited for the rate limit in the last 10 seconds. Computing digests counts as
 * progress. Starting over does not: after two attempts have failed without raising the share, a task is idle until it
 * gets further than one of them.
 *
 * <p>A backup or restore reports to a node every 3 seconds, with the permissions that it already has. It is listed
 * under that node, with its own address in {@code command}. A killed command disappears after 15 seconds. A node keeps
 * 32 reports; beyond that, the account with the most loses one. A report that fails never fails the command.
 *
 * <ul>
 *   <li><b>A node's own tasks share its limit equally</b>, and one may use what the others leave. They count the
 *       records that they receive, repair or remove. A node that serves another's transfer is not limited by its own
 *       setting.
 *   <li><b>Each backup or restore keeps to the limit separately.</b> It takes the limit from the node that it reports
 *       to, and applies it to all that it reads from or writes to the cluster, before compression and replication. It
 *       takes nothing from the nodes' tasks.
 * </ul>
 */
package io.kvorum.replication.task;
