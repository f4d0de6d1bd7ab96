/**
 * Determines which nodes vote in Paxos rounds while members join and leave. Member lists merge without consensus, so
 * rounds use numbered voter lists instead. The steps:
 *
 * <ol>
 *   <li>A node that has news exchanges reports with the other nodes ({@code StatusExchange}). {@code StatusTally}
 *       determines the next step.
 *   <li>A majority of the current voters elects the next list by single-decree Paxos ({@code Election}).
 *   <li>A new replica receives the reserved keys with their promises ({@code ReservedKeyTransfer}), and only then votes
 *       ({@code VoteGate}).
 *   <li>Once all voters have their keys, the list is settled and the earlier lists are dropped.
 * </ol>
 *
 * <p>A list also carries the elected layout, whose successor comes from a {@code LayoutProposer}. During a move, the
 * members of the next layout also vote in rounds, and the switch makes them the voters without a transfer.
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>A node acts on and reports only state that is on its disk.
 *   <li>A new replica receives from a majority of the former replicas, and only from those that have adopted the new
 *       list. By the time the new replica votes, the former list can therefore no longer form a majority.
 *   <li>A node that lost data becomes a different voter. A departed node removes its reserved keys before it can vote
 *       again.
 * </ol>
 */
package io.kvorum.replication.paxos.voters;
