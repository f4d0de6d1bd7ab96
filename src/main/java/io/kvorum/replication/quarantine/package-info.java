/**
 * Keeps purged values from coming back when a node starts on <em>old files</em>: an earlier copy of its data, such as a disk that was
 * rolled back. Such files may hold values whose tombstones have since been purged everywhere. Begin at {@code OldFiles}. The steps:
 *
 * <ol>
 *   <li>A running node advances its incarnation as its log grows, and the members remember the latest one ({@code IncarnationAdvance}).
 *   <li>A node that starts with an earlier incarnation than a member remembers is quarantined. It compares each of its values with the
 *       other replicas and with their purge horizons, which say how far they have purged ({@code Quarantine}, {@code PurgeStatus}).
 *   <li>A value that appears to have been purged is saved in a file, and then replaced by a tombstone.
 * </ol>
 *
 * <p>The invariants:
 *
 * <ol>
 *   <li>A node agrees to a purge only if the members that would not recognize its files from before the delete hold none of the keys, and
 *       are too few to vouch for them ({@code IncarnationAdvance}).
 *   <li>A node on old files gives out no record before {@code Quarantine} has checked them.
 *   <li>The check sets a value aside only if so many replicas lack it that it was either deleted or never acknowledged by a majority
 *       ({@code PurgeEvidence}). Replicas that have lost data do not count ({@code Witnesses}).
 *   <li>The check keeps a value that may have been purged only if another member has lost data too. In any other doubt it waits.
 * </ol>
 */
package io.kvorum.replication.quarantine;
