/**
 * Internal: health checks, latency tracking, routing by key and the retry budget. Start at {@code Endpoints}.
 *
 * @see <a href="../../../../../../docs/internals/client.md">src/docs/internals/client.md</a>
 */
package io.kvorum.client.failover;
