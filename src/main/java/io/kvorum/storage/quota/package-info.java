/**
 * Quotas by key prefix. Each node counts its own records, and tells no other node.
 *
 * <ol>
 *   <li>A counter covers every record of its prefix that the store holds, tombstones and expired values included.
 *   <li>A new prefix is counted in slices while writes go on. Until that ends, its counter is too low, never too high.
 *   <li>The store refuses nothing because of a quota. The coordinator checks a client's write before any replica sees it.
 *   <li>A quota that is nearly full has the tombstones of its prefix purged early, and no others.
 * </ol>
 */
package io.kvorum.storage.quota;
