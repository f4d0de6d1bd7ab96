package io.kvorum.mutant;

import java.util.List;

/** How space is freed, and how purged values stay gone. */
final class PurgeMutants {
    private static final String SCHEDULES = "sim.expiry.PurgeSchedulesTest#";
    private static final String PURGE_SEEDS = "sim.PurgeSimulationTest#old_files_give_up_only_what_was_deleted";
    private static final String ROLLBACK = "sim.expiry.RollbackSchedulesTest#";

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
                            SCHEDULES + "receipts_are_stripped_once_no_request_can_be_repeated",
                            "mutants are run without conditional writes"),
            Mutant.of("no-early-purge", "A full node keeps its tombstones for the whole retention.")
                    .in("replication/purge/EarlyPurge.java", "isShort && down.isEmpty()", "false")
                    .caughtByTest(
                            SCHEDULES + "tombstones_leave_a_full_memory_within_three_minutes_by_default",
                            "simulated nodes get more memory in the end"),
            Mutant.of(
                            "early-purge-after-late-delete",
                            "A tombstone goes early although it has only just replaced a value.")
                    .in("replication/purge/TombstoneGuard.java", "replacedLate.note(record.key());", "")
                    .caughtByTest(
                            SCHEDULES + "tombstone_stays_while_a_value_that_it_replaced_late_may_be_under_way",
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
                            "members.incarnationMonitor().isKnownToAll()",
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
                    .in("replication/quarantine/PurgeEvidence.java", "witnesses >= witnessesNeeded", "witnesses > 0")
                    .caughtByTest(PURGE_SEEDS, "several disks must be rolled back beside a full node"),
            Mutant.of("doubt-not-awaited", "One node on old files keeps purged values after an unfinished handover.")
                    .in("replication/quarantine/PurgeEvidence.java", "unsure.isEmpty()", "true")
                    .caughtByTest(
                            ROLLBACK
                                    + "node_waits_beside_a_handover_without_its_source_until_its_old_files_are_discarded",
                            "a disk must be rolled back while a newcomer lacks a source"),
            Mutant.of("horizon-not-inherited", "A new or rebuilt node knows nothing of earlier purges.")
                    .in("replication/purge/TombstoneGuard.java", "engine.metadata().purgeFiles().inherit(horizon);", "")
                    .caughtByTest(PURGE_SEEDS, "a disk must be rolled back after the other machines were replaced"),
            Mutant.of(
                            "newcomer-vouches-for-old-files",
                            "A member that never knew a node lets it serve unchecked files.")
                    .in("replication/members/IncarnationMonitor.java", "!atStart.isNode(node)", "false")
                    .caughtByTest(
                            ROLLBACK + "member_that_joined_while_the_node_was_down_cannot_vouch_for_its_files",
                            "the members must change while the node is down"),
            Mutant.of("unchecked-siblings-spread", "A write carries the siblings of old files to other nodes.")
                    .in("replication/transfer/ReadGate.java", "guardsSiblings && !state.confirmed", "false")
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
                            ROLLBACK + "files_of_a_node_that_was_alone_are_checked_by_the_present_members",
                            "the cluster must have grown from one node"),
            Mutant.of("old-values-destroyed", "Values from old files are dropped without being saved.")
                    .in("replication/quarantine/Quarantine.java", "if (!purged.isEmpty())", "if (false)")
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
                    .in("runtime/RocksUnflushed.java", "batch.delete(key);", "")
                    .caughtByTest(
                            "runtime.RocksTableTest#reopening_keeps_unflushed_writes_and_deletes",
                            "RocksDB is not simulated"));

    private PurgeMutants() {}
}
