package io.kvorum.mutant;

import java.util.List;

/** Adds, rate limits, takes and writes that keep the expiry. */
final class AddMutants {
    private static final String BATCH = "replication/paxos/ReceiptBatch.java";
    private static final String ENTRY = "replication/paxos/BatchEntry.java";
    private static final String STORE = "replication/paxos/ReceiptStore.java";
    private static final String WITHOUT_IDS = "sim.paxos.WithoutIdSchedulesTest#";
    private static final String RATES = "sim.RateLimitSimulationTest#a_retried_call_takes_its_tokens_once";
    private static final String ONLY_RATES = "only the simulation of rate limits calls them";
    private static final String SCHEDULES = "sim.paxos.AddSchedulesTest#";

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "outdated-sum-is-returned",
                            "A retry returns a sum that was made from a value which has been replaced.")
                    .in(STORE, "receipts.get(found.dot())", "receipts.values().stream().findAny().orElse(null)")
                    .caughtByTest(
                            SCHEDULES + "preempted_add_is_retried_on_the_new_sum",
                            "another node must write between the two steps"),
            Mutant.of("standing-add-begins-anew", "An add begins anew although another round has completed its write.")
                    .in(STORE, "found == null ? null : receipts.get(", "found != null ? null : receipts.get(")
                    .caughtByTest(
                            SCHEDULES + "partly_accepted_add_that_a_read_completed_is_acknowledged_and_applied_once",
                            "a read must complete a half-written add"),
            Mutant.of("refused-add-is-summed", "An add whose client heard \"not applied\" stays in the shared sum.")
                    .in(BATCH, "if (entry.write.isOpen()) {\n                last =", "if (entry != null) { last =")
                    .caughtByTest(
                            SCHEDULES + "add_whose_deadline_passes_before_the_sum_is_proposed_is_left_out",
                            "adds of one round must have different deadlines"),
            Mutant.of("summed-add-is-refused", "An add is reported as not applied although its sum has been proposed.")
                    .in(BATCH, "mayBeWritten() ?", "write == null ?")
                    .caughtByTest(
                            SCHEDULES + "add_whose_deadline_passes_after_the_sum_is_proposed_has_an_unknown_outcome",
                            "adds of one round must have different deadlines"),
            Mutant.of("bound-ignores-shared-adds", "Adds that share a round are each judged against the stored number.")
                    .in(ENTRY, "? null : Effects.valueOf(last);", "? null : Effects.valueOf(round.found().last());")
                    .caughtByTest(
                            SCHEDULES + "queued_adds_share_one_round_and_each_gets_its_own_result",
                            "several adds must wait for one key"),
            Mutant.of("overtaken-refusal-is-forgotten", "A batch's refused add is judged again after the later ones.")
                    .in(BATCH, "isOvertaken = true;", "isOvertaken = false;")
                    .caughtByTest(
                            "sim.paxos.BatchSchedulesTest#refused_add_is_not_applied_after_later_ones_when_another_node_completes_their_round",
                            "a read must complete a batch's half-written round"),
            Mutant.of("idle-bucket-overflows", "A rate limit goes on gaining tokens when its bucket is full.")
                    .in(
                            "request/RateLimitCall.java",
                            "decide(owed.max(BigInteger.ZERO),",
                            "decide(owed.max(times(-1, perMillis)),")
                    .caughtByTest(RATES, ONLY_RATES),
            Mutant.of("admission-without-receipt", "The first attempt of an admitted call leaves no receipt.")
                    .in(
                            ENTRY,
                            "if (isApplied() || !store.isFirst()) {",
                            "if ((isApplied() && !request.isRateLimit()) || !store.isFirst()) {")
                    .caughtByTest(RATES, ONLY_RATES),
            Mutant.of(
                            "add-without-id-leaves",
                            "A preempted add without an id goes to the home, which applies it again.")
                    .in(
                            "replication/paxos/PaxosWrites.java",
                            "? shouldForward : () -> false;",
                            "? shouldForward : shouldForward;")
                    .caughtByTest(
                            WITHOUT_IDS + "preempted_add_stays_where_it_began",
                            "a read must complete a half-written add"),
            Mutant.of("peek-claims-a-dot", "A peek without an id takes the write that it found for its own.")
                    .in(
                            STORE,
                            "if (last.dot().equals(found == null ? Dot.NONE : found.dot())) {",
                            "if (last == null) {")
                    .caughtByTest(
                            WITHOUT_IDS + "preempted_peek_does_not_take_the_write_that_it_found_for_its_own",
                            "the peek must need a round"));

    private AddMutants() {}
}
