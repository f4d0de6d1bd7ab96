/**
 * The write-ahead log. {@code Wal} collects records for a group commit, {@code SegmentWriter} writes them as {@code WalFormat} describes,
 * and {@code SegmentScanner} reads them back and tells a torn tail from corruption.
 *
 * <p>With io_uring, the event loop submits a synchronous write itself if the batch fits the padding and is at most 64
 * KiB ({@code UringFile}). This wakes no other thread, and is used only on file systems known to honour such writes.
 * The disk thread handles everything else, and retries writes that were refused, short or out of space. Any other error
 * counts as a failed fsync.
 *
 * <p>The log neither waits for larger batches nor uses {@code O_DIRECT}, because neither makes it faster.
 *
 * <p>The disk thread preallocates more padding when half is used, unless batches average over 64 KiB.
 */
package io.kvorum.storage.wal;
