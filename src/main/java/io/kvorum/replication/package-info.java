/**
 * The coordinator, which fans a request out to the key's replicas, tallies their responses and repairs stale replicas.
 * Start at {@code Coordinator}.
 *
 * <p>The subpackages {@code transfer}, {@code members}, {@code paxos}, {@code moves}, {@code repair},
 * {@code quarantine}, {@code exclusion} and {@code purge} each have a {@code Subsystem}, and say which of the others they may use. Their
 * background work gets a {@code BackgroundContext}, and stops when its {@code Scope} closes. Work that can be abandoned
 * earlier runs in a child scope.
 *
 * <p>Package rule: uses only {@code Future} and {@code Promise} of Vert.x, and is called on the coordinator's event
 * loop. All effects go through ports, and time comes from {@code Clock} and {@code Scheduler}, so
 * {@code ReplicationPorts.withDeadline} takes the place of {@code Future.timeout}. A whole cluster can therefore run in
 * one thread on virtual time.
 *
 * @see <a href="../../../../../docs/internals/replication.md">Replication</a>
 */
package io.kvorum.replication;
