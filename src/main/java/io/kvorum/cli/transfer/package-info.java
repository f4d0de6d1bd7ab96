/**
 * Keys on their way into files and out of them: the forms of the files, and the runs that move them. What a cluster is asked
 * goes through {@link io.kvorum.cli.transfer.Cluster}, and what a person is told through {@link
 * io.kvorum.cli.transfer.Report}, so that a test needs neither.
 *
 * <p>Nothing here holds more of a file than a few batches of keys.
 */
package io.kvorum.cli.transfer;
