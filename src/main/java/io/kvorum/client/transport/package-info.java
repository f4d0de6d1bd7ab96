/**
 * Sends calls over HTTP, with retries, hedging and automatic batching. Begin at {@code HttpTransport}, then read
 * {@code RetryingCall} for one call's attempts and {@code Outbox} for batches.
 *
 * <p>A <i>call</i> is one operation of the application, and an <i>attempt</i> is one try of a call at one endpoint. A
 * <i>hedge</i> is a further attempt that begins while an earlier one is still open. A write is <i>in doubt</i> while
 * one of its attempts may have been applied.
 *
 * <p>Internal: not part of the client's API.
 */
package io.kvorum.client.transport;
