/**
 * Who holds which key: a hash ring of 2^32 positions on which every node stands many times. {@link io.kvorum.ring.Placement}
 * makes a {@link io.kvorum.ring.Ring} of {@link io.kvorum.ring.RingMembers}, and the ring answers with the ordered replicas of a key,
 * which lie in different zones where the members have any.
 * {@link io.kvorum.ring.KeyRanges} are stretches of the ring, such as those that a node gains from one ring to the next.
 *
 * <p>Source: DeCandia et al., "Dynamo" (2007), section 4.2 and strategy 1 of 6.2. All is computed from the node ids and zones, so
 * nodes that know the same members agree on every key without a word.
 *
 * <p>Package rule: pure; imports nothing of Kvorum.
 */
package io.kvorum.ring;
