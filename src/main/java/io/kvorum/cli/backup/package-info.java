/**
 * The commands that back up, restore, export and import keys. Start at {@code BackupCommand}. The copying is done by
 * {@code cli.bulk}, and the file formats are in {@code cli.backupfile} and {@code cli.format}.
 *
 * @see <a href="../../../../../../docs/internals/backups.md">src/docs/internals/backups.md</a>
 */
package io.kvorum.cli.backup;
