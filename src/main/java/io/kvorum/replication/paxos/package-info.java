/**
 * Conditional writes and linearizable reads, by CASPaxos with hybrid timestamps as ballots. Begin at {@code Paxos}. The steps:
 *
 * <ol>
 *   <li>A request waits for the turn of its key at the first replica that answers ({@code Proposer}, {@code KeyQueues}). Other
 *       replicas borrow the turn ({@code BorrowedTurns}, {@code LentTurns}), and other nodes forward the request ({@code Homes}).
 *   <li>If it changes nothing and a majority holds the same settled record, it ends without a round.
 *   <li>Prepare: a majority of the key's voters promises a timestamp and tells what it holds ({@code PaxosRound}, {@code
 *       LocalAcceptor}).
 *   <li>Accept: the proposer checks the condition against the latest record ({@code Change}), and writes with that timestamp. A
 *       round that fails is followed by another one, until the deadline.
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>A vote is on disk before it is told, and counts only under the voter list that its round names. See {@code voters}.
 *       During a move, each step needs a majority in both layouts.
 *   <li>A round writes even when its condition fails. Otherwise the answer could rest on a value that only one replica holds.
 *   <li>A replica with a promise acknowledges no plain write. Such a write goes on as a round.
 *   <li>A request with an id stores its outcome with its effect, and is answered from that receipt ({@code ReceiptBatch}).
 *   <li>Any other request keeps one dot through all its rounds, so it never takes effect twice. It takes a new one only when a later
 *       round has been chosen without its write ({@code Proposal}).
 *   <li>An add whose client heard "not applied" is in no sum that was proposed ({@code AddBatch}).
 *   <li>Safety depends neither on the queues nor on the clocks. The queues only keep rounds from refusing each other.
 * </ol>
 */
package io.kvorum.replication.paxos;
