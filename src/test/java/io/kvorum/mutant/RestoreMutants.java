package io.kvorum.mutant;

import java.util.List;

/** Long commands: resuming a restore, the order of a key's writes, back pressure, and deadlines. */
final class RestoreMutants {
    private static final String RUN = "cli/bulk/RestoreRun.java";
    private static final String TEST = "cli.bulk.RestoreRunTest#";
    private static final String REPEATED = "cli.backup.RepeatedRestoreTest";
    private static final String WHY = "commands are not simulated";
    private static final String REPEAT = "settleDoubts(restored, run, mode, clock, pace);";
    private static final String MISSING = "run.run(() -> nextMissing(backup, restored));";

    static final List<Mutant> ALL = List.of(
            Mutant.of("resume-trusts-one-replica", "A resumed restore skips the writes that were in flight.")
                    .in(RUN, REPEAT, "")
                    .caughtByTest(TEST + "a_resumed_restore_rewrites_only_the_last_two_windows", WHY),
            Mutant.of("resume-buries-its-doubts", "The writes in doubt are repeated after the missing ones.")
                    .in(RUN, REPEAT, "")
                    .in(RUN, MISSING, MISSING + REPEAT)
                    .caughtByTest(
                            TEST + "a_second_interruption_does_not_hide_the_writes_that_the_first_left_in_doubt", WHY),
            Mutant.of("resume-skips-gaps", "A resumed restore continues after the last key that it finds.")
                    .in("cli/bulk/RestoredEntries.java", " && lines.get((int) index)", "")
                    .caughtByTest(TEST + "after_any_interruptions_a_quorum_has_every_key", WHY),
            Mutant.of("resume-compares-only-names", "Another value under a key of the backup is not other data.")
                    .in("cli/bulk/BackupComparison.java", " || !saved.puts().containsAll(held.puts())", "")
                    .caughtByTest(TEST + "keys_and_values_that_the_backup_lacks_are_reported", WHY),
            Mutant.of("resume-undoes-writes", "A plain resume puts the file's values over restored keys.")
                    .in(RUN, "if (mode == Mode.OVERWRITE) {", "if (mode != null) {")
                    .caughtByTest(REPEATED, WHY),
            Mutant.of("resume-trusts-a-missed-read", "A value that a linearizable read missed is not written again.")
                    .in("cli/bulk/QuorumCheck.java", "create.accept(again);", "")
                    .caughtByTest(
                            TEST + "without_overwrite_only_the_values_that_a_majority_lacks_are_written_again", WHY),
            Mutant.of("resume-drops-siblings", "`--missing-only --resume` takes a key with any value for restored.")
                    .in("cli/backup/RestoreCommand.java", "resume ? Mode.MISSING_VALUES : ", "")
                    .caughtByTest(REPEATED, WHY),
            Mutant.of("restore-beats-a-concurrent-write", "A put with `absentSince` takes the current time.")
                    .in("replication/AbsentSince.java", "nowMillis - retention.maxSkewMillis()", "nowMillis")
                    .caughtByTest("sim.paxos.AbsentSinceSchedulesTest", WHY),
            Mutant.of("restore-spans-two-clusters", "A command writes to two clusters that have the same name.")
                    .in("cli/command/CheckedServers.java", " || differ(id, other.id)", "")
                    .caughtByTest("cli.command.CheckedServersTest", WHY),
            Mutant.of("restore-gives-up-on-a-restart", "A restore waits only a minute for nodes that restart.")
                    .in(RUN, "Patience.forRestarts(cluster, report)", "new Patience(cluster, report)")
                    .caughtByTest(TEST + "a_restore_survives_14_minutes_of_downtime_but_not_16", WHY),
            Mutant.of("restore-outlasts-its-cluster", "A restore succeeds although the nodes came back empty.")
                    .in(RUN, "!target.equals(now)", "false")
                    .caughtByTest(TEST + "a_restore_fails_if_the_cluster_id_changes", WHY),
            Mutant.of("wait-ignores-progress", "`--wait` gives up after ten minutes although keys are being copied.")
                    .in("cli/cluster/Waiting.java", "shares.idleSeconds(tasks).ifPresent(limit::progressed);", "")
                    .caughtByTest("cli.cluster.WaitLimitTest", WHY),
            Mutant.of("wait-follows-a-loop", "`--wait` never gives up on a move that keeps starting over.")
                    .in("cli/cluster/HighestShares.java", "return !mark.isRepeating();", "return mark != null;")
                    .caughtByTest("cli.cluster.WaitLimitTest", WHY),
            Mutant.of("lanes-split-a-key", "The writes of one key go to different nodes at the same time.")
                    .in("cli/bulk/Lane.java", "nodes.computeIfAbsent(key, nodeOf)", "nodeOf.apply(key)")
                    .caughtByTest("cli.bulk.LaneTest", WHY),
            Mutant.of("import-ignores-back-pressure", "Batches keep growing although a node delays them.")
                    .in("cli/bulk/WriteWindow.java", " || tookNanos > SLOW_NANOS", "")
                    .caughtByTest("cli.bulk.RunsTest#batches_shrink_while_a_node_delays_them", WHY));

    private RestoreMutants() {}
}
