/**
 * The sender's side of retryable writes: which fields each attempt has, and what its result means for the call. Clients, forwarding nodes
 * and the simulation share it. Where and when to send an attempt is up to them.
 *
 * <ol>
 *   <li>An attempt without a definite result puts the call <i>in doubt</i>. From then on the call keeps its id.
 *   <li>In doubt, only a success or a refusal with a receipt ends the call. Any other failure speaks for one attempt only.
 *   <li>The windows of a plain write never overlap, and only its latest attempt's success ends it.
 *   <li>A later call to the key is born after every timestamp that an ended call can still take.
 *   <li>A call is repeated only while no later call to its key may have been applied, and later calls wait for one that is being
 *       repeated. Two calls that both need a round are exempt.
 *   <li>A put or delete that cannot be repeated has succeeded once a later one has, if that began after its window and reported it as done.
 * </ol>
 *
 * <p>Clients take an id's time from {@code X-Kvorum-Time}, which is that of the fastest member, and advance it with a
 * monotonic clock.
 *
 * <h2>Receipts</h2>
 *
 * <p>The page {@code src/docs/internals/retryable-writes.md} introduces receipts, horizons and windows.
 *
 * <ul>
 *   <li>A receipt is written with its effect. Every round carries on those of the latest record, and none are joined.
 *       This prevents acknowledging an add that lost.
 *   <li>A response from a receipt waits until its round has written. This prevents trusting a single replica.
 *   <li>Only a {@code first} attempt is refused without a receipt. This prevents a take returning 404, and its delayed
 *       twin consuming the next token.
 *   <li>Dropping a receipt raises the horizon or the client's {@code done}. This prevents a late twin looking new.
 *   <li>Rounds exceed their writes' births. A record without receipts has its own age as horizon, and the promise floor
 *       counts too. This prevents the same, after a sweep, a purge or a late plain copy.
 *   <li>A {@code first} attempt whose dot is in the context is never reported as not applied. This prevents applying it
 *       again with a new id.
 *   <li>Client names are hashed with the account. This prevents one account getting another's response.
 * </ul>
 *
 * <p>A key keeps receipts for {@code quorum.maxTimeoutMs}, up to 256 clients and 192 KiB, with taken values up to 32
 * KiB. Idle keys keep at most one receipt, about 80 bytes. Every write stores the key's receipts again. With a new
 * client name for each write, an add to a busy counter therefore logs about 19,000 bytes instead of 700.
 *
 * <h2>Windows</h2>
 *
 * <p>A first window lasts at least 100 ms.
 *
 * <ol>
 *   <li>An attempt gets a timestamp inside its window, or 503 {@code id_too_old}. Windows never overlap, so a late
 *       attempt loses to the next.
 *   <li>Only the latest attempt's success ends the call. The client's next write is born after its timestamp, or after
 *       an abandoned window.
 *   <li>A repeat chooses its timestamp, and has a majority store {@code roundsAfter} with it ({@code PlainRepeat}).
 *       Every later round then wins over the repeat, which therefore cannot bring back a taken value. The write itself,
 *       also to a majority, removes the attribute.
 *   <li>If a replica has a promise, the repeat runs as a round. If rounds found a plain write since its birth, the
 *       outcome is unknown.
 * </ol>
 *
 * <p>A window also covers the upload ({@code Uploads}), because a node mints the timestamp only when it has the whole
 * value.
 *
 * <p>A write that a later one has replaced succeeds with the timestamp just before that one's, and with an ETag that no
 * value has. Hot keys thus outlast a frozen node. {@code RepeatCheck} checks in the simulation that no repeat wins over
 * a later write of its client.
 */
package io.kvorum.request.retry;
