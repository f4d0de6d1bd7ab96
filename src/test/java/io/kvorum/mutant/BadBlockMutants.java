package io.kvorum.mutant;

import java.util.List;

/** Planted bugs in how a node gets past a corrupt block of its table. */
final class BadBlockMutants {
    private static final String SCHEDULES = "sim.moves.BadBlockSchedulesTest#";
    private static final String STORE = "storage.disk.DamagedStoreTest";
    private static final String ROCKS = "runtime.rocks.RocksBadBlockTest";
    private static final String SCRIPTED = "it needs a bad block that lasts";

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "bad-block-is-absent-for-peers",
                            "A replica tells its peers that an unreadable key does not exist.")
                    .in("protocol/FetchCodec.java", "one.unreadable()", "false")
                    .caughtByTest(
                            SCHEDULES + "an_unreadable_key_is_never_absent_and_fails_no_other_key_of_its_batch",
                            SCRIPTED),
            Mutant.of("bad-block-is-absent-locally", "A coordinator takes its own unreadable record for a missing one.")
                    .in("node/coordinator/OwnStorage.java", "found.unreadable()", "false")
                    .caughtByTest(
                            SCHEDULES + "an_unreadable_key_is_never_absent_and_fails_no_other_key_of_its_batch",
                            SCRIPTED),
            Mutant.of(
                            "bad-block-fails-the-write",
                            "A coordinator does not forward a write of a key that it cannot read.")
                    .in("replication/WritePath.java", "!BadBlock.isCauseOf(failure)", "true")
                    .caughtByTest(SCHEDULES + "other_replicas_answer_whichever_node_coordinates", SCRIPTED),
            Mutant.of(
                            "bad-block-source-is-done",
                            "A source that skipped a block counts as having delivered everything.")
                    .in("replication/transfer/TransferRun.java", "(pull.isDamaged())", "(false)")
                    .caughtByTest(
                            SCHEDULES + "a_rebuilt_node_serves_all_but_the_unreadable_keys_until_a_salvage", SCRIPTED),
            Mutant.of("bad-block-keys-are-served", "A receiver serves the keys that its source could not read.")
                    .in("replication/transfer/PossibleHolders.java", ".minus(unreadable)", "")
                    .caughtByTest(
                            SCHEDULES + "a_rebuilt_node_serves_all_but_the_unreadable_keys_until_a_salvage", SCRIPTED),
            Mutant.of("bad-block-is-not-compared", "The keys that a bulk copy skipped are not compared.")
                    .in("replication/transfer/DifferencePull.java", ".minus(skipped)", "")
                    .caughtByTest(
                            SCHEDULES + "a_rebuilt_node_serves_all_but_the_unreadable_keys_until_a_salvage", SCRIPTED),
            Mutant.of("bad-block-is-forgotten", "The next attempt takes the skipped keys for delivered.")
                    .in("replication/transfer/SourcePull.java", "unreadable = last.unreadable();", "")
                    .caughtByTest(
                            SCHEDULES + "a_rebuilt_node_serves_all_but_the_unreadable_keys_until_a_salvage", SCRIPTED),
            Mutant.of("bad-block-keys-get-a-vote", "A new voter votes on keys whose promises a source could not read.")
                    .in("replication/paxos/voters/ReservedKeyTransfer.java", ".minus(page.unreadable())", "")
                    .caughtByTest(SCHEDULES + "a_rebuilt_node_votes_on_all_but_the_unreadable_keys", SCRIPTED),
            Mutant.of("bad-block-gap-is-dropped", "A scan seeks past a block, and never looks its keys up.")
                    .in("storage/disk/SkippingScan.java", "gaps.isEmpty() ||", "true ||")
                    .caughtByTest(STORE, SCRIPTED),
            Mutant.of("bad-block-hashes-count-twice", "A failed slice of the digests is read again from its start.")
                    .in("storage/disk/TableDigests.java", "cursor = slice.reached();", "")
                    .caughtByTest(STORE, SCRIPTED),
            Mutant.of("bad-block-is-compacted-again", "Compactions go on after one has met a bad block.")
                    .in("runtime/rocks/RocksTable.java", "options.database.setDisableAutoCompactions(true);", "")
                    .caughtByTest(ROCKS, "RocksDB is not simulated"),
            Mutant.of("bad-block-in-a-filter-is-missed", "The scrub leaves out the Bloom filters.")
                    .in("runtime/rocks/RocksFileCheck.java", ".setFilterPolicy(filter)", "")
                    .caughtByTest(ROCKS, "RocksDB is not simulated"));

    private BadBlockMutants() {}
}
