/**
 * Transfers to a node the key ranges that it gained in a change of members. Start at {@code RangeTransfer}. The steps:
 *
 * <ol>
 *   <li>The <em>settled</em> topology is the last one under which the node is known to hold all its ranges.
 *       {@code Holdings} computes which ranges the node has gained since, and which nodes may have them.
 *   <li>The node stops serving reads of those ranges ({@code ReadGate}), and takes a new actor.
 *   <li>It pulls from all sources in parallel, page by page ({@code TransferRun}). A large source sends only the
 *       records that this node lacks ({@code DifferencePull}).
 *   <li>Once enough sources have delivered everything, it serves reads again and saves the topology as settled. It
 *       keeps pulling from the remaining sources in the background.
 * </ol>
 *
 * <p>A move needs no gate: {@code MoveCopy} pulls from all current replicas while they still serve the keys.
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>Enough sources means all but W - 1. Every acknowledged write is on W replicas, so at least one of those sources
 *       had it. Sources are also counted per range, among the nodes that may hold the range ({@code PossibleHolders}).
 *   <li>That one source may have lost its own data, or may have yet to receive a former member's records. A source
 *       therefore counts only once it holds all its ranges, and never if it left before that ({@code SkippedEpochs}).
 *   <li>An unresponsive departed source is not awaited if the members hold all that it had. A node that lost data does
 *       not even ask it then, because it may hold values whose tombstones have since been purged.
 *   <li>No acknowledged write slips past the pull. Sources learn the current topology before they deliver anything, and
 *       a write that was in flight under the old topology is checked against the new replicas when it ends
 *       ({@code MovedReplicas}). A departed source whose level is too low cannot learn the topology, so it delivers its
 *       records but does not count.
 *   <li>All pages of a pull come from one incarnation and state of the source ({@code TransferCursors}). A page that is
 *       requested again is read again, so no record is in transit for longer than one call. The same holds for the
 *       digests that let a pull skip records ({@code TransferOffer}).
 *   <li>After a switch, a node holds its ranges only if its settled topology names that move. A replica of the next
 *       layout that has lost data serves no reads until the move has ended, because it cannot know which layout to ask.
 * </ol>
 */
package io.kvorum.replication.transfer;
