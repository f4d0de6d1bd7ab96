/**
 * Writing and reading snapshots, and deleting the segments that they replace. Begin at {@code SnapshotRun}. The engine's
 * {@code Snapshots} decides when to take one.
 *
 * <p><b>Timing.</b> A snapshot is due when the log reaches the store's size and a 64th of a segment
 * ({@code Snapshots}). This normally limits write amplification to two, and crash recovery to the snapshot and as much
 * log again. One is also taken when an eighth of the store has been removed, when disk space runs low, and at shutdown
 * if anything changed. Deleted and expired values remain on disk until then.
 *
 * <p><b>Removed records.</b> Removals are not logged, so crash recovery reloads those records. It cannot skip expired
 * ones, which may supersede older values, and the clock is not yet confirmed. Live and removed records may together
 * exceed the memory limit by a sixth. {@code Snapshots} starts an urgent snapshot when half of that allowance is used,
 * and writes fail only if the snapshot falls behind.
 *
 * <p><b>Pacing.</b> Snapshots share the disk thread with the log, so they write about 500 records at a time and fsync
 * every megabyte.
 */
package io.kvorum.storage.snapshot;
