/**
 * The commands that inspect a cluster, change its members or layout, and wait for such a change.
 *
 * <h2>Status in a large cluster</h2>
 *
 * <p>Nodes are in natural order, with {@code node2} before {@code node10}. In status, the console and the log, nodes
 * with the same finding share a line, and a list of more than six names three. {@code -o json} has all of them. From
 * six members on, one line sums up those that are down:
 *
 * <pre>
 * 17 of 48 members are down: all 16 nodes of zone eu-3; node17.
 * </pre>
 *
 * <p>With more than six members, the log reports the peers that failed or returned during one round of pings in one
 * line, and omits first contacts.
 *
 * <h2>Waiting for a change</h2>
 *
 * <p>With {@code --wait}, the commands follow these rules:
 *
 * <ul>
 *   <li>They wait while keys are being copied. After ten minutes without progress, which only nodes from 0.6.0 on
 *       report, or after {@code --wait-seconds} in all, they exit with 5 ({@code still_waiting}), but the change
 *       continues. A cancelled move gives 4 ({@code cancelled}). A copy that has started over makes progress only once
 *       it passes its earlier share.
 *   <li>They do not wait for a dead member that the change does not need. If all that is left needs one, they exit with
 *       5 after 30 seconds, and name it.
 *   <li>{@code set} keeps retrying while an id is unknown or too many nodes are down, and reports that refusal if time
 *       runs out.
 *   <li>All members get the same credentials, and a rejection ends the wait.
 * </ul>
 */
package io.kvorum.cli.cluster;
