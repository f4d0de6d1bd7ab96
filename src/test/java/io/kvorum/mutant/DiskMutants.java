package io.kvorum.mutant;

import io.kvorum.check.Violation.Promise;
import java.util.List;

/** Records on disk. */
final class DiskMutants {
    private static final String CAPACITY = "storage/engine/Capacity.java";
    private static final String STORE = "storage/disk/DiskStore.java";
    private static final String TEST = "storage.engine.DiskEngineTest#";
    private static final String NO_LAG = "the tables of random clusters never lag";
    private static final String INDEX_SCANS = "runtime.rocks.RocksTableTest#scans_of_index_rows_read_no_large_record";

    static final List<Mutant> ALL = List.of(
            Mutant.of("table-written-before-the-log", "The table takes a record that the log does not have yet.")
                    .in(CAPACITY, "table().requireRoom();", "table().requireRoom(); store.put(record);")
                    .caughtByTest(
                            TEST + "a_write_is_visible_only_after_it_is_durable_in_the_log",
                            "a write whose outcome is unknown may be seen"),
            Mutant.of(
                            "table-not-flushed-by-a-checkpoint",
                            "A checkpoint deletes segments without a flush of the table.")
                    .in("storage/snapshot/SnapshotRun.java", "onDisk.table().flush();", "")
                    .caughtByTunedSeed(3, Promise.STARTS_AGAIN),
            Mutant.of(
                            "table-overwritten-by-the-replay",
                            "Recovery puts the log's records into the table without merging them.")
                    .in(STORE, "record -> merge(record, policy)", "this::put")
                    .caughtByTest(
                            TEST + "a_table_that_is_ahead_of_an_unsynced_log_keeps_its_newer_records",
                            "simulated nodes sync each commit"),
            Mutant.of("table-prefetch-outlives-a-write", "A prefetched record replaces a newer one in the cache.")
                    .in("storage/disk/RecordCache.java", "reads.remove(key);\n        byte[] line =", "byte[] line =")
                    .caughtByTest(
                            "storage.disk.RecordCacheTest#a_prefetch_does_not_undo_a_change_that_overtook_it",
                            "a commit rarely lands during a read of its key"),
            Mutant.of("table-slice-outlives-a-write", "A scan shows a prefetched slice in which a record has changed.")
                    .in(STORE, "slices.changing(key);", "")
                    .caughtByTest(
                            "storage.disk.RecordCacheTest#a_prefetched_slice_shows_the_changes_that_overtook_it",
                            "a commit rarely lands during a read of its slice"),
            Mutant.of(
                            "table-short-scan-finds-no-record",
                            "A scan for ascending keys that gives up takes the other keys for new ones.")
                    .in("storage/disk/KeyRun.java", "this) == null)", "this) == null || true)")
                    .caughtByTest(
                            "storage.disk.RecordCacheTest#ascending_keys_get_their_own_records_however_far_apart_they_are",
                            "simulated batches are too small for a scan"),
            Mutant.of("table-lags-and-takes-pages", "A transfer goes on until the table refuses the writes of clients.")
                    .in(
                            "node/storage/StorageService.java",
                            "BulkThrottle(engine.capacity()::isLagging",
                            "BulkThrottle(() -> false")
                    .caughtByTest("sim.repair.CompactionLagSchedulesTest", NO_LAG),
            Mutant.of("table-lags-on-a-full-disk", "A move waits for compaction although the disk is full.")
                    .in(CAPACITY, "return !guards.space().lacksRoomFor(wal.pendingBytes());", "return true;")
                    .caughtByTest("node.storage.BulkThrottleTest", NO_LAG),
            Mutant.of("table-scan-passes-large-rows", "A scan for small records reads all large ones between them.")
                    .in("storage/disk/KeyRun.java", "rowsLeft -= line.length / BYTES_PER_ROW;", "")
                    .caughtByTest(
                            "storage.disk.DiskStoreTest#small_records_are_read_without_the_large_ones_between_them",
                            "simulated batches are too small for a scan"),
            Mutant.of("table-behind-takes-writes", "Writes are appended although compaction is behind.")
                    .in("storage/space/TableGuard.java", "if (store.table().isBehind())", "if (false)")
                    .caughtByTest(
                            TEST + "a_compaction_backlog_refuses_a_write_before_it_is_logged",
                            "a simulated table never stalls"),
            Mutant.of(
                            "table-index-shares-a-block",
                            "The last index rows of a flush share their block with a large record.")
                    .in("runtime/rocks/RocksOptions.java", ".setBlockSizeDeviation(MAX_FREE_PERCENT_OF_BLOCK)", "")
                    .caughtByTest(INDEX_SCANS, "RocksDB is not simulated"),
            Mutant.of("table-scan-seeks-in-records", "A scan of index rows reads files that hold only records.")
                    .in("runtime/rocks/RocksOptions.java", ".useFixedLengthPrefixExtractor(KIND_BYTES)", "")
                    .caughtByTest(INDEX_SCANS, "RocksDB is not simulated"),
            Mutant.of("table-compacts-during-deletes", "A wave of deletes rewrites the table at every 5%.")
                    .in("storage/space/FullCompactions.java", "isInWave && waitedNanos", "false && waitedNanos")
                    .caughtByTest(
                            "storage.space.FullCompactionsTest#deleting_half_with_pauses_rewrites_the_table_once",
                            "simulated tables are too small to be compacted"),
            Mutant.of(
                            "table-pauses-with-a-full-level",
                            "Compactions stay paused for deletes although level 0 fills up.")
                    .in(
                            "runtime/rocks/RocksCompactionPause.java",
                            "compaction-bytes\") == 0",
                            "compaction-bytes\") >= 0")
                    .caughtByTest(
                            "runtime.rocks.RocksTableTest#deletion_markers_wait_for_an_expected_compaction_unless_level_0_fills_up",
                            "RocksDB is not simulated"),
            Mutant.of("table-hides-refused-rows", "Reads miss acknowledged records for which the table had no room.")
                    .in(
                            "storage/disk/OverlayTable.java",
                            "row != null ? row.value() : table.get(key)",
                            "table.get(key)")
                    .caughtByTest(
                            TEST + "a_full_table_serves_acknowledged_writes_and_refuses_new_ones_until_space_is_freed",
                            "other replicas mostly have them"),
            Mutant.of(
                            "table-damage-is-not-found",
                            "A read that fails is taken for a missing record, or for the end of a scan.")
                    .in(
                            STORE,
                            "return call.call();",
                            "try { return call.call(); } catch (DamagedTableException e) { return null; }")
                    .caughtByTest(
                            TEST + "a_damaged_row_fails_only_the_calls_that_need_it",
                            "few simulated clusters meet a failed read"),
            Mutant.of("table-older-than-its-checkpoint-opens", "A table opens that lacks what deleted segments held.")
                    .in(STORE, "summary.checkpoint() < firstSegment", "false")
                    .caughtByTest(
                            TEST + "a_table_that_is_old_or_missing_is_refused",
                            "simulated operators restore whole directories"));

    private DiskMutants() {}
}
