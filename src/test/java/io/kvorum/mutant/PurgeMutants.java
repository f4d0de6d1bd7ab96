package io.kvorum.mutant;

import java.util.List;

/** How space is freed, and how purged values stay gone. */
final class PurgeMutants {
    private static final String SCHEDULES = "sim.expiry.PurgeSchedulesTest#";
    private static final String PURGE_SEEDS = "sim.PurgeSimulationTest#restored_nodes_discard_only_deleted_values";
    private static final String DEAD = "sim.expiry.DeadMemberSchedulesTest#";
    private static final String REPORTS = "cluster.CleanupReportsTest#";
    private static final String HOLDERS = "replication/members/KeyHolders.java";
    private static final String CHECK = "replication/purge/CleanupCheck.java";
    private static final String VOUCHING = "sim.expiry.VouchingSchedulesTest#";
    private static final String MONITOR_TEST = "replication.members.IncarnationMonitorTest#";
    private static final String VOUCHERS = "replication/trust/Vouchers.java";
    private static final String ROLLBACK = "sim.expiry.RollbackSchedulesTest#";
    private static final String BULK = "replication/purge/BulkRemoval.java";
    private static final String BULK_TEST = "replication.purge.BulkRemovalTest";
    private static final String COMPARISON = "replication/purge/CleanupComparison.java";
    private static final String CLEANUP = "sim.expiry.CleanupSchedulesTest#";
    private static final String CLEANUP_TEST = "replication.purge.CleanupTest";
    private static final String SEARCH = "replication/quarantine/QuarantineSearch.java";
    private static final String LARGE_FILES = "sim.expiry.LargeOldFilesTest#";
    private static final String ONLY_WORK = "it costs work, and breaks no promise";

    static final List<Mutant> ALL = List.of(
            Mutant.of("plain-value-not-swept", "Only reserved keys lose their expired values.")
                    .in("replication/purge/Purges.java", "Expired.PLAIN_VALUES", "Expired.RESERVED_VALUES")
                    .caughtByTest(
                            SCHEDULES + "expired_value_is_freed_whatever_came_before_although_a_member_is_down",
                            "values expire only in clusters that soon purge them too"),
            Mutant.of("swept-value-loses-merge", "A value wins against the tombstone of its own dot.")
                    .in(
                            "version/Versioned.java",
                            "twin.isTombstone() && !sibling.isTombstone()",
                            "sibling.isTombstone()")
                    .caughtByTest(
                            SCHEDULES + "expired_value_is_freed_whatever_came_before_although_a_member_is_down",
                            "values expire only in clusters that soon purge them too"),
            Mutant.of("receipts-never-stripped", "An idle key keeps all its receipts.")
                    .in("storage/table/Expired.java", "Receipts.stripped(state)", "state")
                    .caughtByTest(
                            SCHEDULES + "receipts_are_stripped_once_no_request_can_be_retried",
                            "mutants are run without conditional writes"),
            Mutant.of("no-early-purge", "A full node keeps its tombstones for the whole retention.")
                    .in("replication/purge/EarlyPurge.java", "!prefixes.isEmpty()", "false")
                    .caughtByTest(
                            SCHEDULES + "tombstones_are_purged_within_three_minutes_by_default_when_memory_is_full",
                            "simulated nodes get more memory in the end"),
            Mutant.of(
                            "early-purge-after-late-delete",
                            "A tombstone goes early although it has only just replaced a value.")
                    .in("replication/purge/TombstoneGuard.java", "replacedLate.note(record.key());", "")
                    .caughtByTest(
                            SCHEDULES + "tombstone_stays_while_a_value_that_it_replaced_late_may_be_in_flight",
                            "a copy must arrive after the purge"),
            Mutant.of("early-purge-despite-hint", "A tombstone goes early although a hint holds its value.")
                    .in("replication/purge/Purges.java", "answers == null || request.remove()", "true")
                    .caughtByTest(
                            SCHEDULES + "tombstone_stays_while_a_hint_holds_its_value",
                            "the hint must fail while all other calls succeed"),
            Mutant.of(
                            "early-purge-undone-by-departed-node",
                            "A value below the purge horizon is taken from a node that has left.")
                    .in("replication/purge/TombstoneGuard.java", "<= purged", "< 0")
                    .caughtByTest(
                            SCHEDULES + "node_that_has_left_cannot_undo_an_early_purge",
                            "the node must be away during an early purge"),
            Mutant.of("incarnation-never-advances", "A copy of a running node passes for its latest files.")
                    .in("replication/quarantine/IncarnationAdvance.java", "commit == coveredCommit", "true")
                    .caughtByTest(
                            ROLLBACK + "purged_value_is_set_aside_although_the_others_have_restarted",
                            "a disk must be rolled back past a purge"),
            Mutant.of(
                            "purge-without-witnesses",
                            "A node agrees to a purge although a member would not recognize its old files.")
                    .in(
                            "replication/quarantine/IncarnationAdvance.java",
                            "canDoWithout(silent) && Collections.disjoint(silent, holders)",
                            "true")
                    .caughtByTest(
                            ROLLBACK + "nothing_is_purged_while_a_member_could_vouch_for_the_old_files",
                            "one link must be cut for a whole purge"),
            Mutant.of("old-files-not-checked", "A node that finds its files old serves all their values.")
                    .in("replication/quarantine/Quarantine.java", "purged::contains", "value -> false")
                    .caughtByTest(
                            ROLLBACK + "purged_value_is_set_aside_although_the_others_have_restarted",
                            "a disk must be rolled back past a purge"),
            Mutant.of("one-witness-suffices", "A value is set aside although a replica that took it has lost its data.")
                    .in(
                            "replication/quarantine/PurgeEvidence.java",
                            "witnesses + younger >= witnessesNeeded",
                            "witnesses > 0")
                    .caughtByTest(PURGE_SEEDS, "several disks must be rolled back beside a full node"),
            Mutant.of("doubt-not-awaited", "One node on old files keeps purged values after an unfinished handover.")
                    .in("replication/quarantine/PurgeEvidence.java", "unsure.isEmpty()", "true")
                    .caughtByTest(
                            ROLLBACK
                                    + "node_waits_during_a_handover_without_its_source_until_its_old_files_are_discarded",
                            "a disk must be rolled back while a newcomer lacks a source"),
            Mutant.of("horizon-not-inherited", "A new or rebuilt node knows nothing of earlier purges.")
                    .in("replication/purge/TombstoneGuard.java", "engine.metadata().purgeFiles().inherit(horizon);", "")
                    .caughtByTest(PURGE_SEEDS, "a disk must be rolled back after the other machines were replaced"),
            Mutant.of(
                            "newcomer-vouches-for-old-files",
                            "A member that never knew a node lets it serve unchecked files.")
                    .in("replication/trust/MemberEvidence.java", "!atStart.isNode(node)", "false")
                    .caughtByTest(
                            ROLLBACK + "member_that_joined_while_the_node_was_down_cannot_vouch_for_its_files",
                            "the members must change while the node is down"),
            Mutant.of("unchecked-siblings-spread", "A write carries the siblings of old files to other nodes.")
                    .in(
                            "replication/transfer/ReadGate.java",
                            "guardsSiblings && !state.allows(Duty.WRITE_SIBLINGS, key)",
                            "false")
                    .caughtByTest(
                            ROLLBACK + "write_before_the_first_contact_spreads_no_purged_sibling",
                            "the node must be cut off when it starts"),
            Mutant.of("rebuild-asks-departed-node", "A rebuilt node takes purged values from a node that has left.")
                    .in("replication/transfer/RangeTransfer.java", "run.deferDeparted();", "")
                    .caughtByTest(
                            ROLLBACK + "rebuilt_node_takes_no_purged_value_from_a_node_that_has_left",
                            "a disk must be lost a whole purge after a departure"),
            Mutant.of(
                            "purge-before-transfer-is-saved",
                            "Tombstones go although a restart would ask a departed node again.")
                    .in("replication/transfer/RangeTransfer.java", "return !saved.equals(settled)", "return false")
                    .caughtByTest(
                            "replication.transfer.RangeTransferTest#nothing_is_purged_while_a_restart_would_ask_a_node_that_has_left",
                            "a disk must be full when a transfer ends"),
            Mutant.of(
                            "check-by-old-member-list",
                            "A node that was alone when its files were copied asks nobody about them.")
                    .in("replication/quarantine/Quarantine.java", "learnt.failed() && !isDone()", "false")
                    .caughtByTest(
                            ROLLBACK + "files_from_a_single_node_cluster_are_checked_against_the_current_members",
                            "the cluster must have grown from one node"),
            Mutant.of("old-values-destroyed", "Values from old files are dropped without being saved.")
                    .in("replication/quarantine/Quarantine.java", "if (!toSave.isEmpty())", "if (false)")
                    .caughtByTest(
                            ROLLBACK + "purged_value_is_set_aside_although_the_others_have_restarted",
                            "no client reads that file"),
            Mutant.of("quarantine-forgotten-at-start", "A restart ends the check of old files.")
                    .in("cluster/Incarnations.java", "before, known, quarantined", "before, known, false")
                    .caughtByTest(
                            ROLLBACK + "check_waits_for_a_silent_replica_and_outlasts_a_crash",
                            "the node must crash during the check"),
            Mutant.of("new-cluster-disowns-copy", "A directory that is younger than a copy counts as proof of a purge.")
                    .in("storage/metadata/PurgeHorizon.java", "sinceMillis <= Math", "0 <= Math")
                    .caughtByTest(
                            ROLLBACK + "copy_that_is_restored_into_a_new_cluster_keeps_its_values",
                            "all disks must be lost"),
            Mutant.of("purge-waits-for-all-members", "A dead member holds back the keys of all others.")
                    .in(HOLDERS, "members.containsAll(holders) ? holders", "members.isEmpty() ? holders")
                    .caughtByTest(
                            "sim.PurgeSimulationTest#dead_members_block_only_the_purge_of_their_own_keys",
                            "a member must stay dead for a whole purge"),
            Mutant.of("former-replica-not-asked", "A purge asks only the present replicas.")
                    .in(HOLDERS, "earlier.nodes()::contains", "node -> false")
                    .caughtByTest(
                            DEAD + "former_replica_that_died_before_its_cleanup_holds_back_the_keys_that_it_lost",
                            "a member must die between a join and its cleanup"),
            Mutant.of("report-ignores-later-layouts", "A member counts as holding only what it held at its report.")
                    .in("cluster/CleanupReports.java", "stayed.retainAll(staying);", "")
                    .caughtByTest(
                            REPORTS + "holders_include_every_replica_since_the_reports_although_changes_are_missed",
                            "a member must gain a range, lose it and die"),
            Mutant.of("unseen-move-ignored", "Reports outlast a move that a node has missed.")
                    .in("cluster/CleanupReports.java", "|| mayHideMove(layout)", "")
                    .caughtByTest(
                            REPORTS
                                    + "move_that_was_called_off_unseen_voids_the_reports_until_another_node_supplies_them",
                            "a node must miss a whole move"),
            Mutant.of(
                            "departed-source-ignored",
                            "A key is purged although a dead member would fetch it from a departed node.")
                    .in(HOLDERS, "topology::mayStillHandOver", "id -> false")
                    .caughtByTest(
                            REPORTS + "all_members_are_asked_about_the_keys_of_a_departed_node_until_all_have_settled",
                            "a member must miss two departures"),
            Mutant.of("former-replica-takes-copies", "A node that has cleaned up accepts a late hint.")
                    .in(CHECK, "members.readGate().acceptOnly(ranges);", "")
                    .caughtByTest(
                            DEAD + "former_replica_does_not_store_a_late_hint",
                            "the hint must arrive after the cleanup"),
            Mutant.of("report-despite-hint", "A node reports its cleanup while it has hints for keys that it lost.")
                    .in(CHECK, "hints.hasHintFor(this::wants)", "false")
                    .caughtByTest(
                            DEAD + "former_replica_with_a_hint_is_still_asked",
                            "the hint must fail while all other calls succeed"),
            Mutant.of("report-before-snapshot", "A node reports a cleanup that a crash would undo.")
                    .in(CHECK, "answers -> answers != null", "answers -> true")
                    .caughtByTest(
                            DEAD + "former_replica_is_asked_until_a_snapshot_covers_its_cleanup",
                            "the node's snapshots must fail"),
            Mutant.of("report-before-advance", "Files from before a cleanup pass for the latest.")
                    .in(CHECK, "advance.advanceNow()", "Future.succeededFuture(true)")
                    .caughtByTest(
                            DEAD + "former_replica_on_files_from_before_its_cleanup_is_asked_again",
                            "a disk must be rolled back past a cleanup"),
            Mutant.of("report-outlasts-old-files", "A node on files from before its cleanup is not asked.")
                    .in("cluster/CleanupReports.java", "generation > report.generation()", "generation < 0")
                    .caughtByTest(
                            DEAD + "former_replica_on_files_from_before_its_cleanup_is_asked_again",
                            "a disk must be rolled back past a cleanup"),
            Mutant.of("floor-not-inherited", "A new replica has no promise floor.")
                    .in(
                            "replication/purge/TombstoneGuard.java",
                            "horizon.reservedMillis() == 0",
                            "horizon.reservedMillis() >= 0")
                    .caughtByTest(
                            DEAD + "new_replica_inherits_the_promise_floor",
                            "a copy must arrive after a purge and a join"),
            Mutant.of("frozen-read-repairs", "A read repairs replicas however long its coordinator was frozen.")
                    .in("replication/ReadRepair.java", "isTooLate.getAsBoolean()", "false")
                    .caughtByTest(
                            DEAD + "frozen_coordinator_repairs_nothing_after_the_purge",
                            "a node must freeze in the middle of a read"),
            Mutant.of("one-member-vouches", "A member that missed a purge lets a node serve its old files.")
                    .in(
                            "replication/trust/Vouchers.java",
                            "vouched >= needed(mostMembers(topology))",
                            "!vouchers.isEmpty()")
                    .caughtByTest(
                            DEAD + "member_that_missed_the_purge_cannot_vouch_for_old_files",
                            "only that member must respond"),
            Mutant.of(
                            "voucher-with-longer-list-counts",
                            "A node counts a majority of the short member list in its old files.")
                    .in(VOUCHERS, "topology.digest().equals(lists.get(node))", "true")
                    .caughtByTest(
                            "replication.members.IncarnationMonitorTest#voucher_counts_only_once_this_node_has_its_member_list",
                            "the cluster must have grown since the copy"),
            Mutant.of("purge-without-half", "A purge does without enough members to vouch for old files.")
                    .in(HOLDERS, "at + 1 < Vouchers", "at < Vouchers")
                    .caughtByTest(
                            REPORTS + "silent_members_must_be_too_few_to_vouch_under_the_list_that_they_last_had",
                            "half of the members must be silent"),
            Mutant.of("restart-needs-majority", "After a power cut, a key waits for members that do not replicate it.")
                    .in("replication/trust/MemberEvidence.java", "vouchers.sharedRanges()", "KeyRanges.NONE")
                    .caughtByTest(
                            VOUCHING + "key_is_served_after_a_power_cut_as_soon_as_a_quorum_of_its_replicas_is_back",
                            "most members must stay down"),
            Mutant.of(
                            "replica-misses-advance",
                            "A key is purged although one replica would vouch for old files of another.")
                    .in(
                            "replication/quarantine/IncarnationAdvance.java",
                            " && Collections.disjoint(silent, holders)",
                            "")
                    .caughtByTest(
                            VOUCHING
                                    + "key_is_not_purged_while_one_of_its_replicas_could_vouch_for_the_old_files_of_another",
                            "one link must be cut for a whole purge"),
            Mutant.of(
                            "majority-of-shrunken-list",
                            "Members that missed a purge vouch for old files once others have left.")
                    .in(VOUCHERS, " + (int) departedSinceStart(topology)", "")
                    .caughtByTest(
                            VOUCHING
                                    + "members_that_missed_the_purge_cannot_vouch_in_a_cluster_that_has_shrunk_although_the_node_restarts",
                            "a member must leave between a purge and a rollback"),
            Mutant.of(
                            "no-check-after-departure",
                            "A node that missed a departure waits for a majority instead of checking its files.")
                    .in(
                            "replication/trust/MemberEvidence.java",
                            "(hasMajority || !vouchers.hasOnlyGrown(topology))",
                            "hasMajority")
                    .caughtByTest(
                            MONITOR_TEST
                                    + "replica_cannot_vouch_for_any_range_after_a_departure_and_the_doubt_is_saved",
                            "most members must stay down"),
            Mutant.of(
                            "last-old-member-vouches",
                            "A member that missed a purge vouches alone once all others were replaced.")
                    .in(VOUCHERS, " && departed == 0", "")
                    .caughtByTest(
                            MONITOR_TEST + "last_of_the_old_members_cannot_vouch_alone_although_all_have_responded",
                            "all witnesses must be replaced"),
            Mutant.of(
                            "check-waits-for-unrelated-member",
                            "Replicas that restarted beside a dead member are no witnesses.")
                    .in("replication/quarantine/Quarantine.java", "conditions.canDoWithoutSilent(others)", "false")
                    .caughtByTest(
                            VOUCHING
                                    + "check_of_old_files_needs_no_unrelated_member_although_the_replicas_have_restarted",
                            "a member must stay dead during a rollback"),
            Mutant.of("list-saved-before-doubt", "A node saves a later member list before its doubt about old files.")
                    .in("replication/members/IncarnationMonitor.java", "enter(trust.withLaterList());", "")
                    .caughtByTest(
                            VOUCHING + "node_that_stops_right_after_saving_a_later_member_list_still_doubts_its_files",
                            "the node must stop before any member vouches"),
            Mutant.of("hint-outlasts-purge", "A hint of a purged lock reaches a former replica that regains the key.")
                    .in("replication/repair/HintedHandoff.java", "target.withdraw(hint);", "")
                    .caughtByTest(
                            DEAD + "hint_of_a_purged_lock_does_not_reach_a_former_replica_that_regains_the_key",
                            "the hint must wait through a join, a purge and a departure"),
            Mutant.of("undone-departure-forgotten", "A change of address hides that a member had left.")
                    .in("cluster/Topology.java", "entry.joinedAt() < theirs.joinedAt()", "false")
                    .caughtByTest(
                            DEAD
                                    + "member_that_gained_keys_is_asked_although_a_change_of_address_has_undone_the_departure",
                            "a member must miss both changes"),
            Mutant.of("suspended-read-repairs", "A read repairs replicas however long its machine was suspended.")
                    .in("replication/ReadRepair.java", "ports.clock().machineMillis() > lastMillis", "false")
                    .caughtByTest(
                            "replication.paxos.PaxosReadRepairTest", "simulated monotonic clocks never stand still"),
            Mutant.of(
                            "forever-holds-for-own-keys",
                            "A member that keeps tombstones forever stops only the purges of its own keys.")
                    .in("replication/quarantine/PurgeConditions.java", "!statusOrNull.keepsForever()", "true")
                    .caughtByTest(
                            DEAD + "member_that_keeps_tombstones_forever_stops_the_purge_of_other_keys_too",
                            "the settings of the members must differ"),
            Mutant.of("locks-wait-for-settled-list", "A dead voter keeps all locks in place after a change of voters.")
                    .in(
                            "replication/paxos/voters/VoteGate.java",
                            "now.state().lists().settled() > 0",
                            "now.state().lists().isSettled()")
                    .caughtByTest(
                            DEAD + "locks_are_purged_although_the_voter_list_cannot_settle",
                            "the voters must change beside a dead member"),
            Mutant.of("live-values-among-tombstones", "The purge of tombstones reads every old value that has a TTL.")
                    .in("storage/disk/IndexFormat.java", "this != FIRST", "this != FIRST && kind != Expired.TOMBSTONES")
                    .caughtByTest(
                            "storage.disk.DiskStoreTest#an_upgrade_resumes_after_a_restart_and_then_lists_and_purges_read_no_values",
                            "it costs work, and breaks no promise"),
            Mutant.of("list-reads-values", "A list on disk reads the record of each key.")
                    .in("storage/disk/Listing.java", "value.length > 0", "false")
                    .caughtByTest(
                            "storage.disk.DiskStoreTest#an_upgrade_resumes_after_a_restart_and_then_lists_and_purges_read_no_values",
                            "it costs work, and breaks no promise"),
            Mutant.of("reopened-table-undoes-deletes", "Reopening RocksDB loses the deletes in its write buffers.")
                    .in("runtime/rocks/RocksUnflushed.java", "batch.delete(key);", "")
                    .caughtByTest(
                            "runtime.rocks.RocksTableTest#reopening_keeps_unflushed_writes_and_deletes",
                            "RocksDB is not simulated"),
            Mutant.of("cleanup-ignores-differences", "A cleanup removes records that a replica lacks.")
                    .in(COMPARISON, "differing.add(found);", "")
                    .caughtByTest(
                            CLEANUP + "only_records_that_differ_are_handed_over",
                            "only a former replica must have the write"),
            Mutant.of("cleanup-skips-unavailable-replica", "A replica that cannot be compared counts as equal.")
                    .in(COMPARISON, "compared = compared.minus(ranges);", "")
                    .caughtByTest(
                            CLEANUP + "dead_replica_delays_only_its_own_ranges",
                            "the other replicas still have the records"),
            Mutant.of("cleanup-outlasts-lost-disk", "A comparison counts although the replica has lost its disk since.")
                    .in("replication/purge/CleanupPass.java", "!comparison.isValid()", "false")
                    .caughtByTest(CLEANUP_TEST, "the other replicas still have the records"),
            Mutant.of("bulk-removal-takes-changes", "A record is removed although it changed after the comparison.")
                    .in(BULK, "changed.get(bitOf(position)) ||", "")
                    .caughtByTest(
                            CLEANUP + "record_that_arrives_after_the_comparison_reaches_the_replicas",
                            "a copy must reach a former replica during its cleanup"),
            Mutant.of(
                            "bulk-removal-checked-too-early",
                            "A step that has waited for the disk removes records under an old member list.")
                    .in(BULK, "requireCurrent(request).step(request)", "removal.step(request)")
                    .caughtByTest(BULK_TEST, "the list must change during one read"),
            Mutant.of(
                            "removal-checked-too-early",
                            "A single removal that has waited for the disk lands under an old member list.")
                    .in("node/storage/StorageService.java", "remove.isAllowed().getAsBoolean() &&", "")
                    .caughtByTest(BULK_TEST, "the list must change during one read"),
            Mutant.of(
                            "bulk-removal-takes-tombstones",
                            "A tombstone is removed although the replicas hold its value under the same dot.")
                    .in(BULK, "&& showsInDigests(record.versioned())", "")
                    .caughtByTest(BULK_TEST, "a former replica must have set a value aside"),
            Mutant.of("purge-before-bulk-removal-is-durable", "Purges go on while a crash could undo a bulk removal.")
                    .in(
                            "replication/purge/TombstoneGuard.java",
                            "engine.removeAll(records);\n            gaveAway();",
                            "engine.removeAll(records);")
                    .caughtByTest(BULK_TEST, "a crash must follow the purge before any snapshot"),
            Mutant.of("old-files-checked-one-by-one", "The check of old files asks about every value.")
                    .in("replication/quarantine/Quarantine.java", "trustsDigests && keys", "false && keys")
                    .caughtByTest(LARGE_FILES + "check_asks_only_about_records_that_differ", ONLY_WORK),
            Mutant.of("level-of-old-files-forgotten", "After a restart, files of level 6 are checked by digests.")
                    .in(
                            "node/migration/LevelMigration.java",
                            "withUncheckedLevel(before.own().uses())",
                            "withUncheckedLevel(0)")
                    .caughtByTest(
                            LARGE_FILES
                                    + "files_of_level_6_are_checked_one_by_one_although_the_level_rose_before_a_restart",
                            "another replica must hold a tombstone that 0.5.0 has left"),
            Mutant.of("old-files-differences-unchecked", "The check of old files skips the records that differ.")
                    .in(SEARCH, "succeededFuture(keysOf(found))", "succeededFuture(Optional.empty())")
                    .caughtByTest(
                            LARGE_FILES + "check_asks_only_about_records_that_differ",
                            "a large store must be rolled back past a purge"),
            Mutant.of(
                            "old-files-vouch-for-each-other",
                            "Equal digests count although the other replica is on old files too.")
                    .in(
                            "replication/quarantine/PurgeStatus.java",
                            "state == State.COMPLETE",
                            "state != State.UNVERIFIED")
                    .caughtByTest(
                            LARGE_FILES + "matching_digests_from_another_outdated_node_do_not_end_the_check",
                            "two disks must go back while the third replica is silent"),
            Mutant.of(
                            "set-aside-tombstone-unmarked",
                            "A value has the same digest as the tombstone that took its place.")
                    .in("replication/quarantine/Quarantine.java", "purged.isEmpty() ? kept : marked(kept)", "kept")
                    .caughtByTest(
                            LARGE_FILES + "tombstone_of_an_earlier_check_is_not_mistaken_for_its_value",
                            "the same files must be restored twice"));

    private PurgeMutants() {}
}
