/**
 * Lets clients follow keys. Begin at {@code Watches}; {@code src/docs/internals/watches.md} gives the reason for each rule.
 *
 * <p>Members only say <em>that</em> a key changed. The node that serves a follower keeps one {@code View} of each followed prefix, and
 * changes it only by reads. The steps:
 *
 * <ol>
 *   <li>Each member numbers the changes of followed keys in its journal. The serving node polls all members ({@code JournalFeed}), and
 *       hears <em>notices</em>: a key, and the fingerprint of its values there.
 *   <li>At first, and after a gap, it lists a member's keys instead ({@code Subscription}): a <em>sweep</em>.
 *   <li>A key is <em>dirty</em> for a replica until it is known that the replica would add nothing to the view. Dirty keys are read
 *       ({@code DirtyKey}): locally if a quorum's notices agree with this node's record, else by quorum. A key whose ETags changed
 *       moves to the end of the view's order ({@code ViewKeys}).
 *   <li>A {@code Mark} proves that the view has all writes that were acknowledged before the mark began.
 *   <li>A {@code Follower} is a position in the view's order. It is told {@code synced} when it has been sent everything after a mark.
 *   <li>The id of {@code synced} holds the members' positions ({@code WatchId}). With it any node asks the journals what the follower
 *       has missed ({@code Resumption}).
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>One read of a key runs at a time, and leaves its result on enough replicas for the next read of any node. So events never go back.
 *   <li>A local read uses only notices of replicas that counted for the last mark. This node's record must also hold everything that
 *       the view has read since that mark began. So late notices take no follower back.
 *   <li>For each swept replica and each key, one of three holds: the replica adds nothing to the view, the key is dirty for it, or its
 *       journal has a notice that the view has yet to hear.
 *   <li>A mark stands only if every key has Q = max(R, N - W + 1) replicas for which the first of these was true after the mark began.
 *       Each acknowledged write is on one of them.
 *   <li>A follower gets nothing before a mark that began after it came. So it never sees an older view than the one it left.
 * </ol>
 */
package io.kvorum.replication.watch;
