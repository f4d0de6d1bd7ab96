/**
 * Conditional writes and linearizable reads, by CASPaxos with hybrid timestamps as ballots. Begin at {@code Proposer};
 * the messages and the acceptor are in {@code io.kvorum.paxos}. A write takes these steps:
 *
 * <ol>
 *   <li>A replica gives the write an id. It runs the write itself if the key is idle, and forwards it to the key's
 *       first responsive replica if the key is busy ({@code PaxosWrites}).
 *   <li>The write waits for the node's earlier requests to the key, and may share a round with others
 *       ({@code KeyQueues}, {@code BatchRounds}).
 *   <li>Read: if the write changes nothing and a majority holds the same chosen state, it ends without a round.
 *   <li>Prepare: a majority of the key's voters promises a ballot, and returns what it has accepted.
 *   <li>Accept: the proposer applies the write to the latest of these states ({@code Change}), and a majority accepts
 *       the result. A round that fails is followed by another one, until the deadline.
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>A vote is on disk before it is sent, and counts only under the voter list that its message names. See
 *       {@code voters}. During a move, each phase needs a majority in both layouts.
 *   <li>A round writes even when its condition fails. Otherwise the response could rest on a value that only one
 *       replica holds.
 *   <li>A replica with a promise acknowledges no plain write. Such a write goes on as a round.
 *   <li>A write with an id stores its outcome with its effect, and is answered from that receipt ({@code ReceiptBatch}).
 *   <li>Any other write keeps one dot through all its rounds, so it never takes effect twice. It takes a new dot only
 *       when a later round has been chosen without it ({@code WriteWithoutId}).
 *   <li>An add whose client heard "not applied" is in no sum that was proposed ({@code AddBatch}).
 *   <li>Safety depends neither on where a proposer runs, nor on the queues or the clocks. Forwarding and queues only
 *       keep proposers from preempting each other.
 * </ol>
 */
package io.kvorum.replication.paxos;
