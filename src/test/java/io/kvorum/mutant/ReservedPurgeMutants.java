package io.kvorum.mutant;

import java.util.List;

/** How reserved keys are purged soon after their end. */
final class ReservedPurgeMutants {
    private static final String METADATA = "storage/engine/Metadata.java";
    private static final String PURGE = "replication/purge/ReservedKeyPurge.java";
    private static final String RECORDS = "replication/purge/ReservedRecords.java";
    private static final String BATCH = "replication/paxos/ReceiptBatch.java";
    private static final String SCHEDULES = "sim.paxos.ReservedPurgeSchedulesTest#";
    private static final String BUSY = "sim.expiry.BusyPurgeSchedulesTest#";
    private static final String FEW_KEYS = "random runs have too few keys for a purge to fall behind";

    static final List<Mutant> ALL = List.of(
            Mutant.of("value-dropped-by-own-clock", "A replica drops a value that has expired by its own clock alone.")
                    .in(
                            "replication/purge/ExpiredValueSweep.java",
                            "retention.purgeableMillis(ports.clock().wallMillis())",
                            "ports.clock().wallMillis()")
                    .caughtByTest(
                            SCHEDULES
                                    + "expired_value_is_freed_while_a_replica_is_down_and_its_record_is_purged_when_it_returns",
                            "clocks must differ at the moment of a sweep"),
            Mutant.of("purge-never-hurries", "A purge keeps its pace however far it is behind.")
                    .in("replication/walk/ScanPace.java", "part.hasRemoved() &&", "false &&")
                    .caughtByTest(BUSY + "reserved_keys_are_purged_in_large_steps", FEW_KEYS),
            Mutant.of("purge-turn-never-ends", "While purges are behind, one replica keeps a key's turn.")
                    .in(PURGE, "Math.floorMod(turn, replicas.size())", "0")
                    .caughtByTest(
                            BUSY + "key_that_only_one_replica_holds_is_purged_while_the_replicas_take_turns", FEW_KEYS),
            Mutant.of("dropped-value-is-settled", "Replicas count as agreed although only one has dropped the value.")
                    .in("quorum/VoteTally.java", "one.isTombstone() == other.isTombstone()", "true")
                    .caughtByTest(
                            SCHEDULES + "read_replicates_an_expiry_seen_on_one_replica_before_reporting_it",
                            "one clock must be wrong unnoticed"),
            Mutant.of(
                            "reserved-purge-without-silent-member",
                            "A reserved key is purged although a member gave no answer.")
                    .in("replication/purge/PurgeAnswers.java", "unanswered.addAll(items);", "")
                    .in("replication/members/KeyHolders.java", "!nodes.isEmpty() &&", "nodes.size() < 0 &&")
                    .in("replication/members/KeyHolders.java", "at + 1 < Vouchers.needed(listSizes[at])", "true")
                    .in(
                            "replication/quarantine/IncarnationAdvance.java",
                            "isWitnessed(holders) ? purge",
                            "true ? purge")
                    .caughtByTest(
                            SCHEDULES + "key_is_kept_while_an_unresponsive_member_may_hold_a_write_of_unknown_outcome",
                            "the silent member must hold a value"),
            Mutant.of("reserved-purge-repairs-nothing", "A key stays for good when one replica missed its last write.")
                    .in(PURGE, "repair(answers.objected())", "repair(List.of())")
                    .caughtByTest(
                            SCHEDULES + "replica_that_missed_the_release_is_repaired_so_that_the_key_can_be_purged",
                            "nobody must read the key"),
            Mutant.of("floor-ignored-by-steps", "A replica takes a step of a round that lies below its promise floor.")
                    .in("paxos/Acceptor.java", "isBelowFloor(ballot, floorMillis) ?", "floorMillis < 0 ?")
                    .caughtByTest(
                            SCHEDULES + "late_accept_does_not_resurrect_a_purged_lock",
                            "the step must come after the purge"),
            Mutant.of("floor-forgotten-at-start", "A node starts without its promise floor.")
                    .in(METADATA, "recovered.promiseFloorMillis()", "0")
                    .caughtByTest(
                            SCHEDULES + "late_accept_does_not_resurrect_a_purged_lock",
                            "the step must come after the purge and a start"),
            Mutant.of(
                            "floor-ignored-by-copies",
                            "A replica takes a copy of a reserved value that lies below its promise floor.")
                    .in("paxos/Acceptor.java", "isBelowFloor(copy.maxTimestamp(), floorMillis)", "false")
                    .caughtByTest(
                            SCHEDULES + "late_copy_does_not_resurrect_a_purged_lock",
                            "the copy must come after the purge"),
            Mutant.of(
                            "retry-below-floor",
                            "A write is tried again although the key that showed its outcome may be purged.")
                    .in(
                            "replication/paxos/BatchEntry.java",
                            "Acceptor.isBelowFloor(last.timestamp(), round.floorMillis())",
                            "false")
                    .caughtByTest(
                            SCHEDULES + "write_is_not_retried_once_the_evidence_of_its_outcome_may_have_been_purged",
                            "the request must outlast a purge"),
            Mutant.of("plain-write-not-noted", "A round does not note that it found a plain write.")
                    .in(BATCH, "ReservedKeys.plainUntilMillis(found)", "0")
                    .caughtByTest(
                            SCHEDULES + "key_that_had_a_plain_write_stays_as_long_as_any_tombstone",
                            "the plain copy must come after the purge"),
            Mutant.of(
                            "sent-plain-write-not-noted",
                            "A round that completes a plain write does not note that copies of it were sent.")
                    .in(BATCH, "Needed.until(sent.expiresMillis(), sent.timestamp())", "0")
                    .caughtByTest(
                            SCHEDULES + "key_stays_as_long_as_any_tombstone_when_a_round_has_completed_a_plain_write",
                            "the round must not find the write"),
            Mutant.of(
                            "floor-above-writes-under-way",
                            "A member takes a promise floor below which one of its writes may be under way.")
                    .in(RECORDS, "retention.highestFloorMillis(clock.wallMillis())", "clock.wallMillis()")
                    .caughtByTest(
                            SCHEDULES + "member_refuses_a_floor_below_which_one_of_its_writes_may_still_be_in_flight",
                            "the member that asks must have a fast clock"),
            Mutant.of(
                            "departed-node-keeps-reserved-keys",
                            "A node that has left keeps its reserved keys, and comes back with them.")
                    .in(
                            "replication/paxos/voters/VoterMonitor.java",
                            "now.lists().releases(settings.self(), next.lists())",
                            "false")
                    .caughtByTest(
                            SCHEDULES + "node_that_has_left_discards_its_reserved_keys",
                            "the node must stay away for minutes"),
            Mutant.of(
                            "list-settles-before-key-ranges",
                            "A new replica votes before it has its key ranges, so a node that has left removes keys too soon.")
                    .in(
                            "replication/paxos/voters/ReservedKeyTransfer.java",
                            "listNumber == FIRST_LIST || !lacksRanges",
                            "true")
                    .caughtByTest(
                            "sim.members.MemberSchedulesTest#node_that_left_keeps_a_reserved_key_until_the_new_replica_has_its_key_ranges",
                            "a round must be half written when the node leaves"),
            Mutant.of(
                            "departed-node-removes-plain-write",
                            "A node that has left removes a plain write because the key has a promise.")
                    .in("node/coordinator/OwnStorage.java", "!ReservedKeys.holdsPlainWrite(", "null != (")
                    .caughtByTest(
                            "sim.members.MemberSchedulesTest#node_that_left_keeps_the_only_copy_of_a_plain_write_that_a_round_has_reserved",
                            "the node must hold the only copy"));

    private ReservedPurgeMutants() {}
}
