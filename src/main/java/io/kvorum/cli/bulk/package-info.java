/**
 * Copies keys between a cluster and a file, holding only a few batches in memory. Start at {@code BackupRun} or
 * {@code RestoreRun}. Runs reach the nodes through {@code Cluster} and the user through {@code Report}, so tests can
 * fake both.
 *
 * @see <a href="../../../../../../docs/internals/backups.md">src/docs/internals/backups.md</a>
 */
package io.kvorum.cli.bulk;
