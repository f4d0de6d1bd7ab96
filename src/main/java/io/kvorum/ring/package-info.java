/**
 * Partitioning by consistent hashing: which nodes are the replicas of each key.
 *
 * <p>Keys hash onto a ring of 2^32 positions. Each node has many positions on the ring, its tokens or <em>virtual
 * nodes</em>. {@link io.kvorum.ring.Placement} builds a {@link io.kvorum.ring.Ring} from
 * {@link io.kvorum.ring.RingMembers}, and the ring maps a key to its {@link io.kvorum.ring.PreferenceList}. If the
 * members have zones, that list is spread across them. {@link io.kvorum.ring.KeyRanges} are stretches of the ring, such
 * as those that a node gains when the members change.
 *
 * <p>Source: DeCandia et al., "Dynamo" (2007), section 4.2 and strategy 1 of 6.2. Tokens and preference lists are
 * computed from the node ids and zones, so nodes that know the same members agree on every key without communicating.
 *
 * <p>Package rule: pure; imports nothing of Kvorum except {@code version}.
 *
 * @see <a href="../../../../../docs/start/concepts.md#replicas-and-quorums">Replicas and quorums</a>
 */
package io.kvorum.ring;
