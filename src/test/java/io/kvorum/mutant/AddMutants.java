package io.kvorum.mutant;

import java.util.List;

/** Adds, rate limits, takes and writes that keep the expiry. */
final class AddMutants {
    private static final String PROPOSAL = "replication/paxos/WriteWithoutId.java";
    private static final String BATCH = "replication/paxos/ArithmeticBatch.java";
    private static final String RATES = "sim.RateLimitSimulationTest#a_retried_call_takes_its_tokens_once";
    private static final String ONLY_RATES = "only the simulation of rate limits calls them";
    private static final String SCHEDULES = "sim.paxos.AddSchedulesTest#";

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "outdated-sum-is-written",
                            "A retry writes a sum that was made from a value which has been replaced.")
                    .in(PROPOSAL, "return isBase(value);", "return true;")
                    .caughtByTest(
                            SCHEDULES + "preempted_add_is_retried_on_the_new_sum",
                            "another node must write between the two steps"),
            Mutant.of("standing-add-begins-anew", "An add begins anew although another round has completed its write.")
                    .in(
                            PROPOSAL,
                            "if (standsIn(found)) {",
                            "if (standsIn(found) && adds != null) { dot = Dot.NONE; return found.afterRound(ballot, last); } else if (standsIn(found)) {")
                    .caughtByTest(
                            SCHEDULES + "partly_accepted_add_that_a_read_completed_is_acknowledged_and_applied_once",
                            "a read must complete a half-written add"),
            Mutant.of("refused-add-is-summed", "An add whose client heard \"not applied\" stays in the shared sum.")
                    .in(BATCH, "if (add.isOpen()) {", "if (add != null) {")
                    .caughtByTest(
                            SCHEDULES + "add_whose_deadline_passes_before_the_sum_is_proposed_is_left_out",
                            "adds of one round must have different deadlines"),
            Mutant.of("summed-add-is-refused", "An add is reported as not applied although its sum has been proposed.")
                    .in(BATCH, "verdicts == null ?", "add != null ?")
                    .caughtByTest(
                            SCHEDULES + "add_whose_deadline_passes_after_the_sum_is_proposed_has_an_unknown_outcome",
                            "adds of one round must have different deadlines"),
            Mutant.of("bound-ignores-shared-adds", "Adds that share a round are each judged against the stored number.")
                    .in(BATCH, "last.isOver(nowMillis) ? null : last;", "last.isOver(nowMillis) ? null : valueOrNull;")
                    .caughtByTest(
                            SCHEDULES + "queued_adds_share_one_round_and_each_gets_its_own_result",
                            "several adds must wait for one key"),
            Mutant.of("overtaken-refusal-is-forgotten", "A batch's refused add is judged again after the later ones.")
                    .in("replication/paxos/ReceiptBatch.java", "isOvertaken = true;", "isOvertaken = false;")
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
                            "replication/paxos/ReceiptBatch.java",
                            "if (entry.isApplied() || !entry.attempt.first()) {",
                            "if (!entry.attempt.first()) {")
                    .caughtByTest(RATES, ONLY_RATES));

    private AddMutants() {}
}
