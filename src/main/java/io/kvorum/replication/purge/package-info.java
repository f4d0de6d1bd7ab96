/**
 * Removes old tombstones, expired records, unused reserved keys, and records that other nodes have taken over. Start at
 * {@code Purges}.
 *
 * <p>Package rule: may use all other subsystems. {@code TombstoneGuard} and {@code ReservedRecords} are the storage's
 * side of a purge.
 *
 * @see <a href="../../../../../../docs/internals/purge.md">Purges</a>
 * @see <a href="../../../../../../docs/internals/transfers.md#cleanup">Cleanup</a>
 */
package io.kvorum.replication.purge;
