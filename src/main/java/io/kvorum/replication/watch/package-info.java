/**
 * Watches, which let clients follow keys. Start at {@code Watches}; {@code src/docs/internals/watches.md} gives the
 * reason for each rule.
 *
 * <p>Members report only <em>that</em> a key changed. The node that serves a follower keeps one {@code View} of each
 * watched prefix, and changes it only by reads. The steps:
 *
 * <ol>
 *   <li>Each member numbers the changes of watched keys in its journal. The serving node polls ({@code JournalFeed})
 *       the replicas of a single key, or all members for a prefix ({@code WatchScope}). They send <em>notices</em>,
 *       each of which is a key and the fingerprint of its values at that member.
 *   <li>Initially, and after a gap, the serving node lists a member's keys instead, which is called a <em>sweep</em>
 *       ({@code Subscription}).
 *   <li>A key is <em>dirty</em> for a replica until the replica is known to add nothing to the view. Dirty keys are
 *       read ({@code DirtyKey}): locally if a quorum's notices agree with this node's record, and otherwise from a
 *       quorum. A key whose ETags changed moves to the end of the view's order of changes ({@code ViewKeys}).
 *   <li>A {@code Mark} proves that the view has all writes that were acknowledged before the mark began.
 *   <li>A {@code Follower} is a position in the view's order of changes. It gets a {@code synced} event once it has
 *       been sent everything after a mark.
 *   <li>The id of a {@code synced} event holds the members' journal positions ({@code WatchId}). With that id, any node
 *       can ask the journals what the follower has missed ({@code Resumption}).
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>Only one read of a key runs at a time, and it leaves its result on enough replicas for the next read by any
 *       node. Events therefore never go back in time.
 *   <li>A local read uses only notices from replicas that counted for the last mark. This node's record must also hold
 *       everything that the view has read since that mark began. Late notices therefore take no follower back in time.
 *   <li>For each swept replica and each key, one of three conditions holds: the replica adds nothing to the view, the
 *       key is dirty for the replica, or the replica's journal has a notice that the view has yet to receive.
 *   <li>A mark succeeds only if every watched key has Q = max(R, N - W + 1) replicas for which the first condition held after
 *       the mark began. Each acknowledged write is on at least one of those replicas.
 *   <li>A follower gets nothing before a mark that began after it arrived, so it never sees an older view than the one
 *       that it left.
 * </ol>
 */
package io.kvorum.replication.watch;
