/** The commands that back up, restore, export and import keys. The file formats are in {@code cli.transfer}. */
package io.kvorum.cli.backup;
