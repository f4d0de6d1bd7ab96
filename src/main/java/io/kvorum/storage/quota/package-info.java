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
 *
 * <p>A delete frees the value at once. A take that has an id or was forwarded keeps up to 32 KiB of it, and a third
 * more, for {@code quorum.maxTimeoutMs}. A tombstone counts until it is purged, as do expired values. Near the limit,
 * purging takes up to three minutes if the key's replicas are up.
 *
 * <p>Only the replica that coordinates a write checks it. Replication, repair and transfers are never refused, so usage
 * can exceed a limit by:
 *
 * <ul>
 *   <li>the writes in flight when it is reached, plus their metadata;
 *   <li>the imbalance between nodes, if there are more than N: a node receives copies until the other coordinators are
 *       full too;
 *   <li>keys that arrive after a change of members, and tombstones of keys that never existed;
 *   <li>writes made while a new prefix is counted in the background. A memory node recounts at each start, and a disk
 *       node saves its counters.
 * </ul>
 */
package io.kvorum.storage.quota;
