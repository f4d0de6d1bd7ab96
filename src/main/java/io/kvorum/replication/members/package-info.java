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
 */
package io.kvorum.replication.members;
