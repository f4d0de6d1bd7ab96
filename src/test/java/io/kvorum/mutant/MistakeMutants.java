package io.kvorum.mutant;

import java.util.List;

/** The guards against an operator's mistakes. */
final class MistakeMutants {
    private static final String CAREFUL = "the main simulation has one cluster and a careful operator";
    private static final String INTACT = "the main simulation neither cuts nor deletes a file";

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
                    .caughtByTest("sim.mistakes.UndoSchedulesTest", CAREFUL),
            Mutant.of("short-log-passes-as-torn", "A node whose log has lost synced commits serves and votes.")
                    .in("storage/recovery/LogReplay.java", "synced.commit() <= lastCommit", "true")
                    .caughtByTest("sim.mistakes.DamagedFileSchedulesTest", INTACT),
            Mutant.of("short-log-skips-the-check", "A node whose log has lost purged tombstones spreads their values.")
                    .in("node/state/StartingFiles.java", "withQuarantine(true)", "withQuarantine(false)")
                    .caughtByTest("sim.mistakes.DamagedFileSchedulesTest", INTACT),
            Mutant.of("loss-drops-the-voter-lists", "Nodes that have all lost records vote again unconfirmed.")
                    .in("node/state/StoredState.java", "lostRecords && hasOtherVoters(stored)", "false")
                    .caughtByTest("sim.mistakes.DamagedMajoritySchedulesTest", INTACT),
            Mutant.of("unsynced-commit-is-marked", "With a relaxed fsync, a power failure counts as a damaged log.")
                    .in("storage/engine/Metadata.java", "writer.syncedCommit()", "writer.lastCommit()")
                    .caughtByTest("sim.mistakes.DamagedFileSchedulesTest", "the main simulation syncs every write"),
            Mutant.of("missing-file-selects-lww", "A node that has lost `siblings.json` drops its siblings.")
                    .in("node/state/ConflictSetting.java", " && !statesSiblings(list)", "")
                    .caughtByTest("sim.mistakes.ConflictsSchedulesTest", INTACT),
            Mutant.of("lone-node-starts-with-records", "A node that has run alone takes its records to its seeds.")
                    .in("cluster/BootstrapDecision.java", "seed -> !isEmpty", "seed -> false")
                    .caughtByTest("sim.mistakes.LoneNodeSchedulesTest", CAREFUL),
            Mutant.of("lone-node-claimed-with-records", "Members merge with a node that has run alone in their place.")
                    .in("peer/ClusterCheck.java", "if (!isEmpty && ", "if (false && ")
                    .caughtByTest("sim.mistakes.LoneNodeSchedulesTest", CAREFUL),
            Mutant.of("foreign-disk-passes-as-survivor", "A cluster merges with a node on another cluster's disk.")
                    .in("peer/ClusterCheck.java", "requireNoForeignDisk(peer, found);", "")
                    .caughtByTest("sim.mistakes.ForeignDiskSchedulesTest", CAREFUL));

    private MistakeMutants() {}
}
