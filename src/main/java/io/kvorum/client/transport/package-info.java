/**
 * Internal: sends calls over HTTP, with retries, hedging and automatic batching. Start at {@code HttpTransport}, then
 * read {@code RetryingCall} for one call's attempts and {@code Outbox} for batches.
 *
 * @see <a href="../../../../../../docs/internals/client.md">src/docs/internals/client.md</a>
 */
package io.kvorum.client.transport;
