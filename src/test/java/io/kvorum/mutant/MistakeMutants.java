package io.kvorum.mutant;

import java.util.List;

/** The guards against an operator's mistakes. */
final class MistakeMutants {
    private static final String CAREFUL = "the main simulation has one cluster and a careful operator";

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "caller-of-another-cluster-is-served",
                            "A node serves a caller to which its own member list does not lead.")
                    .in("peer/ClusterCheck.java", "!fromThere.result() || !fromHere.result()", "!fromThere.result()")
                    .caughtByTest("sim.mistakes.WrongAddressSchedulesTest", CAREFUL),
            Mutant.of("new-cluster-trusts-any-caller", "A cluster that has no id yet merges with any that calls it.")
                    .in("cluster/ClusterId.java", "return list.epoch() == 1;", "return false;")
                    .caughtByTest("sim.mistakes.WrongAddressSchedulesTest", CAREFUL),
            Mutant.of(
                            "newcomer-keeps-the-default-conflicts",
                            "A newcomer neither adopts the conflict policy nor is refused.")
                    .in("node/startup/Discovery.java", "decision.conflicts(seen)", "decision.conflicts(List.of())")
                    .caughtByTest("sim.mistakes.ConflictsSchedulesTest", CAREFUL),
            Mutant.of("conflicts-not-recorded", "A node that restarts without the setting drops its siblings.")
                    .in("node/state/StartingFiles.java", "stored.conflicts().save(directory);", "")
                    .caughtByTest("sim.mistakes.ConflictsSchedulesTest", CAREFUL),
            Mutant.of("rejoin-without-a-check", "A removed node that returns serves its files unchecked.")
                    .in(
                            "cluster/Rejoin.java",
                            "hasMissedItsRemoval() : !entersByMove()",
                            "hasMissedItsRemoval() : false")
                    .caughtByTest("sim.mistakes.RejoinSchedulesTest", CAREFUL),
            Mutant.of("rejoins-at-the-same-time", "Two removed nodes check their files at once, and lack witnesses.")
                    .in("node/coordinator/Joins.java", "if (!first.isEmpty())", "if (false)")
                    .caughtByTest("sim.mistakes.RejoinSchedulesTest", CAREFUL),
            Mutant.of(
                            "successor-witnesses-without-a-handover",
                            "With N=1, a member that never received a key counts as its witness.")
                    .in("cluster/Rejoin.java", "n == 1 && hasHandedOver()", "n == 1")
                    .caughtByTest("sim.mistakes.RejoinSchedulesTest", CAREFUL),
            Mutant.of("source-dropped-on-own-word", "A node stops waiting for a leaver that another member has heard.")
                    .in(
                            "replication/quarantine/PurgeStatuses.java",
                            "status.neverHeard().containsAll(departed)",
                            "true")
                    .caughtByTest("sim.mistakes.UndoSchedulesTest", CAREFUL));

    private MistakeMutants() {}
}
