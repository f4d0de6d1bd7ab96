/**
 * Brings a node the key ranges that a change of members gave it. Begin at {@code RangeTransfer}. The steps:
 *
 * <ol>
 *   <li>The <em>settled</em> topology is the last one for which the node is known to hold all its ranges. {@code Holdings} tells what
 *       it has gained since, and who may have that.
 *   <li>The node stops answering reads of these ranges ({@code ReadGate}), and takes a new actor.
 *   <li>It pulls from all sources side by side, page by page ({@code TransferRun}).
 *   <li>When enough sources have given all, it answers reads again and saves the topology as settled. The others are asked on in the
 *       background.
 * </ol>
 *
 * <p>A move needs no gate: {@code MoveCopy} pulls from all present replicas while these still answer for the keys.
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>Enough are all sources but W - 1. Every acknowledged write is on W replicas, so at least one of these had it. They are
 *       also counted range by range, among the nodes that may hold it ({@code PossibleHolders}).
 *   <li>A source that lost its own data, or has yet to receive what a former member had, may have been that one. It counts once it
 *       holds all its ranges, and never when it went before that ({@code SkippedEpochs}).
 *   <li>A source that has left and is silent is not waited for when the members hold all that it had. A node that lost data does not
 *       even ask it then, because it may hold values whose tombstones have been purged since.
 *   <li>No write falls between the pull and its acknowledgement. Sources learn the topology in force before they give anything, and a
 *       write that was under way under the old one is checked against the new replicas when it ends ({@code MovedReplicas}).
 *       A source that has left and speaks too low a level cannot learn the topology: it gives its records, and does not count.
 *   <li>All pages of a pull come from one incarnation and state of its source ({@code TransferCursors}). A page that is asked for again
 *       is read again, so no record is under way for longer than one call.
 *   <li>After a switch a node holds its ranges only if its settled topology names that move. A next replica that has lost data answers
 *       nothing until the move has ended, for it cannot know which layout to ask.
 * </ol>
 */
package io.kvorum.replication.transfer;
