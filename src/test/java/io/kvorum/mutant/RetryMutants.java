package io.kvorum.mutant;

import java.util.List;

/** Retryable writes: receipts, windows, and the rules of their senders. */
final class RetryMutants {
    private static final String BATCH = "replication/paxos/ReceiptBatch.java";
    private static final String ENTRY = "replication/paxos/BatchEntry.java";
    private static final String STORED = "replication/paxos/StoredReceipts.java";
    private static final String RECEIPTS = "version/Receipts.java";
    private static final String WRITE = "request/retry/RetryableWrite.java";
    private static final String CALLS = "request/retry/KeyCalls.java";
    private static final String FORWARDER = "replication/Forwarder.java";
    private static final String FORWARDS = "replication.ForwarderTest#";
    private static final String SIMULATION = "sim.ConditionalSimulationTest#histories_of_every_key_are_linearizable";
    private static final String SCHEDULES = "sim.paxos.RetrySchedulesTest#";
    private static final String UNIT = "version.ReceiptsTest#";
    private static final String CLIENT = "request.retry.RetryableWriteTest#";

    static final List<Mutant> ALL = List.of(
            Mutant.of("receipt-not-stored", "A round applies a write with an id and stores no receipt.")
                    .in(
                            STORED,
                            "round.receipts().put(client, birth, ReceiptAnswers.stored(request, receipt, mayBeRepeated));",
                            "")
                    .caughtByTest(
                            SCHEDULES + "duplicates_that_share_a_round_are_applied_once", "two attempts must arrive"),
            Mutant.of("receipts-not-carried-on", "A round without an id drops the receipts that it found.")
                    .in(
                            "replication/paxos/Proposer.java",
                            "receipts.attachTo(change.next(round),",
                            "(change.hasIds() ? receipts : Receipts.carriedBy(null)).attachTo(change.next(round),")
                    .caughtByTest(
                            SCHEDULES + "retries_get_the_original_responses_although_the_key_has_changed_since",
                            "a lost receipt only makes the outcome unknown"),
            Mutant.of("receipt-told-before-write", "A repeat is answered from a receipt that one replica holds.")
                    .in(
                            BATCH,
                            "        dots = null;\n",
                            "        dots = null; if (entries.get(0).store.isIn(Receipts.carriedBy(round.found().last()))) { answer(new ReadAnswer(\"\", round.found(), null), round.nowMillis()); }\n")
                    .caughtByTest(
                            SCHEDULES + "receipt_on_one_replica_is_not_returned_before_a_majority_has_it",
                            "the first attempt must stop halfway"),
            Mutant.of("repeat-refused-by-look", "A repeat is refused without a receipt.")
                    .in(ENTRY, "!store.isFirst() || limits", "limits")
                    .caughtByTest(
                            SCHEDULES + "late_duplicate_of_a_refused_take_does_not_take_the_next_token",
                            "the first attempt must arrive last"),
            Mutant.of(
                            "replaced-round-not-applied",
                            "A write whose receipt a plain copy has replaced counts as not applied.")
                    .in(STORED, " && !mayHaveStood", "")
                    .caughtByTest(
                            "sim.paxos.LoneCallerSchedulesTest#chosen_write_that_a_plain_write_replaced_has_an_unknown_outcome",
                            "a read and a plain copy must come between two rounds of one attempt"),
            Mutant.of(
                            "copy-fails-against-original",
                            "A proxy's copy of a first attempt is refused although it has a receipt.")
                    .in(BATCH, "entry.store.isIn(stored)", "false")
                    .caughtByTest(
                            SCHEDULES + "copy_of_a_first_attempt_gets_the_result_of_its_original",
                            "a proxy must repeat the attempt"),
            Mutant.of(
                            "copy-refused-for-skew",
                            "A node with a slow clock refuses a proxy's copy although it has a receipt.")
                    .in(
                            "replication/WritePath.java",
                            "if (!attempt.first() || !request.needsPaxos()) {",
                            "if (attempt != null) {")
                    .caughtByTest(
                            SCHEDULES + "copy_of_a_first_attempt_is_not_refused_by_a_node_whose_clock_is_behind",
                            "a proxy must repeat the attempt"),
            Mutant.of(
                            "refused-copy-gets-new-id",
                            "A client takes a new id after a node has refused only a proxy's copy.")
                    .in(WRITE, " && !keepsId", "")
                    .caughtByTest(
                            CLIENT + "a_round_keeps_its_id_through_a_refusal_until_the_id_itself_is_refused",
                            "a proxy must repeat the attempt"),
            Mutant.of("any-refusal-ends-doubt", "A client takes the refusal of a repeat for that of the whole call.")
                    .in(WRITE, "doubtful == 0 || isVerdict(code)", "code != null")
                    .caughtByTest(
                            CLIENT + "after_a_lost_attempt_only_a_refusal_with_a_receipt_is_final",
                            "the repeat must be refused for another reason"),
            Mutant.of("repeat-claims-to-be-first", "A replica repeats its client's attempt as if it were the first.")
                    .in(FORWARDER, "request.options().without(RequestFields.FIRST)", "request.options()")
                    .caughtByTest(
                            FORWARDS + "repeat_of_a_clients_attempt_keeps_its_id_and_no_longer_claims_to_be_the_first",
                            "the home must apply the attempt after the repeat was refused"),
            Mutant.of(
                            "failed-repeat-ends-doubt",
                            "A replica reports the failure of its repeat as that of the client's attempt.")
                    .in(
                            FORWARDER,
                            "retryState == null ? retriesClientsAttempt : retryState.isInDoubt()",
                            "retryState != null && retryState.isInDoubt()")
                    .caughtByTest(
                            FORWARDS + "outcome_stays_unknown_if_the_repeat_of_a_clients_attempt_is_refused",
                            "the home's response must be lost, and the repeat must find no majority"),
            Mutant.of("eviction-leaves-horizon", "A client is evicted without raising the horizon.")
                    .in(RECEIPTS, "horizon = horizon.max(client.latest());", "")
                    .caughtByTest(
                            UNIT + "every_write_keeps_its_receipt_or_counts_as_forgotten_within_the_limits",
                            "a key needs hundreds of clients"),
            Mutant.of("done-not-kept", "A key does not remember which calls of a client have ended.")
                    .in(RECEIPTS, "done = done.max(birth);", "")
                    .caughtByTest(
                            SCHEDULES + "late_attempt_changes_nothing_once_its_client_has_moved_on",
                            "an attempt must outlast its call"),
            Mutant.of("bare-record-remembers", "A record without receipts claims to have had none.")
                    .in(
                            RECEIPTS,
                            "written.compareTo(found.promised()) < 0 ? written : found.promised()",
                            "HybridTimestamp.ZERO")
                    .caughtByTest(
                            SCHEDULES + "retry_is_not_applied_again_after_the_receipts_were_stripped",
                            "the receipts must go during the call"),
            Mutant.of("round-below-birth", "A round takes a timestamp before the birth of its write.")
                    .in(BATCH, "latest = latest.max(entry.store.notBefore());", "")
                    .caughtByTest(
                            SCHEDULES + "retry_is_not_applied_again_after_the_receipts_were_stripped",
                            "the id must be slightly ahead"),
            Mutant.of("horizon-ignores-floor", "A purged key claims to have had no receipts.")
                    .in(RECEIPTS, "if (floorMillis > 0) {", "if (floorMillis < 0) {")
                    .caughtByTest(
                            UNIT + "receipts_that_a_purge_may_have_removed_count_as_forgotten",
                            "the age of the id also refuses it, unless clocks are wrong"),
            Mutant.of("accounts-share-ids", "An account gets the receipt of another with the same id.")
                    .in("gateway/Gateway.java", "id.ofAccount(caller.name())", "id")
                    .caughtByTest(
                            "node.WriteIdNodesTest#another_account_with_the_same_id_makes_a_write_of_its_own",
                            "the simulation has no accounts"),
            Mutant.of("window-never-closes", "A late attempt of a plain write takes a fresh timestamp.")
                    .in("storage/engine/Appender.java", "window.requireOpenAt(timestamp);", "")
                    .caughtByTest(
                            SCHEDULES + "resumed_node_does_not_undo_the_delete_that_followed_a_retried_put",
                            "an attempt must outlast its call"),
            Mutant.of("windows-overlap", "The window of a repeat begins at the birth.")
                    .in(WRITE, "ids.tick().max(notBefore)", "id.birth()")
                    .caughtByTest(
                            CLIENT + "a_repeat_keeps_the_id_and_its_window_begins_after_the_last",
                            "node clocks usually hide it"),
            Mutant.of("client-ignores-timestamps", "The next write can be born before the timestamp of the last.")
                    .in(WRITE, "ids.pass(written);", "")
                    .caughtByTest(
                            CLIENT + "the_next_write_is_born_after_the_timestamp_of_a_success",
                            "node clocks usually hide it"),
            Mutant.of("earlier-window-ends-call", "The success of an earlier attempt ends a plain write.")
                    .in(WRITE, "return !plain;", "return true;")
                    .caughtByTest(
                            CLIENT + "only_the_latest_attempt_ends_a_plain_write",
                            "the responses must overtake each other"),
            Mutant.of(
                            "repeat-after-later-write",
                            "A write is repeated after a later write of its client has succeeded.")
                    .in(CALLS, "if (isOvertaken(call)) {", "if (call == null) {")
                    .caughtByTest(SIMULATION, "only its clients overlap their calls"),
            Mutant.of(
                            "later-write-races-repeat",
                            "A write is sent while an earlier one of its client is being repeated.")
                    .in(CALLS, "repeatingCalls > 0 &&", "repeatingCalls < 0 &&")
                    .caughtByTest(
                            "request.retry.KeyCallsTest#a_later_write_waits_for_a_repeat_and_is_born_after_it",
                            "the repeat must arrive after the later write"),
            Mutant.of("replaced-inside-window", "A put counts as replaced although its attempt can still win.")
                    .in(CALLS, "&& other.lapse.compareTo(from) <= 0", "")
                    .caughtByTest(
                            "request.retry.KeyCallsTest#a_put_has_succeeded_once_a_put_after_its_window_has",
                            "the attempt must arrive after its call, and inside its window"),
            Mutant.of("plain-repeat-unprepared", "The repeat of a plain write does not ask a majority first.")
                    .in(
                            "replication/WritePath.java",
                            "if (request.timestampWindow().isExact()) {",
                            "if (request == null) {")
                    .caughtByTest(
                            SCHEDULES + "retry_at_a_replica_that_missed_the_take_does_not_resurrect_the_value",
                            "a take must come between the attempts"),
            Mutant.of("plain-repeat-only-reads", "A replica promises a round below a repeat that it was told of.")
                    .in(
                            "replication/PlainWriteRetry.java",
                            "barringRoundsUpTo(timestamp)",
                            "barringRoundsUpTo(HybridTimestamp.ZERO)")
                    .caughtByTest(
                            SCHEDULES
                                    + "retry_that_races_a_take_with_an_earlier_timestamp_does_not_resurrect_the_value",
                            "a take must come inside the repeat"),
            Mutant.of("barrier-not-hinted", "A replica that misses the barrier of a retry never gets it.")
                    .in("replication/PlainWriteRetry.java", "hints.add(node, barrier);", "")
                    .caughtByTest(
                            SCHEDULES + "barrier_of_a_refused_retry_reaches_the_replicas_that_were_full",
                            "the retry must fail, and nobody must read or write the key again"),
            Mutant.of(
                            "round-repeats-plain-write",
                            "A round applies a plain write whose first attempt it may have found.")
                    .in(STORED, "heedsPlainWrites && ", "round == null && ")
                    .caughtByTest(
                            SCHEDULES + "retry_at_a_replica_that_missed_the_take_does_not_resurrect_the_value",
                            "a take must come between the attempts"),
            Mutant.of("new-name-forgets-done", "Once its client has a new name, a retry reports no call as done.")
                    .in(CALLS, "call.birth = null;", "call.birth = null; call.done = HybridTimestamp.ZERO;")
                    .caughtByTest(
                            CLIENT + "a_retry_still_reports_an_abandoned_write_as_done_after_the_name_has_changed",
                            "clocks must go back between the attempts"));

    private RetryMutants() {}
}
