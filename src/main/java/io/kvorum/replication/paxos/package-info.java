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
 *
 * <h2>Promises</h2>
 *
 * <ul>
 *   <li>Hints and repairs also obey promises, so that late copies cannot break them. A refused copy triggers a round
 *       ({@code OpenPromises}).
 *   <li>A request without an id keeps one dot across retries, so that it cannot apply twice. If a context covers that
 *       dot and another write is current, the outcome is unknown.
 *   <li>An expired value becomes a tombstone before it is reported as gone, so that slower clocks cannot revive it.
 *   <li>A key's age counts from its last write or promise, so that purging cannot remove an active promise.
 * </ul>
 *
 * <p>The promise is a key attribute and travels with the record. Reserved records merge by timestamp alone, because a
 * dot can be rewritten with a later one. Range transfers merge regardless of promises, which is safe because a replica
 * never acknowledges anything older than its promise.
 *
 * <p>A plain read that meets a promise becomes linearizable, and still repairs ({@code PaxosReadRepair}); a list does
 * not.
 *
 * <h2>Combined steps</h2>
 *
 * <p>For a write without an id, only the key's first replica combines prepare and accept. A combined round takes two
 * calls instead of four, and four log records instead of six. Two fsyncs run in series, or three if a replica lags.
 *
 * <ul>
 *   <li>A replica agrees only if it could promise, and its last write is the one that the coordinator found
 *       ({@code Base}). Both must also agree on whether that has expired.
 *   <li>The coordinator neither stores nor hints the write before the first yes, because its own record may be stale.
 *       The key's next request waits for that store.
 *   <li>A replica adopts no voter list while a combined step is on its way to disk. Otherwise it could hand the key
 *       over without the promise, and keep the write.
 * </ul>
 *
 * <p>If both others refuse, or the round depends on one replica for 200 ms, the request continues in two steps. If it
 * then reaches no majority, its outcome is unknown.
 *
 * <p>A node therefore combines only writes that clients send it with an id, while its disk keeps up, or any with rounds
 * of eight keys under way ({@code Combining}). It does not during a move, over a plain write, or while a replica fails
 * or its clock is ahead. A probe detects builds before 0.4.0, which always get two steps.
 *
 * <h2>Contention</h2>
 *
 * <p>A key is busy for 100 ms after another node's accept, and for a second after its prepare ({@code BusyKeys}). Its
 * first responsive replica is its <em>home</em>.
 *
 * <p>If the home becomes suspected or sick, the replica repeats the write at the next one, and finally runs it itself.
 * A home that is still receiving the key refuses the write at once. Below level 6 there are no ids: every write goes to
 * the home, and waits there until its deadline.
 *
 * <p>Nodes of 0.5.0 and earlier run their rounds without ids, so a competing round can make their outcome unknown. They
 * ask the home to hold back its own rounds, which it does for up to a second ({@code LentTurns}). Below level 7, a
 * write that comes without an id therefore goes to the home even if its key is idle.
 *
 * <h2>Adds and takes</h2>
 *
 * <p>Add, take, expiry changes and {@code ttl=keep} derive their result from the value that a round finds. Queued adds
 * share one round, which writes the final sum ({@code BatchRounds}, {@code AddBatch}).
 *
 * <ul>
 *   <li>A retry that finds a different value first commits it to a majority, then restarts with a new dot. This
 *       prevents lost and duplicate adds.
 *   <li>Each add is checked against the running sum, so that a batch cannot exceed a bound.
 *   <li>An add that times out before the sum is proposed is excluded. After that point, its outcome is unknown.
 * </ul>
 */
package io.kvorum.replication.paxos;
