/**
 * Cluster membership: the member list, its gossip, and what a node must learn from the members before it serves
 * requests. Start at {@code Members}. The steps:
 *
 * <ol>
 *   <li>Every call between two nodes states their member lists, incarnations and levels. An incarnation is one start of
 *       a node with its data; files and headers call it a <em>life</em>.
 *   <li>Differing member lists are merged ({@code Membership}). Each node corrects its own entry ({@code LocalMember}).
 *   <li>After a start, a node learns from what the other nodes remember whether its disk was replaced or rolled back
 *       ({@code IncarnationMonitor}). If so, it takes a new incarnation and actor, and receives all its ranges again.
 *       {@code FileTrust} names the states, and {@code Duty} says what the node may do in each.
 *   <li>Pings compare the clocks ({@code ClockMonitor}). A level is required once all members speak it, and used once
 *       all members require it ({@code LevelMonitor}).
 *   <li>Members pass on their reports of cleanups ({@code FormerReplicas}), which tell a purge whom to ask
 *       ({@code KeyHolders}).
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>A member list or a level is on disk before it takes effect. A new incarnation is on disk before the call that
 *       stated it counts.
 *   <li>A node serves no reads until members that knew it earlier find nothing wrong with it ({@code Vouchers}), or
 *       enough members never knew it. Enough means all but W - 1, and at least W - 1. While the node holds no range, more than half suffice,
 *       because its transfer hears from the holders of each range.
 *   <li>An actor survives a clean shutdown only once every member has reported what it knew before this start, and
 *       knows of this start. Fewer are enough for reads, which also ask other replicas. But those may have
 *       been down while this node issued dots that an old copy of its disk lacks.
 *   <li>A new node acknowledges no write until it has heard from a member, because its member list may be out of date
 *       ({@code StartupGate}).
 * </ol>
 *
 * <p>After a clean shutdown, the first write waits up to {@code quorum.peerTimeoutMs} for all members to confirm the
 * actor, and then takes a new one.
 *
 * <h2>Clocks</h2>
 *
 * <p>Pings return the member's wall clock, with half the round trip as uncertainty. {@code ClockComparison} finds the
 * majority's time. Storage and replication use only {@code ClusterClock}, which substitutes it when the local clock is
 * wrong.
 *
 * <ul>
 *   <li>Every wall clock reading is checked against the monotonic clock, so that a jump cannot create a promise in the
 *       future.
 *   <li>A member that is down counts with its last reading, until this node restarts or its clock jumps.
 *   <li>After a start or jump, requests wait for a ping ({@code ClockMonitor}). A jump also invalidates other members'
 *       readings, which may predate a suspend.
 *   <li>Nodes report their uncorrected clock, so that they cannot confirm each other's guesses.
 *   <li>Time-based removal requires {@code Clock.isConfirmed}, so that a wrong clock can hide data but not destroy it.
 *   <li>While all clocks agree, replicas accept future timestamps from each other. Otherwise an affected key would be
 *       unusable until then. Rounds need only an ordering, and {@code HybridClock} does not adopt these timestamps.
 * </ul>
 *
 * <h2>Levels</h2>
 *
 * <p>A node records a level that it requires in a new log segment and in {@code identity.json}. Older builds then
 * reject the directory instead of mistaking it for corruption. A new member can follow one that already uses a level.
 *
 * <p>A member that is asked to admit an older node either refuses it, or holds the level back for it. A node's
 * statement of its levels counts only between nodes with the same member list, so no admission is overlooked. If the
 * admitting member is removed before the others hear of it, they refuse the older node's calls.
 *
 * <p>A new cluster immediately uses the highest level common to the founders present, provided that they report one.
 * Responses of older latecomers are ignored ({@code PeerHttp}).
 */
package io.kvorum.replication.members;
