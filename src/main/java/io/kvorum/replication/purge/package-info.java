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
 *
 * <h2>Tombstones</h2>
 *
 * <p>A holder agrees to purge a tombstone only if ({@code TombstoneGuard}):
 *
 * <ul>
 *   <li>it holds exactly this tombstone or nothing, including pending writes;
 *   <li>no departed node is handing it ranges or would be asked again after a restart, and no move is running;
 *   <li>it has replaced nothing with an old record for as long as a record can be in transit;
 *   <li>a snapshot ensures that a crash cannot restore records it handed over;
 *   <li>no hint can deliver an old record. Hints expire at half of {@code tombstones.keepSeconds}.
 * </ul>
 *
 * <p>Removals are not logged. A tombstone that returns after a restart is purged again.
 *
 * <p>From level 6, a node whose records could not grow by another quarter asks to purge early ({@code EarlyPurge}):
 * after the transit time plus {@code clock.maxSkewMs}, 140 seconds by default. If a quota is that full, or has just
 * refused a write, the node does so for that prefix alone. A member agrees if it has neither replaced nor hinted a
 * value of that key within the transit time. It then refuses values below its purge horizon from departed nodes.
 *
 * <h2>Who is asked</h2>
 *
 * <p>A member <em>reports</em> when it holds only its own keys ({@code CleanupCheck}). Members pass these reports on
 * with their purge status, and keep them in {@code cleanup.json}, so they outlast its death. Below level 7, all members
 * count as holders. The calls for the members' status grow with the cluster: each scan asks all members once, and so
 * does each busy holder every few seconds.
 *
 * <ul>
 *   <li>A member without a report may hold any key. A change of its zone voids the report, as does a move that may have
 *       come and gone unseen. This prevents a bound that leaves out a layout.
 *   <li>A node refuses copies of keys that it lost, from ten seconds after the change. This prevents a late hint
 *       leaving a value where no purge looks.
 *   <li>It reports only without records or hints of such keys, after the transit time, and once a snapshot covers their
 *       removal. This prevents a hint, a transfer page or a crash bringing a value back.
 *   <li>It advances its incarnation before it reports, and a loss of data voids the report. This prevents old files
 *       restoring records that were cleaned up.
 *   <li>All members are asked about the keys of a node that left without a move, until all have settled. This prevents
 *       a member that missed the departure fetching a purged value from that node.
 *   <li>A node that receives key ranges inherits the promise floors of its sources. This prevents a new replica
 *       accepting a late copy of a purged lock.
 *   <li>A holder that agrees to purge a reserved key drops its hints of it for former replicas, and waits for any in
 *       transit. This prevents such a hint reaching a node that has regained the key, and has no floor for it yet.
 *   <li>If a concurrent change of address undoes a departure, the member counts as having joined anew
 *       ({@code Topology.notingReturns}). This prevents a member that missed both overlooking the nodes that gained
 *       keys meanwhile.
 *   <li>A read repairs nothing long after its deadline, by either of the machine's clocks ({@code ReadRepair}). This
 *       prevents a frozen or suspended coordinator, which is no holder, writing a purged value back.
 *   <li>Purges do without too few members to vouch for old files. This prevents a member that missed the purge
 *       accepting files from before it.
 * </ul>
 *
 * <p>One case is not covered. An immediate {@code cluster leave} on the smaller side of a partition makes replicas
 * there of which the other side's purges know nothing. A write that only those nodes store can then outlive a later
 * delete. The purging side cannot tell them from dead nodes, and they cannot refuse writes, because the same command
 * must recover a cluster whose other members are really gone. Below level 7, the purge waits for them.
 *
 * <p>Members that are down hold back the purge of all keys if:
 *
 * <ul>
 *   <li>they are as many as half of the members, rounded down: two of four or five, three of six or seven. Members that
 *       joined after a death do not count, so replace the dead before you replace other machines;
 *   <li>one died within a few minutes of joining, of losing data, of a change of zones or of the upgrade to level 7, or
 *       its zone changed since;
 *   <li>a node checks its files, and must ask a dead replica about one of its values. Its log names that replica.
 * </ul>
 *
 * <p>Otherwise a dead member holds back the keys that it replicates. After a change of members, it also holds back:
 *
 * <ul>
 *   <li>the keys that it lost, and had not cleaned up;
 *   <li>the keys that a higher N gave it, even if N was lowered again;
 *   <li>the keys of a node that left without a move.
 * </ul>
 *
 * <p>Beside a dead member, the others cannot finish cleaning up after a change. If one of them dies too, it holds back
 * the keys that it had before the change.
 *
 * <h2>Reserved keys</h2>
 *
 * <p>A dead voter can keep a voter list from settling, so the purge does not wait for that. It waits only with the keys
 * of departed voters, and while reserved keys are on their way to a holder ({@code VoteGate.isAtRest}).
 *
 * <ul>
 *   <li>A round delivers a reserved value that is still current if the floor rejects its copy.
 *   <li>Purging pauses while voters or ranges change, and departed nodes drop reserved keys, so that no unconsulted
 *       node hands over an old value.
 *   <li>Departed nodes keep plain writes, and drop nothing before the handover ends, so that a failed round loses none.
 * </ul>
 *
 * <p>Some limits remain:
 *
 * <ul>
 *   <li>The floor never hides stored records, so old files are checked first.
 *   <li>After a disk loss, a node has no floor until a source has delivered its ranges, and can accept a delayed hint.
 *   <li>Rounds below level 5 record no {@code plainUntil}, the time until which a plain write can return. A node that
 *       left then can resurrect a plain value by rejoining with its files.
 *   <li>If most clocks were ahead, so is the floor, which delays further purges. After a crash before the next
 *       snapshot, a plain write can then lose to the old tombstone.
 *   <li>Widely differing {@code quorum.maxTimeoutMs} settings can stall purging.
 *   <li>A long-absent replica needs one round for each missed value below its floor.
 * </ul>
 *
 * <h2>Cleanup</h2>
 *
 * <p>A pass starts ten seconds after a change or a restart. From 512 values on, it compares digests, and notes where
 * they differ in a bitmap of at most 4 MiB. A disk node then removes records in key order, or by its hash rows if less
 * than a sixteenth of them are to go.
 *
 * <ul>
 *   <li>The store's thread checks the member list just before each removal. This prevents a late removal taking a
 *       record that a transfer has skipped as present.
 *   <li>A key that has changed since before the comparison is handed over. This prevents removing a late write that no
 *       replica has.
 *   <li>So are tombstones, and promises without a write. This prevents trusting digests, which cannot tell a value from
 *       the tombstone with its dot.
 *   <li>A pass ends when a compared replica turns out to have lost data. This prevents removing records for hours on
 *       the word of a lost disk.
 *   <li>The ranges of a replica that is down or receiving are left out, and it is asked first next time. This prevents
 *       scans in vain, and sending what its own transfer brings.
 *   <li>A replica that has no room for 256 records in a row is sent no more in that pass. This prevents offering a full
 *       node everything again.
 *   <li>A step waits while the table is full or its compaction lags. This prevents a backlog that makes the table
 *       refuse clients' writes.
 * </ul>
 *
 * <p>Records that remain are retried with a backoff of up to an hour, or a minute if all of them wait for a replica
 * that is down or receiving. A pass saves no position: the next one compares what is left. After an interrupted scan
 * the replicas have more records than this node, so the comparison narrows until their buckets hold about one record
 * too.
 *
 * <p>Removals are not logged, because a surplus copy is harmless. A crash can undo those since the last snapshot or
 * checkpoint. However, a context covers all of an actor's earlier dots, which a node must know to write the key. A node
 * that gains ranges therefore takes a new actor.
 */
package io.kvorum.replication.purge;
