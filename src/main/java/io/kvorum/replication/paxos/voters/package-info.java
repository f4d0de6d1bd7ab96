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
 *
 * <p>A voter is identified by its node id and a random <em>mark</em> of its data directory.
 *
 * <p><b>Voting.</b> Each step names its list. A replica votes only if it uses that list, agrees on the layout and the
 * key's replicas, and may serve the key ({@code VoteGate}).
 *
 * <p><b>Election.</b> A voter proposes its members once most voters have the same ones, the newcomers have responded,
 * and there are more than N/2.
 *
 * <p><b>Consecutive changes.</b> Votes are tracked per range and list, so a lost range blocks no other. A node finishes
 * transfers for earlier lists, because its successor may need it as a source. Once a list's voters all have their keys
 * or are absent, earlier lists are dropped and former replicas can remove reserved keys.
 *
 * <p><b>The first list.</b> The first member creates it when all members respond, none has a list, and no node has ever
 * left. It merges independently created lists under the same conditions. Otherwise an operator must confirm the
 * members. Each voter then fetches from all the others.
 *
 * <p><b>New marks.</b> A node takes a new mark if it lost records, {@code voters.json} is corrupt, {@code lives.json}
 * is missing, or its placement settings changed. An old disk copy keeps its mark until a member detects it.
 *
 * <h2>What applications see</h2>
 *
 * <table>
 * <caption>What applications see</caption>
 * <tr><th>Situation, with N=3</th><th>Conditional writes</th></tr>
 * <tr><td>new cluster</td><td>start once every member has run</td></tr>
 * <tr><td>move</td><td>continue</td></tr>
 * <tr><td>single node with {@code --n 3}</td><td>start with the second member</td></tr>
 * <tr><td>{@code cluster join} of a stopped node</td><td>wait, for its keys, until it starts or is removed</td></tr>
 * <tr><td>one of three is removed or loses its disk</td><td>pause briefly</td></tr>
 * <tr><td>one of two is removed</td><td>wait for a second member; keep the removed node running, or confirm</td></tr>
 * <tr><td>half the voters, or two replicas of a key, are lost</td><td>wait for confirmation</td></tr>
 * <tr><td>all volumes go back to snapshots</td><td>usually wait for confirmation</td></tr>
 * <tr><td>both sides of a partition remove each other</td>
 *     <td>continue on the majority side, for keys with two replicas there; a tie waits for rejoining or
 *         confirmation</td></tr>
 * </table>
 */
package io.kvorum.replication.paxos.voters;
