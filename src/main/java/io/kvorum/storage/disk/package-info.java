/**
 * Records on disk: a {@link io.kvorum.storage.table.Store} in a sorted {@link io.kvorum.port.Table}, behind the node's own log.
 *
 * <ol>
 *   <li>Only the log acknowledges. A group commit that has landed becomes one batch of the table, with its index rows.
 *   <li>A segment of the log goes only after a flush of the table. A checkpoint is a snapshot without records that names the table.
 *   <li>Recovery merges all segments since the checkpoint. The table may hold any prefix of them, or more than an unsynced log.
 *   <li>Prefetching decides nothing. It fills caches, and what it has read is dropped if the key changed meanwhile.
 *   <li>A full disk leaves reads working. Batches that the table refuses stay in memory, and no checkpoint succeeds meanwhile.
 *   <li>Damage is never "not found". It stops the node, and the next start verifies every row.
 *   <li>Scans go in bounded slices, and their cursors are keys.
 *   <li>Only Kvorum removes records. The table knows nothing of expiry.
 * </ol>
 */
package io.kvorum.storage.disk;
