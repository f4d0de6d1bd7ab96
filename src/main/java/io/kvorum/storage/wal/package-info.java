/**
 * The write-ahead log. {@code Wal} collects records for a group commit, {@code SegmentWriter} writes them as
 * {@code WalFormat} describes, and {@code SegmentScanner} reads them back and tells a torn tail from corruption.
 *
 * @see <a href="../../../../../../docs/internals/storage.md#the-write-ahead-log">src/docs/internals/storage.md</a>
 */
package io.kvorum.storage.wal;
