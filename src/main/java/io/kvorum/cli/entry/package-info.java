/**
 * The entries of a file, which exports, imports and backups have in common. {@code EntryForm} is the JSON of one entry.
 * Entries are read from {@code Items}, and written to a {@code Sink}.
 */
package io.kvorum.cli.entry;
