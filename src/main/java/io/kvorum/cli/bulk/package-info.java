/**
 * The runs that move many keys between a cluster and a file: export, import, backup and restore. A run calls the nodes
 * through {@code Cluster} and informs the user through {@code Report}, so a test needs neither.
 *
 * <p>A run holds at most a few batches of keys in memory.
 */
package io.kvorum.cli.bulk;
