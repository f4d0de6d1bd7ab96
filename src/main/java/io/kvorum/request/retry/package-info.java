/**
 * The sender's side of retryable writes: which fields each attempt carries, and what its result means for the call.
 * Clients, forwarding nodes and the simulation share it. Start at {@code RetryableWrite}.
 *
 * <p>Package rule: does no I/O. The caller decides where and when to send an attempt.
 *
 * @see <a href="../../../../../../docs/internals/retryable-writes.md">Retryable writes</a>
 */
package io.kvorum.request.retry;
