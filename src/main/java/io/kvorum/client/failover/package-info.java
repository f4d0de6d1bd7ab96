/**
 * Which endpoint a call should try: health checks, latencies, routing by key and the retry budget. Begin at {@code Endpoints}.
 *
 * <p>Internal: not part of the client's API.
 */
package io.kvorum.client.failover;
