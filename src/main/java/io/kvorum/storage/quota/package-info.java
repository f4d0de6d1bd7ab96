/**
 * Counts this node's usage by key prefix. Start at {@code QuotaKeeper}. The coordinator enforces the quotas.
 *
 * @see <a href="../../../../../../docs/internals/storage.md#quota-counters">src/docs/internals/storage.md</a>
 */
package io.kvorum.storage.quota;
