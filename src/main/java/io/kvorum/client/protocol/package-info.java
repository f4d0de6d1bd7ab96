/**
 * Requests, responses and failures as the client writes and reads them, on any transport. Begin at {@code KvRequest} and {@code Answers}.
 *
 * <p>Internal: not part of the client's API.
 */
package io.kvorum.client.protocol;
