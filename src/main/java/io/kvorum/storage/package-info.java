/**
 * The durable storage of one node: a map of records in memory or on disk, a write-ahead log in front of the map, and
 * snapshots that keep the log short.
 *
 * <p>Start at {@code engine/StorageEngine}, which lists the parts. {@code Appender} mints a write, {@code Wal} collects
 * it into a batch (group commit), and {@code SegmentWriter} writes and fsyncs the batch, in the background or on the
 * loop itself. Only then is the write put into the {@code Store} and acknowledged. In the in-memory store,
 * {@code KeyTable} finds records, {@code Packer} makes them small, and {@code Slabs} keeps them where the garbage
 * collector need not scan them. {@code SnapshotRun} scans the store to replace old segments, at a pace that leaves the
 * disk to the log ({@code PacedBackground}). {@code Recovery} reads everything back, tells a torn tail from corruption,
 * and decides whether the node keeps its actor ({@code Identity}, {@code CleanMarker}).
 *
 * <p>Recovery relies on one rule: batch n+1 is written only after the fsync of batch n has returned, and a segment is
 * created only after the previous segment was fsynced. Later data therefore proves that earlier data was durable.
 * Damage at the very end is a torn write that was never promised to be durable, and damage anywhere else is corruption.
 * The clean shutdown marker is written last of all, and proves the whole log.
 *
 * <p>Package rule: pure; imports {@code failure}, {@code json}, {@code port}, {@code version}, {@code ring},
 * {@code quorum} and {@code request}. Single-threaded: everything runs on the store's thread, except the work handed to
 * {@link io.kvorum.port.Background}. The store's thread is an event loop for the memory engine, and a dedicated thread
 * for the disk engine.
 */
package io.kvorum.storage;
