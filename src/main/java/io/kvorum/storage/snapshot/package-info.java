/**
 * Writing and reading snapshots, and deleting the segments that they replace. Start at {@code SnapshotRun}. The
 * engine's {@code Snapshots} decides when to take one.
 *
 * @see <a href="../../../../../../docs/internals/storage.md#snapshots">src/docs/internals/storage.md</a>
 */
package io.kvorum.storage.snapshot;
