/**
 * The disk engine: a {@link io.kvorum.storage.table.Store} in a sorted {@link io.kvorum.port.Table}, behind the node's
 * own write-ahead log. Its invariants are:
 *
 * <ol>
 *   <li>Only the log acknowledges writes. Each completed group commit becomes one batch of the table, with its index
 *       rows.
 *   <li>A log segment is deleted only after a flush of the table. A checkpoint is a snapshot that has no records and
 *       names the table.
 *   <li>Recovery merges all segments since the checkpoint. The table may hold any prefix of them, or more than an
 *       unsynced log.
 *   <li>Prefetching only fills caches and never changes a result. A prefetched record is dropped if its key changed
 *       meanwhile.
 *   <li>Reads keep working on a full disk. Batches that the table refuses stay in memory, and no checkpoint succeeds
 *       meanwhile.
 *   <li>Corruption is never reported as "not found". It stops the node, and the next start verifies every row.
 *   <li>Scans run in bounded slices, and their cursors are keys.
 *   <li>Only Kvorum removes records. The table knows nothing about expiry.
 * </ol>
 */
package io.kvorum.storage.disk;
