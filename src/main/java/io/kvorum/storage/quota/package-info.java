/**
 * Quotas by key prefix. Each node counts its own records, and does not share the counts with other nodes.
 *
 * <ol>
 *   <li>A counter covers every record of its prefix that the store holds, including tombstones and expired values.
 *   <li>A new prefix is counted in slices while writes continue. Until the count is complete, the counter may be too
 *       low, but never too high.
 *   <li>The store refuses nothing because of a quota. The coordinator checks a client's write before any replica sees
 *       it.
 *   <li>When a quota is nearly full, the tombstones of its prefix are purged early. Other tombstones are not.
 * </ol>
 */
package io.kvorum.storage.quota;
