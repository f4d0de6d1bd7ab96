/**
 * Watches, which let clients follow keys. Start at {@code Watches}; {@code src/docs/internals/watches.md} gives an
 * overview.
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
 *
 * <h2>The rules and their reasons</h2>
 *
 * <p>A <em>fingerprint</em> is a 64-bit hash of a key's ETags, or 0 if it has no value.
 *
 * <ol>
 *   <li><b>Each member keeps an in-memory {@code Journal}</b> of durable changes to watched keys, one entry per key.
 *       Repairs and removals count as changes, but Paxos promises do not. Each restart or range transfer begins a new,
 *       randomly named journal.
 *   <li><b>The serving node long-polls the members of its views,</b> for up to half of {@code quorum.peerTimeoutMs}.
 *       This catches repairs, and writes whose coordinator died. Views share one poll per member
 *       ({@code JournalFeeds}), and choose their members again when the layout changes.
 *   <li><b>A sweep fills gaps</b> by comparing a member's keys with the view, using the serving node's clock. It runs
 *       initially, and after a new journal, an overflow, three failed polls or a membership change. For single keys,
 *       the subscription brings the fingerprint.
 *   <li><b>Only reads update the view,</b> one at a time per key. They use Q replicas and blocking repair, or are
 *       linearizable for reserved keys, so the view cannot go backwards. Events compare fingerprints rather than
 *       versions, which makes purged tombstones harmless. The read is <em>local</em> if the node's own record matches
 *       the notices of max(W, Q) replicas, which it awaits for 5 ms. Notices can be old, so those replicas must have
 *       counted for the last mark, and the record must hold everything read since. Non-replicas, reserved keys, records
 *       over 64 KiB, moves and running marks need a quorum read.
 *   <li><b>Only a replica's own notice or response clears it</b> ({@code DirtyKey}). A differing notice dirties the key
 *       for its sender, and a read dirties it for all. A replica is clean when its last notice matches the view, or its
 *       response adds nothing. Dirty keys are reread. Otherwise a read could miss the announcing replica, or an
 *       unresponsive one could hide a tombstone.
 *   <li><b>A timer rereads keys when they expire,</b> because expiry writes nothing.
 *   <li><b>A {@code Mark} prevents a partitioned node from sending {@code synced}.</b> One runs every 3.5 seconds,
 *       after sweeps, for new followers and at shutdown. It catches up with each member's journal, then notes keys that
 *       are dirty, being read or expired. A member counts once those are settled for it. After waiting up to 0.8
 *       seconds for slow members, the mark needs Q counting replicas per watched key, in every layout. Membership and
 *       layout changes restart it. So does a new journal at a member that it needs, since only the next mark
 *       subscribes to that journal.
 *   <li><b>A {@code Follower} receives nothing before a mark that began after it connected,</b> so a lagging node
 *       cannot take it backwards. It is only a position in the view's change order, so slow readers consume no memory.
 *       Deleted keys stay in the view while memory allows, and a follower that misses one gets {@code resync}.
 *   <li><b>Journals are replayed after the follower's first mark.</b> The reverse order could lose a delete in between.
 *       If gapless journals cover every watched key Q times, the follower gets the keys changed or expired since the
 *       id, with absent ones reread first. Otherwise it gets {@code resync}.
 *   <li><b>{@code expire}, {@code synced} and {@code resync} include the node's time.</b> The next node waits for that
 *       time, within the allowed skew, so that expired values cannot return.
 *   <li><b>A value whose expiry the id already covers is preceded by {@code resync}.</b> Otherwise, after a clock is
 *       set back, a resuming follower would miss that expiry.
 * </ol>
 *
 * <p>After three consecutive marks with too few members, the node closes a view's streams so that clients try another.
 * An isolated node does so at once, unless it still reaches Q replicas of every watched key. While followers are
 * arriving, marks do not wait for suspected members.
 *
 * <p>An event id holds each counting member's journal and position in 12 bytes, the time through which expiries were
 * sent, and a checksum of its prefix. The id of a key thus grows with N, and that of a prefix with the cluster.
 * Positions of other members are ignored, so the ids of keys from 0.5.0 and earlier, which name all members, still
 * resume.
 *
 * <p>Members journal a prefix for ten minutes after its last follower, so a rolling restart causes no {@code resync} if
 * a mark completes between stops.
 *
 * <h2>Costs and limits</h2>
 *
 * <ul>
 *   <li>A write costs one extra comparison, or with watches one prefix lookup. An event costs one poll per replica.
 *   <li>A long poll at a node without a view of its key costs one subscription per replica, and one more at each mark.
 *       {@code KeyWatchSchedulesTest} counts 3 in the first second, at 6 nodes and at 48.
 *   <li>Building a view takes a list per member and a read per key. Unused views last a minute, or two seconds for
 *       single keys. They cost no calls while the node has no followers.
 *   <li>At {@code limits.watchBytes}, the node drops unused views, then cached values, then deleted keys. Finally it
 *       ends the largest view, or the youngest if none uses a quarter of the limit.
 *   <li>A follower over 10,000 keys behind gets {@code resync}. The slowest followers are disconnected when unsent
 *       events exceed a sixteenth of the heap.
 *   <li>The console watches only the open key and one directory of up to 2,000 keys, and only in the active window. It
 *       polls the rest every 3 seconds, to leave watch memory for applications.
 * </ul>
 */
package io.kvorum.replication.watch;
