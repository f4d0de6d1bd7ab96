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
 *
 * <p>A checkpoint's format is 1000 plus the level, which versions without this engine refuse. One is due after each
 * segment, or sooner when space runs low. A table that is missing or older than its checkpoint counts as damaged.
 * {@code TableGuard} refuses writes before they are appended, and before RocksDB would stall.
 *
 * <h2>Compaction</h2>
 *
 * <p>Compaction is leveled. Once a rollback to 0.4.0 is impossible, it collects up to 24 flushes, and levels grow
 * fourfold ({@code RocksOptions}). Blob files would write less, but slow down scans, escape salvage and outgrow the
 * reserve.
 *
 * <p>Scans of index rows read no large record. Compaction gives each kind of row its own files, and the filters tell a
 * scan which files lack its kind. A flush mixes all kinds in one file, so a block ends before a row that would overflow
 * it. At most a block of small records then follows the index rows. Neither changes the format of the files.
 *
 * <p>Deletes alone may never trigger a compaction, so the node also rewrites the whole table when that frees enough
 * ({@code FullCompactions}). The gain must be at least 1 MiB, and meet one of two conditions:
 *
 * <ul>
 *   <li>It is at least 5% of the table, which bounds the cost per deleted byte.
 *   <li>It would double the free space above the reserve. To keep a full disk from compacting constantly, the node then
 *       first waits twenty times as long as the last compaction took. It skips that wait if the gain is over twice the
 *       last one.
 * </ul>
 *
 * <p>The compaction waits until the wave of deletes is over, so that a cleanup or {@code delete --prefix} rewrites the
 * table once. A wave ends when the table has lost less than 0.1% in about the time that a compaction takes: ten seconds
 * per GiB, between three seconds and ten minutes. The wait is at most six hours. If the gain would double the free
 * space, or is two thirds of the table, it is at most a minute.
 *
 * <p>RocksDB compacts each flush with many deletion markers by itself, which would repeat that work. During a large
 * wave it is therefore paused ({@code RocksCompactionPause}), unless a level exceeds its size, space is short, or scans
 * keep passing the markers.
 *
 * <p>A scan cannot pass a corrupt block, so salvage looks up the remaining records by their hash rows
 * ({@code TableCopy}). If that fails too, it merges the records of all SST files. Merging needs no order, but cannot
 * see removals.
 *
 * <h2>Bulk records</h2>
 *
 * <p>Transfers, restores and deletes of a prefix come in key order. They take the same path as any write, through the
 * log and the write buffers.
 *
 * <ul>
 *   <li><b>One scan replaces the lookups.</b> A write needs the key's old record, and a lookup probes the filter of
 *       every file in level 0. For 32 or more ascending keys, a reader scans their range instead ({@code KeyRun}). If
 *       many or large rows lie between them, the rest are looked up.
 *   <li><b>A source reads each record once.</b> A reader fetches a slice, and the store uses it unless one of its
 *       records has changed meanwhile ({@code PrefetchedSlices}). Lines that are only passed on have their checksums
 *       verified, and are not decoded.
 *   <li><b>The caches keep what applications use.</b> These scans do not fill RocksDB's cache, and a batch of many new
 *       keys stays out of {@code RecordCache}.
 *   <li><b>Clients come first.</b> Once compaction is halfway to refusing writes, {@code BulkThrottle} delays the
 *       response to each page by up to five seconds, and then refuses pages until compaction has caught up. Pages may
 *       fill only half of {@code StorageQueue}. A full disk ends the wait, so that pages fail with {@code disk_full}
 *       and a move is called off.
 * </ul>
 *
 * <p>About half of a receiver's processor time goes into one flush and one or two compactions of each record. Ingesting
 * SST files would save the compactions. It is not used, because a record, its index rows and the summary must change
 * atomically, beside concurrent writes to the same keys.
 */
package io.kvorum.storage.disk;
