package io.kvorum.mutant;

import io.kvorum.check.Violation.Promise;
import java.util.List;

/** How requests are coordinated and answered. */
final class QuorumMutants {
    private static final String READ = "replication/ReadCoordination.java";
    private static final String WRITE = "replication/WriteCoordination.java";
    private static final String READ_PATH = "replication/ReadPath.java";
    private static final String WRITE_PATH = "replication/WritePath.java";
    private static final String DEADLINE =
            "ports.withDeadline(decision.future(), request.deadlineNanos(), this::timeoutFailure)";

    private static final String LIST = "replication/list/ListTally.java";
    private static final String LISTS_NOTHING = "nobody lists the keys of the clusters that are simulated here";

    private static final String KEEPS_TOMBSTONES = "the clusters that are simulated here keep all tombstones";

    private static final String NOTHING_ENDS = "nothing ends in the clusters that are simulated here";

    static final List<Mutant> ALL = List.of(
            Mutant.of("failed-replica-answers-a-read", "A replica that failed counts as one that has nothing.")
                    .in(
                            "replication/ReadFanOut.java",
                            "listener.failed(node, failure);",
                            "listener.responded(node, null);")
                    .caughtBySeed(20, Promise.READS_SEE_ACKNOWLEDGED_WRITES),
            Mutant.of("list-beyond-the-shortest-page", "A page of a list goes on where one node has not looked yet.")
                    .in(LIST, "key != null && isWithin(key, upTo)", "key != null")
                    .caughtByTest("replication.list.ListTallyTest", LISTS_NOTHING),
            Mutant.of("stale-key-listed", "A key that only some of its replicas hold is listed without a read.")
                    .in(LIST, "            isAlike &= counted == 0 || isSame(candidate, listed);\n", "")
                    .caughtByTest("replication.list.ListCoordinationTest", LISTS_NOTHING),
            Mutant.of("stale-key-proves-a-prefix", "A prefix is listed for a key that only some of its replicas hold.")
                    .in("replication/list/ListCandidate.java", "} else if (key.isAlike()) {", "} else {")
                    .caughtByTest("replication.list.DirectoryCoordinationTest", LISTS_NOTHING),
            Mutant.of(
                            "prefix-judged-by-first-keys",
                            "A prefix is left out when the first key of each member below it is deleted.")
                    .in(
                            "replication/list/ListCoordination.java",
                            "probe.anyWith(readable)",
                            "Future.succeededFuture(readable.isEmpty())")
                    .caughtByTest("replication.list.DirectoryCoordinationTest", LISTS_NOTHING),
            Mutant.of("subdirectory-not-skipped", "A node walks through all keys of a subdirectory instead of seeking.")
                    .in("storage/table/KeyList.java", "keys = indexed();", "")
                    .caughtByTest(
                            "storage.table.KeyListTest#subdirectories_are_skipped_by_a_seek_and_tombstones_are_never_looked_at",
                            LISTS_NOTHING),
            Mutant.of("failed-replica-acks-a-write", "A replica that failed counts as one that has the write.")
                    .in(WRITE, "tally.failed(node);", "tally.acked(node);")
                    .caughtBySeed(43, Promise.COORDINATORS_LEARN),
            Mutant.of("answers-count-twice", "One replica's answer counts as those of two.")
                    .in("quorum/ReplicaResponses.java", "        succeeded++;", "        succeeded += 2;")
                    .caughtBySeed(2, Promise.READS_SEE_ACKNOWLEDGED_WRITES),
            Mutant.of("digests-not-compared", "A replica that holds anything says that it is what the asker holds.")
                    .in(
                            "node/storage/StorageService.java",
                            "wanted.knownDigest() != null && wanted.knownDigest().equals(held.digest())",
                            "wanted.knownDigest() != null")
                    .caughtBySeed(2, Promise.READS_SEE_ACKNOWLEDGED_WRITES),
            Mutant.of("repair-with-the-loser", "Stale replicas are sent what the first replica holds.")
                    .in("quorum/ReadTally.java", "        Record target = mergedRecord();", """
                            Record target = java.util.Arrays.stream(held)
                                    .filter(Objects::nonNull)
                                    .findFirst()
                                    .orElse(null);
                            """)
                    .caughtBySeed(40, Promise.REPLICAS_AGREE),
            Mutant.of("answered-before-blocking-repair", "A read answers while its blocking repair is under way.")
                    .in(READ, "Future<Void> repaired =", "complete(result);\n        Future<Void> repaired =")
                    .caughtBySeed(153, Promise.READS_NEVER_GO_BACK),
            Mutant.of(
                            "sent-called-not-applied",
                            "A call that was sent and not answered counts as certainly not applied.")
                    .in(
                            "peer/PeerHttp.java",
                            "return new KvorumException(FailureCode.OUTCOME_UNKNOWN, where",
                            "return new KvorumException(FailureCode.UNAVAILABLE, where")
                    .caughtBySeed(135, Promise.NO_REFUSED_WRITE_APPEARS),
            Mutant.of("read-deadline-ignored", "A read does not end at its deadline.")
                    .in(READ, "            timer = ports.scheduler().after(remaining, this::onTimeout);\n", "")
                    .caughtByTest(
                            "replication.ReadCoordinationTest",
                            "peers have their own, shorter time; the first seed to exceed all of it is 2241"),
            Mutant.of("write-deadline-ignored", "A write does not end at its deadline.")
                    .in(WRITE, DEADLINE, "decision.future()")
                    .caughtByTest("replication.WriteCoordinationTest", "a simulated disk seldom hangs for that long"),
            Mutant.of("expired-call-sent", "What waited past its deadline is sent to the peer all the same.")
                    .in(
                            "peer/PeerBatcher.java",
                            "if (next.deadlineNanos() - now <= 0) {",
                            "if (next.deadlineNanos() == Long.MIN_VALUE) {")
                    .caughtByTest("peer.PeerBatcherTest", "late work costs time and breaks no promise"),
            Mutant.of("refused-write-redelivered", "A write that every replica refused is delivered later.")
                    .in(WRITE, "if (maybeApplied || !tally.ackedBy().isEmpty()) {", "if (true) {")
                    .caughtByTest(
                            "replication.WriteCoordinationTest",
                            "all replicas must refuse one write, the disk of its coordinator included"),
            Mutant.of("redelivery-forgotten", "What a replica missed is not delivered later.")
                    .in(
                            "replication/repair/HintedHandoff.java",
                            "        if (isMember.test(node)) {\n            targets",
                            "        if (node.isEmpty()) {\n            targets")
                    .caughtByTest(
                            "replication.repair.HintedHandoffTest",
                            "redelivery is a help: reads and comparisons do without it"),
            Mutant.of("dropped-record-forgotten", "What there is no room to keep for a replica is never compared.")
                    .in(
                            "replication/repair/HintedHandoff.java",
                            "(node);\n                whenDropped.accept(node);\n",
                            "(node);\n")
                    .caughtBySeed(235, Promise.REPLICAS_AGREE),
            Mutant.of("digests-as-of-the-first-comparison", "What is written later does not change a section's digest.")
                    .in("storage/table/SectionDigests.java", "if (part < parts) {", "if (part < 0) {")
                    .caughtBySeed(7, Promise.REPLICAS_AGREE),
            Mutant.of("comparison-of-one-page", "A comparison ends after the first page of records.")
                    .in(
                            "replication/walk/PacedWalk.java",
                            "} else if (page.cursor() != null) {",
                            "} else if (page == null) {")
                    .caughtByTest("replication.repair.AntiEntropyTest", "simulated nodes hold less than one page"),
            Mutant.of("removed-when-one-replica-has-it", "A record is removed once one of its new replicas has it.")
                    .in("replication/purge/Handover.java", "return Future.all(all)", "return Future.any(all)")
                    .caughtByTest(
                            "replication.purge.CleanupTest",
                            "comparisons bring the replicas together: only a disk lost before that could show it"),
            Mutant.of("removed-by-an-old-member-list", "A record is removed because of members that are none any more.")
                    .in("replication/purge/CleanupPass.java", "host.layout().get() == by", "by != null")
                    .caughtByTest(
                            "replication.purge.CleanupTest",
                            "two nodes must remove a record by two lists within milliseconds"),
            Mutant.of("purged-when-any-member-agrees", "A tombstone goes although a member holds what it superseded.")
                    .in(
                            "replication/purge/PurgeAnswers.java",
                            "!refused.contains(item)",
                            "granted.values().stream().anyMatch(yes -> yes.contains(item))")
                    .caughtByTest("replication.purge.TombstonePurgeTest", KEEPS_TOMBSTONES),
            Mutant.of(
                            "purged-while-older-is-under-way",
                            "A tombstone goes while others may pass on what the node held until then.")
                    .in(
                            "replication/purge/TombstoneGuard.java",
                            "clock.nanoTime() - changedNanos <",
                            "clock.nanoTime() - clock.nanoTime() >")
                    .caughtByTest("node.StorageVerticleTest", KEEPS_TOMBSTONES),
            Mutant.of(
                            "purged-while-a-crash-may-undo-it",
                            "A tombstone goes while a log still has what the node gave to others.")
                    .in(
                            "replication/purge/TombstoneGuard.java",
                            "snapshotWanted = !givenAreGone.getAsBoolean();",
                            "snapshotWanted = false;")
                    .caughtByTest("replication.purge.TombstoneGuardTest", KEEPS_TOMBSTONES),
            Mutant.of("value-purged", "An old value is removed like a tombstone.")
                    .in(
                            "replication/purge/TombstoneGuard.java",
                            "(!held.hasValueAt(retention.purgeableMillis(now))\n",
                            "(held.length() > 0\n")
                    .caughtByTest("node.StorageVerticleTest", KEEPS_TOMBSTONES),
            Mutant.of("old-record-redelivered", "A record is delivered although its tombstone may be gone.")
                    .in(
                            "replication/repair/HintedHandoff.java",
                            "if (settings.retention().holdsOldValue(record, now)) {",
                            "if (now < 0) {")
                    .caughtByTest("replication.repair.HintedHandoffTest", KEEPS_TOMBSTONES),
            Mutant.of(
                            "forgotten-unasked",
                            "A record of what has ended goes although nobody else can tell what it replaced.")
                    .in("replication/purge/ExpiredRecordPurge.java", "spec.n() - spec.w() + 1)", "1)")
                    .caughtByTest("replication.purge.ExpiredRecordPurgeTest", NOTHING_ENDS),
            Mutant.of(
                            "replaced-value-not-remembered",
                            "Nobody remembers that a value which ends replaced one that lasts.")
                    .in("version/Needed.java", "return replaced > until\n", "return replaced < 0\n")
                    .caughtByTest("version.NeededTest", NOTHING_ENDS),
            Mutant.of("doubled-call-done-twice", "A forwarded write that arrives twice is written twice.")
                    .in(
                            "http/internal/TakenCalls.java",
                            "if (!recentIds.add(id)) {",
                            "if (!recentIds.add(id) && id.isEmpty()) {")
                    .caughtBySeed(76, Promise.NO_WRITE_DONE_TWICE),
            Mutant.of("moved-replicas-skipped", "A write is acknowledged by replicas that are none any more.")
                    .in(WRITE_PATH, "!currentLayout.hasMoved(request.key(), asOf)", "request != null")
                    .caughtByTest(
                            "replication.MovedReplicasTest",
                            "no change of members fell into the milliseconds of a write in 2,500 seeds"),
            Mutant.of("no-hint-for-own-full-disk", "A coordinator never gets the write that its own disk refused.")
                    .in(
                            "replication/WriteCoordination.java",
                            "missedBy.add(node);",
                            "if (!node.equals(settings.self())) missedBy.add(node);")
                    .caughtByTest("replication.WriteCoordinationTest", "nobody must read the key"),
            Mutant.of("moved-read-not-repeated", "A read is answered by replicas that are none any more.")
                    .in(READ_PATH, "layout.get().hasMoved(request.key(), asOf)", "asOf == null")
                    .caughtByTest(
                            "replication.MovedReplicasTest",
                            "no change of members fell into the milliseconds of a read in 2,500 seeds"));

    private QuorumMutants() {}
}
