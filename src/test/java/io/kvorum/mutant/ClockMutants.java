package io.kvorum.mutant;

import java.util.List;

/** How nodes compare their clocks, and what a node with a wrong one leaves undone. */
final class ClockMutants {
    private static final String CLOCK = "cluster/ClusterClock.java";
    private static final String COMPARISON = "cluster/ClockComparison.java";
    private static final String WATCH = "replication/members/ClockMonitor.java";
    private static final String REQUESTS = "node/coordinator/RequestService.java";
    private static final String CONFIRMED = "ports.clock().isConfirmed()";
    private static final String SCHEDULES = "sim.expiry.ClockSchedulesTest";
    private static final String RULES = "cluster.ClusterClockTest";
    private static final String NO_MAJORITY = "two nodes must start with different clocks while the third is down";
    private static final String STAYS_WRONG = "a clock must stay wrong for longer than a record is kept";

    static final List<Mutant> ALL = List.of(
            Mutant.of("wrong-clock-is-used", "A node that differs from most members goes by its own clock.")
                    .in(COMPARISON, "ClockState.WRONG, theirs,", "ClockState.WRONG, ownOrigin,")
                    .caughtByTest(SCHEDULES, "a clock must be hours off"),
            Mutant.of("jump-is-followed", "A node does not notice that its clock has jumped.")
                    .in(CLOCK, "Math.abs(ownOrigin - before.ownOrigin()) > jumpMillis", "false")
                    .caughtByTest(SCHEDULES, "a request must come between the jump and the next ping"),
            Mutant.of("readings-outlive-sleep", "A node trusts what it heard of clocks before its own one jumped.")
                    .in(COMPARISON, "readings.clear();", "")
                    .caughtByTest(RULES, "simulated monotonic clocks never stand still"),
            Mutant.of("round-trip-ignored", "The time that a ping takes counts as a difference between clocks.")
                    .in(COMPARISON, "maxSkewMillis + reading.uncertainty()", "maxSkewMillis")
                    .caughtByTest(RULES, "a slow ping must meet a clock at the limit"),
            Mutant.of("jumped-member-disputes", "Of two members, the one whose clock did not jump doubts itself too.")
                    .in(COMPARISON, "(jumps || before.jumpedAway())", "false")
                    .caughtByTest(
                            SCHEDULES + "#of_two_nodes_the_one_whose_clock_jumped_is_identified_as_wrong",
                            "the third member must be down since the others started"),
            Mutant.of("serves-before-comparing", "A node serves requests before it has compared its clock.")
                    .in(WATCH, "compared == null && !isComparisonDue()", "true")
                    .caughtByTest(SCHEDULES, "a request must come before the first ping is answered"),
            Mutant.of("disputed-clock-ends-values", "A node that cannot tell the time answers that a value has ended.")
                    .in(REQUESTS, "sibling.isTombstone() || ", "")
                    .caughtByTest(SCHEDULES, NO_MAJORITY),
            Mutant.of("disputed-clock-computes-end", "A node that cannot tell the time takes a write with a `ttl`.")
                    .in(REQUESTS, "expires || request.dependsOnValue()", "request.dependsOnValue()")
                    .caughtByTest(SCHEDULES, NO_MAJORITY),
            Mutant.of("disputed-clock-runs-round", "A node that cannot tell the time runs rounds.")
                    .in("replication/paxos/AcceptorCalls.java", "context.members().clocks().requireTimeForRound();", "")
                    .caughtByTest(SCHEDULES, NO_MAJORITY),
            Mutant.of("disputed-clock-writes-ahead", "A node that is ahead in a dispute takes writes.")
                    .in(REQUESTS, "clocks.requireNotAhead();", "")
                    .caughtByTest(SCHEDULES, NO_MAJORITY),
            Mutant.of("wrong-clock-forgets", "A node with a wrong clock removes records that have ended.")
                    .in("replication/purge/ExpiredRecordPurge.java", " || !" + CONFIRMED, "")
                    .caughtByTest(
                            SCHEDULES + "#node_with_a_wrong_clock_removes_nothing_until_it_is_right", STAYS_WRONG),
            Mutant.of("wrong-clock-purges", "A node with a wrong clock removes tombstones.")
                    .in("replication/purge/TombstoneGuard.java", "|| !clock.isConfirmed()", "")
                    .caughtByTest(
                            SCHEDULES + "#node_with_a_wrong_clock_removes_nothing_until_it_is_right", STAYS_WRONG),
            Mutant.of("wrong-clock-drops-hints", "A node with a wrong clock drops hints that have ended.")
                    .in("replication/repair/HintedHandoff.java", "return " + CONFIRMED, "return true")
                    .caughtByTest(SCHEDULES, STAYS_WRONG),
            Mutant.of("old-future-is-refused", "Replicas refuse timestamps from the future although all clocks agree.")
                    .in("storage/engine/RecordLimits.java", " && !clock.allMembersAgree()", "")
                    .caughtByTest(SCHEDULES, "an earlier version must have left such a timestamp"),
            Mutant.of("future-promise-blocks", "A round does not exceed a future promise of a replica that it needs.")
                    .in("quorum/VoteTally.java", " && !failures.containsKey(node))", ")")
                    .caughtByTest(SCHEDULES, "one replica must hold such a promise while another is down"));

    private ClockMutants() {}
}
