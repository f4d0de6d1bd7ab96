package io.kvorum.mutant;

import java.util.List;

/** How replicas promise and vote, and what the coordinator of a round makes of it. */
final class PaxosMutants {
    private static final String ACCEPTOR = "paxos/Acceptor.java";
    private static final String TALLY = "quorum/VoteTally.java";
    private static final String ENTRY = "replication/paxos/BatchEntry.java";
    private static final String PROPOSER = "replication/paxos/Proposer.java";
    private static final String RETENTION = "replication/Retention.java";
    private static final String PURGE = "replication/purge/TombstonePurge.java";
    private static final String QUEUES = "replication/paxos/KeyQueues.java";
    private static final String SHARED = "replication.paxos.SharedRoundsTest";
    private static final String COMBINED = "sim.paxos.CombinedRoundSchedulesTest";
    private static final String SCHEDULES = "sim.paxos.RoundSchedulesTest";

    static final List<Mutant> ALL = List.of(
            Mutant.of("copy-ignores-promise", "A replica takes a copy that is older than its promise.")
                    .in(ACCEPTOR, "keepsPromise(held, copy.last())", "true")
                    .caughtByTest(
                            SCHEDULES + "#plain_write_that_is_not_later_than_the_promise_is_not_replicated",
                            "the copy must arrive between the two steps of a round"),
            Mutant.of(
                            "copy-ties-with-promise",
                            "A replica takes a plain write that has exactly the timestamp of its promise.")
                    .in(ACCEPTOR, " && offered.isOfRound()", "")
                    .caughtByTest(
                            SCHEDULES + "#plain_write_that_is_not_later_than_the_promise_is_not_replicated",
                            "two nodes must mint the same timestamp"),
            Mutant.of("reserved-key-acks-plain-write", "A replica with a promise acknowledges a plain write.")
                    .in(ACCEPTOR, "copy.isReserved() && !copy", "!copy.isReserved() || !copy")
                    .caughtByTest(
                            SCHEDULES + "#plain_write_between_prepare_and_accept_is_not_silently_overwritten",
                            "the write must arrive between the two steps of a key's first round"),
            Mutant.of("answer-from-minority", "A round that changes nothing answers without writing what it found.")
                    .in(
                            PROPOSER,
                            "Accept accept = new",
                            "if (!change.hasSuccess()) { return Future.succeededFuture(new Learned(new ReadAnswer(key, proposed, null), true)); } Accept accept = new")
                    .caughtByTest(
                            SCHEDULES + "#plain_write_that_is_not_later_than_the_promise_is_not_replicated",
                            "a write must stay on one replica"),
            Mutant.of(
                            "same-etag-is-settled",
                            "Replicas count as agreed when they hold one dot with different timestamps.")
                    .in(TALLY, "one.timestamp().equals(other.timestamp())", "true")
                    .caughtByTest(
                            SCHEDULES
                                    + "#value_accepted_under_two_ballots_is_not_returned_before_a_round_has_written_it",
                            "three rounds in a row must each reach one replica"),
            Mutant.of("open-promise-is-settled", "Replicas count as agreed although one has promised a later round.")
                    .in(TALLY, " && !open", "")
                    .caughtByTest(
                            SCHEDULES
                                    + "#record_transferred_under_a_later_promise_is_kept_but_not_returned_without_a_round",
                            "a record must be handed over between the two steps of a round"),
            Mutant.of("retry-writes-again", "A write is tried again although its dot may have stood and been replaced.")
                    .in(ENTRY, "round.found().context().covers(last.dot())", "false")
                    .caughtByTest(
                            SCHEDULES + "#partly_accepted_write_that_was_chosen_and_deleted_is_not_applied_again",
                            "others must read and delete the value before the retry"),
            Mutant.of("covered-is-success", "A write counts as done when the key's context covers its dot.")
                    .in(
                            "replication/paxos/ReceiptStore.java",
                            "receipts.get(found.dot())",
                            "receipts.keySet().stream().filter(round.found().context()::covers).map(receipts::get).findAny().orElse(null)")
                    .caughtByTest(
                            SCHEDULES
                                    + "#partly_accepted_write_that_was_never_chosen_is_not_acknowledged_although_its_dot_is_covered",
                            "a write on one replica must be overwritten before its retry"),
            Mutant.of("promise-before-fsync", "A replica answers a promise before it is on disk.")
                    .in(
                            "storage/engine/DurableAcceptor.java",
                            "append(record, held).sequence()",
                            "append(record, held).sequence() * (message instanceof Prepare ? 0 : 1)")
                    .caughtByTest(
                            SCHEDULES + "#acknowledged_promise_survives_a_crash",
                            "a replica must lose power and be back while two rounds are open"),
            Mutant.of("purge-ignores-promise", "An old tombstone is removed with a young promise beside it.")
                    .in(RETENTION, ".latest().millis()", ageOf("record", "!="))
                    .in(PURGE, ".latest().millis()", ageOf("held.record()", "!="))
                    .caughtByTest(
                            SCHEDULES + "#purge_counts_the_age_of_a_key_from_its_last_promise",
                            "a round must be open when the tombstone is due"),
            Mutant.of("purge-takes-bare-promise", "A promise without a record is removed however young it is.")
                    .in(RETENTION, ".latest().millis()", ageOf("record", "=="))
                    .in(PURGE, ".latest().millis()", ageOf("held.record()", "=="))
                    // The coordinator's hint would keep the key as well.
                    .in("replication/purge/Purges.java", "unlessHinted(request, answers)", "answers")
                    .caughtByTest(
                            SCHEDULES + "#purge_counts_the_age_of_a_key_from_its_last_promise",
                            "a key's first round must stay open during a purge"),
            Mutant.of(
                            "end-not-written-down",
                            "A linearizable read tells that a value has ended, and does not write that down.")
                    .in(TALLY, " && !expired", "")
                    .in(
                            PROPOSER,
                            "new ReadAnswer(key, state, quorum)",
                            "new ReadAnswer(key, state.shownAt(votes.nowMillis()), quorum)")
                    .caughtByTest(
                            SCHEDULES + "#value_that_has_expired_by_one_clock_is_not_resurrected_by_slower_clocks",
                            "the next read must ask only slower clocks"),
            Mutant.of(
                            "promise-keeps-hand-over-out",
                            "A replica that receives a key refuses a record that is older than its promise.")
                    .in("storage/engine/Appender.java", "received || !limits", "!limits")
                    .caughtByTest(
                            SCHEDULES
                                    + "#record_transferred_under_a_later_promise_is_kept_but_not_returned_without_a_round",
                            "the promise must come before the record"),
            Mutant.of(
                            "digest-ignores-timestamps",
                            "Replicas that hold one dot with different timestamps have the same digests.")
                    .in("storage/table/Packer.java", "? timestamps : 0", "? 0 : 0")
                    .caughtByTest(
                            SCHEDULES + "#replicas_that_differ_only_in_a_timestamp_converge_without_reads",
                            "nobody must read the key"),
            Mutant.of("combined-step-ignores-base", "A replica accepts a combined step whatever it holds.")
                    .in(ACCEPTOR, "Base.of(state(), wallMillis).equals(Optional.of(combined.base()))", "true")
                    .caughtByTest(
                            COMBINED + "#home_that_missed_a_write_does_not_replace_it",
                            "a healthy home must miss a write"),
            Mutant.of("combined-step-is-hinted", "A combined step that fails is delivered later as a hint.")
                    .in(
                            "replication/paxos/AcceptorCalls.java",
                            "message instanceof Accept accept",
                            "message instanceof PaxosMessage.Proposal accept")
                    .caughtByTest(
                            COMBINED + "#failed_combined_round_leaves_no_hint",
                            "the home must miss a write, and then reach nobody"),
            Mutant.of("idle-home-combines-any-write", "An idle home combines a write that its client cannot repeat.")
                    .in("replication/paxos/Combining.java", "change.isRepeatable() && ", "")
                    .caughtByTest(
                            "sim.paxos.LoneCallerSchedulesTest#write_that_may_not_be_retryable_fails_definitely",
                            "an unknown outcome breaks no guarantee"),
            Mutant.of("read-shares-earlier-round", "A read takes the result of a round that began before it.")
                    .in(
                            QUEUES,
                            "share(key, turn.sharers(), chosen)",
                            "share(key, List.copyOf(waiting.get(key).all), chosen)")
                    .caughtByTest(SHARED, "a write must complete between the round's last step and the read"),
            Mutant.of(
                            "read-takes-replaced-round",
                            "A read takes the last round's result although it saw a later write.")
                    .in(QUEUES, " && !seen.get().isLaterThan(chosen.versioned())", "")
                    .caughtByTest(SHARED, "another node must write the key while it is busy at its home"),
            Mutant.of("dot-awaited-past-deadline", "A conditional write waits for its dot beyond its deadline.")
                    .in(
                            "node/coordinator/OwnStorage.java",
                            "MintDot(key), remainingMillis(deadlineNanos)",
                            "MintDot(key), TIMEOUT_MILLIS")
                    .caughtByTest("node.coordinator.OwnStorageTest", "a read of the table must stall"),
            Mutant.of(
                            "plain-write-replaced-by-weaker-one",
                            "A plain write shares the round of one that reaches fewer replicas.")
                    .in("replication/paxos/PendingWrite.java", "return w == other.w", "return w > 0")
                    .caughtByTest(SHARED, "simulated writes of reserved keys all have the same W"),
            Mutant.of(
                            "delete-shares-a-later-put",
                            "A delete shares its round with a later put, which a full node refuses.")
                    .in(QUEUES, "Math.min(upToDelete, sharing.size())", "sharing.size()")
                    .caughtByTest(SHARED, "simulations of reserved keys have ample memory"));

    private PaxosMutants() {}

    /** The time of a record without its promise if its last write compares so with null, else with it. */
    private static String ageOf(String record, String comparison) {
        return ".maxTimestamp().max(%1$s.versioned().last() %2$s null ? %1$s.versioned().maxTimestamp() : %1$s.versioned().promised()).millis()"
                .formatted(record, comparison);
    }
}
