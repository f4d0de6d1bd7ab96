/**
 * Background work that removes records. Begin at {@code Purges}. {@code TombstonePurge} removes old tombstones, {@code ExpiredRecordPurge}
 * expired records, {@code ReservedKeyPurge} unused reserved keys, and {@code Cleanup} records that other nodes have taken over.
 * {@code TombstoneGuard} and {@code ReservedRecords} are the storage's side. The steps of a purge:
 *
 * <ol>
 *   <li>A paced scan finds the candidates among this node's records. {@code ExpiredValueSweep} has already replaced expired values by
 *       tombstones. A reserved key is a candidate once it has been unused for longer than any request takes.
 *   <li>This node asks the nodes that could hold a different state of these keys, their <em>holders</em>: the replicas, and former
 *       replicas that have not reported their cleanup ({@code CleanupCheck}). For reserved keys, every holder first raises its
 *       promise floor above them, on disk.
 *   <li>If those nodes agree, the records are removed. A removal that reaches only some members is finished by a later scan.
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>All of this may be late or done twice. No record is removed during a move, because nodes that are not asked then hold copies.
 *   <li>Tombstones and reserved keys are removed only if all holders agree, not just a quorum. An unresponsive holder may hold a
 *       superseded value, or a conditional write of unknown outcome that would take effect after its condition has ceased to hold.
 *   <li>No other member can bring the key back. It has no record or hint of the key and accepts no copy, neither a crash nor old files
 *       restore one unnoticed, it would ask no departed node for the key, and its reads repair nothing long after their deadline.
 *   <li>A holder that has nothing of a key raises its floor too, and a later replica inherits the floor with the key's range. Otherwise it
 *       would accept a late Paxos message or copy that the others refuse.
 *   <li>The floor refuses Paxos messages, and copies of reserved values. It never hides a record that a replica holds.
 *   <li>A request whose first attempt lies below the floor is not tried again, because the key that showed its outcome may be gone.
 *   <li>A key that had a plain write stays as long as that write could come back; see {@link io.kvorum.version.ReservedKeys}.
 *   <li>The floor stays behind the clock by the maximum duration of a request. So no plain write is acknowledged below the floor, where
 *       a tombstone that another replica still holds would win over the write.
 * </ol>
 *
 * <p>The package {@code quarantine} keeps purged values from coming back with a node's old files.
 */
package io.kvorum.replication.purge;
