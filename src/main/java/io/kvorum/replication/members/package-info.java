/**
 * Who the members are, and what a node must learn from them before it serves. Begin at {@code Members}. The steps:
 *
 * <ol>
 *   <li>Every call between two nodes tells the member list that they go by, their incarnations and their levels. An incarnation is one
 *       start of a node with its data; files and headers call it a <em>life</em>.
 *   <li>Member lists that differ are merged ({@code Membership}). Each node corrects its own entry ({@code LocalMember}).
 *   <li>A node that has started learns from what the others remember whether its disk was replaced or rolled back ({@code
 *       IncarnationMonitor}). If so, it takes a new incarnation and actor, and receives all its ranges anew.
 *   <li>Pings compare the clocks ({@code ClockMonitor}). A level is required once all speak it, and used once all require it ({@code
 *       LevelMonitor}).
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>A member list or a level is on disk before it takes force. A new incarnation is on disk before the call counts that told it.
 *   <li>A node answers no reads before a member that knew it earlier finds nothing wrong with it, or enough members never knew it: all
 *       but W - 1, and W - 1 at the least. More than half are enough while it holds no range, for its transfer hears the holders of each.
 *   <li>The actor of a clean shutdown is kept only once every member has told what it knew before this start, and knows this start.
 *       One witness is enough for reads, which ask others too. But it may have been away while this node gave out dots that an old
 *       copy of its disk has forgotten.
 *   <li>A new node acknowledges no write before it has heard from a member, for its member list may be out of date ({@code
 *       StartupGate}).
 * </ol>
 */
package io.kvorum.replication.members;
