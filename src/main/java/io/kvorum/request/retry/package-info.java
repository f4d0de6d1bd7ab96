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
 */
package io.kvorum.request.retry;
