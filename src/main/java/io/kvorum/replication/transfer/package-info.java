/**
 * Fetches the key ranges that a node has gained in a change of members, or lost with its disk. Start at
 * {@code RangeTransfer}.
 *
 * <p>Package rule: uses no other subsystem.
 *
 * @see <a href="../../../../../../docs/internals/transfers.md">Transfers and cleanup</a>
 */
package io.kvorum.replication.transfer;
