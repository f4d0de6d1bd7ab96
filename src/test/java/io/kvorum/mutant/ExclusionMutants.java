package io.kvorum.mutant;

import java.util.List;

/** How members exclude a silent one, purge without it, and take it back. */
final class ExclusionMutants {

    private static final String NUMBERS = "cluster/Exclusions.java";
    private static final String OPEN = "replication/exclusion/OpenExclusion.java";
    private static final String INCARNATIONS = "replication/members/IncarnationMonitor.java";
    private static final String MONITOR = "replication/exclusion/ExclusionMonitor.java";
    private static final String CHECK = "replication/exclusion/ExclusionCheck.java";
    private static final String QUARANTINE = "replication/quarantine/Quarantine.java";
    private static final String SCHEDULES = "sim.expiry.ExclusionSchedulesTest#";
    private static final String HOLDER = "holder_agrees_only_under_its_own_open_and_compared_number";
    private static final String FLOOR = "returning_node_inherits_the_floor";
    private static final String RETURN = "excluded_node_serves_beside_one_other_and_brings_nothing_back";
    private static final String EMPTIED = "one_witness_decides_beside_an_emptied_replica";
    private static final String WAITS = "sim.expiry.ExclusionWaitSchedulesTest#";
    private static final String JOIN = WAITS + "node_returns_after_a_join_while_another_member_is_down";
    private static final String STALL = WAITS + "node_without_room_for_its_check_is_excluded_again_and_returns_later";
    private static final String RARE = "a member must stay away for long";

    static final List<Mutant> ALL = List.of(
            Mutant.of("excludes-at-once", "A member is excluded as soon as it is down.")
                    .in(OPEN, "2 * settings.retention().underWayMillis()", "0")
                    .caughtByTest(SCHEDULES + "short_absence_excludes_nobody", RARE),
            Mutant.of("reuses-its-number", "An exclusion is opened again under its old number.")
                    .in(MONITOR, "before.of(silent).number() + 1", "1")
                    .in(MONITOR, "number > before.of(node).number()", "true")
                    .caughtByTest(SCHEDULES + "restart_of_a_live_member_takes_a_new_number", RARE),
            Mutant.of(
                            "ignores-the-stated-number",
                            "An emptied node learns only the exclusions that have not been passed.")
                    .in(NUMBERS, "if (!node.equals(self)) {", "if (!node.equals(self) && stated.excludes(node)) {")
                    .caughtByTest("cluster.ExclusionsTest", RARE),
            Mutant.of("counts-its-responses", "A member counts the responses of a node that it has excluded.")
                    .in(
                            "peer/PeerHttp.java",
                            "refusal == null ? requireLevelInUse(reply)",
                            "true ? requireLevelInUse(reply)")
                    .in(
                            "http/internal/PeerGate.java",
                            "if (refusal != null) {",
                            "if (refusal != null && incarnations.exclusions().excludes(caller)) {")
                    .caughtByTest(SCHEDULES + "excluded_node_counts_for_no_request_until_it_has_checked", RARE),
            Mutant.of("serves-its-calls", "A member serves the calls of a node that it has excluded.")
                    .in("http/internal/PeerGate.java", "if (refusal != null) {", "if (false) {")
                    .in(
                            "peer/PeerHttp.java",
                            "refusal == null ? requireLevelInUse(reply)",
                            "true ? requireLevelInUse(reply)")
                    .caughtByTest(SCHEDULES + "excluded_node_counts_for_no_request_until_it_has_checked", RARE),
            Mutant.of(
                            "compares-too-early",
                            "A member compares its records before the others have opened the exclusion.")
                    .in(MONITOR, "if (areAllReady && live", "if (live")
                    .in(MONITOR, "!areAllReady ||", "false &&")
                    .caughtByTest(SCHEDULES + "node_that_one_member_reaches_is_not_excluded", RARE),
            Mutant.of("does-not-compare", "A member purges without fetching what its fellow replicas hold.")
                    .in(MONITOR, "TaskKind.ANTI_ENTROPY, fetching, live", "TaskKind.ANTI_ENTROPY, KeyRanges.NONE, live")
                    .caughtByTest(SCHEDULES + "write_that_the_only_witness_had_missed_survives", RARE),
            Mutant.of("forgets-it-compared", "A new number erases the compared one.")
                    .in(NUMBERS, "Math.max(compared, other.compared)", "other.compared")
                    .caughtByTest("cluster.ExclusionsTest", RARE),
            Mutant.of("one-node-decides", "A holder agrees to a purge without a member before it has compared.")
                    .in(OPEN, "isCompared ? opened() : null", "opened()")
                    .in(MONITOR, "keys.stream().noneMatch(fetching::contains)", "true")
                    .caughtByTest(SCHEDULES + HOLDER, RARE),
            Mutant.of("mixes-numbers", "A holder agrees to a purge under another number than its own.")
                    .in(MONITOR, "withoutOrNull.equals(exclusion.inForce())", "exclusion.inForce() != null")
                    .caughtByTest(SCHEDULES + HOLDER, RARE),
            Mutant.of("purge-without-member-raises-no-floor", "A purge without a member raises no promise floor.")
                    .in(
                            "replication/purge/ReservedRecords.java",
                            "raisePromiseFloor(floorMillis,",
                            "raisePromiseFloor(request.without() == null ? floorMillis : 0,")
                    .caughtByTest(SCHEDULES + FLOOR, RARE),
            Mutant.of("purges-during-the-check", "An exclusion stays open when its member returns.")
                    .in(OPEN, "&& exclusion.node().equals(silent())", "")
                    .in(OPEN, "&& Objects.equals(silentSinceNanos, sinceNanos(exclusion.node()))", "")
                    .caughtByTest(SCHEDULES + HOLDER, RARE),
            Mutant.of("no-check", "An excluded node passes without checking its values.")
                    .in(QUARANTINE, "? state.values() : unexpired(state)", "? List.of() : unexpired(state)")
                    .caughtByTest(SCHEDULES + RETURN, RARE),
            Mutant.of("trusts-any-witness", "An excluded node trusts a single witness that has not compared.")
                    .in(
                            "replication/exclusion/ExclusionEvidence.java",
                            "&& entryAt(node).compared()",
                            "&& entryAt(node).number()")
                    .caughtByTest("replication.exclusion.ExclusionEvidenceTest", RARE),
            Mutant.of("precaution-costs-the-shortcut", "An excluded node gives up its shortcuts if vouchers are late.")
                    .in(INCARNATIONS, "trust instanceof FileTrust.CheckingAfterExclusion", "false")
                    .caughtByTest(SCHEDULES + EMPTIED, RARE),
            Mutant.of("doubts-before-its-vouchers", "An excluded node keeps values in doubt while it awaits vouchers.")
                    .in(QUARANTINE, "values.containsKey(Verdict.KEEP_IN_DOUBT) && shortcuts.awaitVouchers()", "false")
                    .caughtByTest(SCHEDULES + EMPTIED, RARE),
            Mutant.of("inherits-no-floor", "An excluded node does not inherit the promise floor.")
                    .in(CHECK, "host.storage().inherit(status.horizon())", "Future.succeededFuture()")
                    .caughtByTest(SCHEDULES + FLOOR, RARE),
            Mutant.of("inherits-no-incarnation", "A node that was excluded vouches for files from before a purge.")
                    .in(CHECK, "inheritIncarnations(others);", "")
                    .caughtByTest(SCHEDULES + "returned_node_does_not_vouch_for_files_from_before_a_purge", RARE),
            Mutant.of("keeps-its-hints-and-requests", "A running node checks its files without restarting.")
                    .in(INCARNATIONS, "if (!hasServed) {", "if (true) {")
                    .caughtByTest(SCHEDULES + RETURN, RARE),
            Mutant.of("passes-a-later-number", "A node passes a later number than its check began with.")
                    .in(CHECK, "pass(exclusion.number())", "pass(exclusion.number() + 1)")
                    .caughtByTest(SCHEDULES + RETURN, RARE),
            Mutant.of("trusts-old-receipts", "A round trusts the receipts of a record below the promise floor.")
                    .in("version/Receipts.java", "mayBeStale ? null", "false ? null")
                    .caughtByTest("version.ReceiptsTest", RARE),
            Mutant.of("inherits-no-exclusion", "An emptied node takes records before it takes the exclusions.")
                    .in(
                            INCARNATIONS,
                            "before.learning(stated, self)",
                            "readGate.isClosed() ? before : before.learning(stated, self)")
                    .caughtByTest(SCHEDULES + "emptied_node_takes_no_record_from_an_excluded_one", RARE),
            Mutant.of("no-witness-after-a-join", "After a change of members, an excluded node waits for every replica.")
                    .in(CHECK, "compared.size() < needed", "!areFilesLatest || compared.size() < needed")
                    .caughtByTest(JOIN, RARE),
            Mutant.of("one-witness-for-a-former-key", "One witness decides about a key that nobody has compared.")
                    .in(CHECK, "(isOwn ? 0 : 1)", "0")
                    .caughtByTest(WAITS + "former_replica_sets_nothing_aside_on_the_word_of_one_replica", RARE),
            Mutant.of("forgets-after-the-member-list", "A crash lets a comparison outlive a change of members.")
                    .in(INCARNATIONS, "|| hasSameRing(next)", "|| true")
                    .caughtByTest(WAITS + "member_list_waits_until_the_disk_has_forgotten_the_comparison", RARE),
            Mutant.of("skips-refused-values", "A full member counts as compared without the values that it refused.")
                    .in(MONITOR, "record.versioned().hasValue()", "false")
                    .caughtByTest(WAITS + "survivor_without_room_for_live_values_is_no_witness_and_says_why", RARE),
            Mutant.of("full-node-stops-purges", "An excluded node without room for its check is never excluded again.")
                    .in(MONITOR, "exclusion.noteStalled(node);", "")
                    .caughtByTest(STALL, RARE));

    private ExclusionMutants() {}
}
