package io.kvorum.mutant;

import java.util.List;

/** How anti-entropy narrows what differs, and which pages of a transfer count. */
final class RepairMutants {
    private static final String BUCKETS = "replication/digest/DifferingBuckets.java";
    private static final String ANTI_ENTROPY = "replication/repair/AntiEntropy.java";
    private static final String FEW_SCANS =
            "replication.digest.DifferingBucketsTest#few_scans_leave_few_records_for_each_missed_write";
    private static final String CURSORS = "replication/transfer/TransferCursors.java";
    private static final String SCHEDULES = "sim.repair.RepairSchedulesTest";
    private static final String RESTARTS = "sim.repair.RestartScansTest#only_diverged_replicas_scan_among_12_nodes";
    private static final String PULL = "replication/transfer/DifferencePull.java";
    private static final String PROGRESS = "replication/transfer/TransferProgress.java";
    private static final String TRANSFERS = "sim.repair.TransferSchedulesTest#";
    private static final String ONLY_COST = "it costs work, and breaks no promise";

    static final List<Mutant> ALL = List.of(
            Mutant.of("stale-bucket-counts-as-equal", "A bucket differs only if the other replica has nothing in it.")
                    .in(
                            BUCKETS,
                            "holder.digests()[bucket] != counterpart.digests()[bucket]",
                            "counterpart.digests()[bucket] == 0")
                    .caughtByTest(SCHEDULES, "hints and reads repair most keys of a random cluster"),
            Mutant.of("stale-section-counts-as-equal", "A section differs only if the other replica has nothing in it.")
                    .in(
                            "replication/digest/DifferingSections.java",
                            "own[bucket] == others[bucket]",
                            "own[bucket] == others[bucket] || others[bucket] != 0")
                    .caughtByTest(RESTARTS, "hints and reads repair most keys of a random cluster"),
            Mutant.of("digests-not-divided", "A digest covers keys that the other replica does not hold.")
                    .in("node/storage/StorageService.java", "store.divideDigestsAt(get.borders());", "")
                    .caughtByTest(RESTARTS, ONLY_COST),
            Mutant.of("sections-not-split", "All records of a differing section are fetched.")
                    .in("replication/digest/Differences.java", "!pays", "true")
                    .caughtByTest(SCHEDULES, ONLY_COST),
            Mutant.of("long-outage-not-narrowed", "A search that fills a batch compares all its records one by one.")
                    .in(BUCKETS, "batch.width() == 1", "batch.width() == 1 || batch.count() == Buckets.MAX_COUNT")
                    .caughtByTest(FEW_SCANS, ONLY_COST),
            Mutant.of("search-goes-breadth-first", "A search keeps all differing buckets of a level in memory.")
                    .in(
                            BUCKETS,
                            "pending.addFirst(batches.get(batch));",
                            "pending.addLast(batches.get(batches.size() - 1 - batch));")
                    .caughtByTest(FEW_SCANS, "it takes more buckets than a simulated store has keys"),
            Mutant.of("joining-node-compares", "A joining node compares its partial copy record by record.")
                    .in(ANTI_ENTROPY, "now.isEmpty() || isCopying", "now.isEmpty()")
                    .caughtByTest(TRANSFERS + "joining_node_compares_no_records_one_by_one", ONLY_COST),
            Mutant.of("comparison-outlasts-a-join", "A comparison goes on under the ring from before a join.")
                    .in(
                            ANTI_ENTROPY,
                            "(isCopying || keysMoved)",
                            "(isCopying || !now.nodes().contains(settings.self()))")
                    .caughtByTest(
                            "replication.repair.AntiEntropyTest#comparison_starts_again_when_a_join_moves_keys",
                            ONLY_COST),
            Mutant.of("transfer-page-skipped", "The cursor of a transfer leads past a page that got lost.")
                    .in(
                            "node/storage/StoreWalks.java",
                            "Walk records = from.records().copy();",
                            "Walk records = from.records();")
                    .caughtByTest(
                            "node.storage.StoreWalksTest",
                            "the answer with a page must get lost, and no other source have its keys"),
            Mutant.of("range-asked-for-by-an-old-list", "A page of a source that goes by another member list counts.")
                    .in(
                            "peer/Peers.java",
                            ".compose(response -> reportsTopology(asOf, response)",
                            ".compose(response -> true")
                    .caughtByTest(
                            "peer.PeersTest",
                            "a disk must be replaced after a change of members, and its owner be slow to learn of that; the"
                                    + " first seed that broke a promise so was 8021905"),
            Mutant.of(
                            "lack-of-a-source-ignored",
                            "A source that lost its data, or still receives them, counts as one that gave all.")
                    .in("replication/transfer/TransferRun.java", "page.state() == TransferPage.State.RECEIVING ||", "")
                    .caughtByTest(
                            "replication.transfer.RangeTransferTest",
                            "three nodes must meet, one new, one with a new disk, one away; the first seed that broke a"
                                    + " promise so was 8003051"),
            Mutant.of("every-source-copies", "All sources of a transfer copy the same ranges.")
                    .in(
                            PROGRESS,
                            "unclaimed = unclaimed.minus(claim.ranges());",
                            "unclaimed = copies < 2 ? unclaimed : unclaimed.minus(claim.ranges());")
                    .caughtByTest(TRANSFERS + "rebuild_move_and_join_transfer_each_record_once", ONLY_COST),
            Mutant.of("sources-compared-at-once", "All sources send what a node on old files has missed.")
                    .in(PROGRESS, "copies == 0 && !isComparing && ", "copies == 0 && ")
                    .caughtByTest(TRANSFERS + "node_on_old_files_fetches_only_what_it_missed", ONLY_COST),
            Mutant.of("differences-not-fetched", "A transfer ends with the copy from one source.")
                    .in(PULL, "differing.isEmpty()", "true")
                    .caughtByTest(
                            TRANSFERS + "records_held_by_only_one_source_are_transferred",
                            "anti-entropy mostly brings the rest in time"),
            Mutant.of(
                            "offer-outlives-a-lost-disk",
                            "Digests count although the source has lost its data since its offer.")
                    .in(PULL, "again.offer() != null && offer.isContinuedBy(again.offer())", "true")
                    .caughtByTest(
                            TRANSFERS + "source_that_loses_its_disk_after_its_offer_does_not_count",
                            "the disk must be lost between two calls"),
            Mutant.of("leaver-compared-last", "The members end a transfer before the leaver has been compared.")
                    .in(PULL, "progress.whenIdle(hasLeft,", "progress.whenIdle(false,")
                    .caughtByTest(
                            TRANSFERS + "leaver_is_compared_before_the_members_end_the_transfer",
                            "only writes with w=1 depend on it"),
            Mutant.of("copy-position-not-saved", "A restarted node has forgotten where its copy was.")
                    .in(
                            "node/state/StartingFiles.java",
                            "directory.read(StateFile.COPY_POSITIONS).orElse(CopyPositions.NONE)",
                            "CopyPositions.NONE")
                    .caughtByTest(TRANSFERS + "copy_resumes_after_a_power_loss", ONLY_COST),
            Mutant.of("copy-position-trusted", "A copy resumes after records that have been discarded.")
                    .in("replication/transfer/BulkCopy.java", "present >= saved / 2 && ", "")
                    .caughtByTest(
                            TRANSFERS + "saved_transfer_position_is_ignored_when_its_records_are_gone", ONLY_COST),
            Mutant.of("transfer-not-resumed", "A failed page starts the transfer again.")
                    .in(
                            "replication/transfer/TransferRun.java",
                            "pull.cursor() == null || ReplicaFailures",
                            "true || ReplicaFailures")
                    .caughtByTest(SCHEDULES, ONLY_COST),
            Mutant.of("cursor-outlives-a-restart", "A source takes a cursor of its former incarnation.")
                    .in(CURSORS, "incarnation + SEPARATOR + ", "")
                    .caughtByTest(
                            SCHEDULES + "#cursor_from_before_a_restart_does_not_resume_an_unrelated_scan",
                            "another walk must have come just as far since the restart"),
            Mutant.of("cursor-outlives-the-receiving", "Pages count that a source gave before it held its ranges.")
                    .in(CURSORS, " + state.wireName() + SEPARATOR", "")
                    .caughtByTest(
                            SCHEDULES + "#pages_from_before_the_source_held_its_ranges_do_not_count",
                            "the source's own transfer must end between two pages"));

    private RepairMutants() {}
}
