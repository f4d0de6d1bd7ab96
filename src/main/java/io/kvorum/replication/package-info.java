/**
 * The coordinator, which fans a request out to the key's replicas, tallies their responses, responds to the client and
 * repairs stale replicas. The pure packages make every decision and the ports perform every effect, so a whole cluster
 * of coordinators can run in one thread on virtual time.
 *
 * <p>Each of these subpackages has a {@link io.kvorum.replication.Subsystem}, and may use the subpackages listed before
 * it: {@code transfer}, {@code members}, {@code paxos}, {@code moves}, {@code repair}, {@code quarantine}, {@code purge}.
 * The types that they share are in this package and in {@code walk}, and depend on none of them. Among those types,
 * {@link io.kvorum.replication.Layout} gives a request its preference list and quorum. The subpackages {@code status} and
 * {@code explain} only describe the cluster, and are not subsystems.
 *
 * <p>Package rule: may use Vert.x {@code Future} and {@code Promise} and nothing else of Vert.x; time comes from
 * {@link io.kvorum.port.Clock} and {@link io.kvorum.port.Scheduler}, never from {@code Future.timeout}.
 *
 * <p>Everything here is single-threaded: it is called on, and calls back on, the coordinator's event loop.
 */
package io.kvorum.replication;
