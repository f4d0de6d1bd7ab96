/**
 * Sends calls over HTTP, with retries, hedging and automatic batching. Begin at {@code HttpTransport}, then read {@code RetryingCall}
 * for one call's attempts and {@code Outbox} for batches.
 *
 * <p>Internal: not part of the client's API.
 */
package io.kvorum.client.transport;
