/**
 * Quorum counting: deciding from the replicas' responses whether a request has succeeded.
 *
 * <p>A {@link io.kvorum.quorum.Quorum} says which replicas must respond; during a move, it needs enough of them in each
 * of two layouts. The coordinator feeds each response to a {@link io.kvorum.quorum.WriteTally} or a
 * {@link io.kvorum.quorum.ReadTally}, and can ask for the {@link io.kvorum.quorum.Verdict} at any time. A read tally
 * also merges the responses, and says which replicas need read repair. Tallies know nothing of time or the network, so
 * the caller enforces deadlines.
 *
 * <p>Compare etcd-io/raft {@code quorum/} for the three-valued verdict, and riak_kv {@code riak_kv_get_core} for the
 * tally as a value.
 *
 * <p>Package rule: pure; imports {@code failure} and {@code version}.
 *
 * @see <a href="../../../../../docs/internals/replication.md">Replication</a>
 */
package io.kvorum.quorum;
