/**
 * The batch route, {@code POST /kv}, which runs many reads and writes in one request.
 *
 * <p>Running items count towards {@code limits.inFlightRequests}. At that limit, new batches are refused. Above half of
 * it, items run one at a time to leave room for single requests.
 *
 * <p>While a disk node's compaction lags, it delays a background batch by up to two seconds, so that it need not refuse
 * other writes. It also runs more of its items at once.
 */
package io.kvorum.http.batch;
