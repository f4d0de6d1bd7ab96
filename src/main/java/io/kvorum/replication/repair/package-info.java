/**
 * Background work that brings replicas together and removes records. Begin at {@code Repair}. A replica that missed a write gets it as
 * a hint ({@code HintedHandoff}), or else by a comparison ({@code AntiEntropy}). {@code Cleanup}, {@code ExpiredRecordPurge} and {@code
 * TombstonePurge} remove records that others have taken over, that have expired, or that are old tombstones. The steps of a removal:
 *
 * <ol>
 *   <li>A paced walk finds the candidates among this node's records. {@code ExpiredValueSweep} has left tombstones
 *       in place of expired values, and reserved keys have been unused for longer than any request takes ({@code ReservedKeyPurge}).
 *   <li>The nodes are asked that could hold something else of the keys. For reserved keys every member first raises its promise floor
 *       above them, on disk.
 *   <li>If they agree, the records go. A removal that reaches only some members is finished by a later walk.
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>All of this may be late or done twice. No record is removed during a move, when nodes that nobody asks hold copies.
 *   <li>Tombstones and reserved keys go only if all members agree, not only a quorum. The silent one may hold a superseded value, or a
 *       conditional write of unknown outcome that would take effect after its condition has ceased to hold.
 *   <li>A member that holds nothing raises its floor too. Otherwise it would take the late step that the others refuse.
 *   <li>The floor refuses steps of rounds, and copies of reserved values. It never hides a record that a replica holds.
 *   <li>A request whose first attempt lies below the floor is not tried again. The key that showed its outcome may be gone.
 *   <li>A key that had a plain write stays as long as that write could come back; see {@link io.kvorum.version.ReservedKeys}.
 *   <li>The floor stays a whole request behind the clock. So no plain write is acknowledged below it, where a tombstone that another
 *       replica still holds would win over it.
 *   <li>A node agrees to a purge only if every member would recognize its files from before the delete ({@code IncarnationAdvance}). A
 *       node with such files gives out no record before {@code Quarantine} has checked them.
 *   <li>The check sets a value aside only if so many replicas lack it that a majority cannot have acknowledged it, unless it was
 *       deleted ({@code PurgeEvidence}). Replicas that have lost data do not count ({@code Witnesses}).
 * </ol>
 */
package io.kvorum.replication.repair;
