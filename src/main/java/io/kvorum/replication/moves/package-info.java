/**
 * Changes N, W, R, the zones and the members while the cluster keeps serving requests. A <em>move</em> leads from one
 * layout to the next:
 *
 * <ol>
 *   <li>The voters elect a list that names the next layout. Each node adds that layout to its member list.
 *   <li>From then on, each request needs a quorum in both layouts.
 *   <li>Each replica of the next layout copies its keys from all their current replicas, and reports when it is done.
 *   <li>The voters elect a list that either switches to the next layout or calls the move off.
 * </ol>
 *
 * <p>From level 7, the voters can declare members <em>absent</em> from a move, at its beginning or later. Steps 3 and 4
 * then do without them.
 *
 * <p>Calling a move off discards what its joining nodes have copied. A move therefore waits for nodes that are down,
 * unless it fails requests that the current layout alone would serve.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A move has exactly one outcome, because switching and calling off compete in one election.
 *   <li>Until the switch, the current layout has every acknowledged write, so calling a move off is always safe.
 *   <li>From the switch on, the next layout has every acknowledged write: earlier writes were copied, and later writes
 *       reached its quorum.
 *   <li>A node that has not heard of the switch still asks a quorum of the next layout, so it either sees the later
 *       writes or learns of the switch.
 *   <li>A joining node holds no records when its move begins, and no record is purged until the move ends, so no
 *       deleted key comes back.
 *   <li>Without the absent members, every key has a quorum in both layouts. All other next replicas of their keys copy
 *       these keys, so invariant 3 holds whatever an absent member has when it returns. It serves the keys that it
 *       has gained only once it has pulled them.
 * </ol>
 *
 * <p>{@link io.kvorum.replication.moves.MovePlanner} decides on the next step, and
 * {@link io.kvorum.replication.moves.Moves} takes it.
 */
package io.kvorum.replication.moves;
