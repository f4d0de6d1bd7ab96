/**
 * Writing and reading snapshots, and deleting the segments that they replace. Begin at {@code SnapshotRun}. The engine's
 * {@code Snapshots} decides when to take one.
 */
package io.kvorum.storage.snapshot;
