/**
 * The backup file: its format ({@code BackupForm}), its reader and its writer. {@code Predecessor} supplies the lines
 * that a new backup copies from earlier ones.
 */
package io.kvorum.cli.backupfile;
