/**
 * The batch route, {@code POST /kv}, which runs many reads and writes in one request. Start at {@code BatchRoutes}.
 *
 * @see <a href="../../../../../../docs/reference/api.md#batches">src/docs/reference/api.md</a>
 */
package io.kvorum.http.batch;
