package io.kvorum.mutant;

import io.kvorum.check.Violation.Promise;
import java.util.List;

/** What a node does with its disk. */
final class StorageMutants {
    private static final String WRITER = "storage/wal/SegmentWriter.java";
    private static final String SNAPSHOT = "storage/snapshot/SnapshotWriter.java";
    private static final String RECOVERY = "storage/recovery/Recovery.java";
    private static final String ENGINE = "storage/engine/StorageEngine.java";
    private static final String WAL = "storage/wal/Wal.java";
    private static final String TABLE = "storage/table/KeyTable.java";
    private static final String SLABS = "storage/table/Slabs.java";

    static final List<Mutant> ALL = List.of(
            Mutant.of("ack-before-fsync", "A batch counts as durable once it is written, without its fsync.")
                    .in(WRITER, "            syncBatches();\n            fsyncNanos", "            fsyncNanos")
                    .caughtBySeed(17, Promise.STARTS_AGAIN),
            Mutant.of("batch-acked-after-its-first-record", "Only the first record of a batch waits for the fsync.")
                    .in(WAL, "                batch.await(waiter);", """
                            if (sequence > batch.firstSequence()) {
                                onDurable.run();
                            } else {
                                batch.await(waiter);
                            }
                            """)
                    .caughtBySeed(35, Promise.READS_SEE_ACKNOWLEDGED_WRITES),
            Mutant.of("repeated-record-acked-at-once", "A record that comes again does not wait for its own fsync.")
                    .in(
                            "storage/engine/Appender.java",
                            "return pendingAppend != null ? pendingAppend : new Appended(",
                            "return new Appended(")
                    .caughtByTest(
                            "storage.engine.StorageEngineTest",
                            "no simulated crash came in just that moment before seed 400"),
            Mutant.of("new-segment-without-directory-fsync", "The name of a new segment is not made durable.")
                    .in(
                            WRITER,
                            "        forceToDisk();\n        Durable.syncDirectory(disk);",
                            "        forceToDisk();")
                    .caughtBySeed(27, Promise.READS_SEE_ACKNOWLEDGED_WRITES),
            Mutant.of("snapshot-without-directory-fsync", "Segments go before the rename of the snapshot is durable.")
                    .in(
                            SNAPSHOT,
                            "            before = replace(before);\n            Durable.syncDirectory(disk);",
                            "            before = replace(before);")
                    .caughtBySeed(24, Promise.STARTS_AGAIN),
            Mutant.of("snapshot-renamed-before-its-fsync", "A snapshot is put in place before its bytes are on disk.")
                    .in(
                            SNAPSHOT,
                            "        Durable.sync(file, TEMPORARY_FILE);\n        file.close();",
                            "        file.close();")
                    .caughtBySeed(3, Promise.STARTS_AGAIN),
            Mutant.of("segments-deleted-before-the-snapshot", "Segments go before the snapshot is whole and in place.")
                    .in(
                            "storage/snapshot/SnapshotRun.java",
                            "        writer.finish();\n",
                            "        ObsoleteFiles.deleteSegmentsBefore(disk, firstSegment, notice -> {});\n        writer.finish();\n")
                    .caughtByTest("storage.snapshot.SnapshotTest", "one simulated cluster in some hundred shows it"),
            Mutant.of("failed-fsync-retried", "A failed fsync is tried again, and the second success is believed.")
                    .in(WRITER, "throw fsyncFailed(e);", "file.sync();")
                    .caughtByTest(
                            "storage.recovery.FsyncMatrixTest",
                            "no simulated power loss met a retried fsync of the log before seed 400"),
            Mutant.of("refused-overwrite-acknowledged", "A batch that the kernel refused half-way counts as on disk.")
                    .in(WRITER, "                refused.run();", "                completed();")
                    .caughtBySeed(11, Promise.STARTS_AGAIN),
            Mutant.of(
                            "overwrite-not-synced",
                            "A batch that the kernel was handed counts as on disk when it is in the cache.")
                    .in("runtime/UringFile.java", "RWF_DSYNC = 2", "RWF_DSYNC = 0")
                    .caughtByTest("runtime.UringOrdersTest", "a simulated node asks no kernel"),
            Mutant.of("tail-trusted-as-read", "Recovery trusts the last batch without writing it again.")
                    .in("storage/wal/TailRepair.java", "                rewriteTail(file, last);\n", "")
                    .caughtBySeed(68, Promise.STARTS_AGAIN),
            Mutant.of("corruption-taken-for-a-tear", "Damage is cut off whatever proves that it was on disk.")
                    .in(
                            "storage/wal/SegmentScanner.java",
                            "damage = damage.provenBy(proof);",
                            "damage = damage.provenBy(null);")
                    .caughtByTest("storage.wal.TornTailTest", "few simulated clusters show it"),
            Mutant.of(
                            "space-skipped-in-the-middle",
                            "Empty lines are skipped wherever they are, as if nothing were lost.")
                    .in(
                            "storage/wal/SegmentScanner.java",
                            "if (emptyFrom >= 0 && damage == null) {",
                            "if (emptyFrom == 0) {")
                    .caughtByTest(
                            "storage.wal.TornTailTest",
                            "the commit line counts the bytes too, and only the place is told wrong"),
            Mutant.of("old-space-trusted", "Recovery goes on in space of which nobody knows whether it is on disk.")
                    .in(
                            "storage/wal/TailRepair.java",
                            "            file.truncate(last.goodEnd());\n            return;",
                            "            return;")
                    .caughtByTest(
                            "storage.recovery.FsyncMatrixTest",
                            "an fsync fails and the power is lost, with nothing written between"),
            Mutant.of("space-left-half-made", "Space that met a full disk is cut off in the cache alone.")
                    .in(
                            WRITER,
                            "            forceToDisk();\n            fileEnd = spaceEnd;\n",
                            "            if (spaceEnd > fileEnd) {\n                forceToDisk();\n            }\n            fileEnd = spaceEnd;\n")
                    .caughtByTest(
                            "storage.wal.OverwriteTest",
                            "no simulated disk was full in just that moment before seed 400"),
            Mutant.of("full-disk-acknowledged", "The writes of a batch that met a full disk are acknowledged.")
                    .in(
                            WAL,
                            "        flush();\n        batches.forEach(batch -> failWaiters(batch, failure));",
                            "        flush();\n        batches.forEach(batch -> acknowledge(batch));")
                    .caughtByTest(
                            "storage.engine.DiskTroubleTest",
                            "a batch that fits stays, and no simulated one was dropped before seed 400"),
            Mutant.of("full-batch-left-in-the-log", "What was written of a batch that met a full disk stays.")
                    .in(WRITER, "            rollBackPartialWrite();\n", "")
                    .caughtByTest(
                            "storage.engine.DiskTroubleTest", "a simulated disk fills too soon to take a whole record"),
            Mutant.of("reads-show-what-is-not-durable", "Reads show writes whose fsync is under way.")
                    .in(ENGINE, "        return store.find(key);", """
                                    io.kvorum.version.Record newest = appender.newest(key);
                                    return newest == null
                                            ? null
                                            : new StoredRecord() {
                                                public String key() {
                                                    return key;
                                                }

                                                public byte[] line() {
                                                    return newest.line();
                                                }

                                                public int length() {
                                                    return newest.line().length;
                                                }

                                                public boolean hasValueAt(long millis) {
                                                    return true;
                                                }

                                                public io.kvorum.version.HybridTimestamp timestamp() {
                                                    return null;
                                                }

                                                public io.kvorum.version.RecordDigest digest() {
                                                    return null;
                                                }

                                                public io.kvorum.version.Record record() {
                                                    return newest;
                                                }
                                            };
                            """)
                    .caughtByTest(
                            "storage.engine.StorageEngineTest",
                            "no read and power loss met in one fsync in 2,500 seeds"),
            Mutant.of("record-forgotten-when-moved", "What moves to fill gaps is not found where it now lies.")
                    .in(
                            TABLE,
                            "if (slots[slot] != 0) {\n                slots[slot] = entry(hashed, slabs.add(record));",
                            "if (slots[slot] != 0) {\n                slabs.add(record);")
                    .caughtByTest(
                            "storage.table.StoreMemoryTest",
                            "only a simulated store with a small memory has gaps to fill"),
            Mutant.of("removed-key-hides-others", "What lies behind a removed key in its table is not found any more.")
                    .in(TABLE, "if (fromFirst >= ((next - free) & last)) {", "if (fromFirst < 0) {")
                    .caughtByTest(
                            "storage.table.StoreTest", "a simulated store seldom has two keys that meet in one slot"),
            Mutant.of("gaps-filled-with-what-was-replaced", "What was replaced moves as if it were still held.")
                    .in(
                            TABLE,
                            "while (slots[slot] != 0 && slots[slot] != entry) {",
                            "while (slots[slot] != 0 && (slots[slot] & ~LOCATION) != (entry & ~LOCATION)) {")
                    .caughtByTest(
                            "storage.table.StoreMemoryTest",
                            "only a simulated store with a small memory has gaps to fill"),
            Mutant.of("record-written-over-by-a-smaller-one", "A record takes the place of any that is not smaller.")
                    .in(SLABS, "room(length) != room(", "room(length) > room(")
                    .caughtByTest(
                            "storage.table.StoreMemoryTest",
                            "only a simulated store with a small memory has gaps to fill"),
            Mutant.of("large-record-written-over", "Nor does a large one wait for a snapshot that still reads it.")
                    .in(SLABS, "length > LARGE || ", "")
                    .caughtByTest("storage.table.StoreMemoryTest", "a simulated record is never that large"),
            Mutant.of("actor-kept-after-a-crash", "After a crash a node goes on counting as the same actor.")
                    .in(RECOVERY, "now = clean ?", "now = metadata.identity() != null ?")
                    .in(
                            RECOVERY,
                            "clean ? metadata.marker().counter() : 0,",
                            "clean ? metadata.marker().counter() : records.maxOwnCounter(),")
                    .caughtByTest(
                            "storage.recovery.RestartTest#a_kill_makes_another_actor_even_after_a_clean_start",
                            "counters follow the clock, so it must also go back during the restart"),
            Mutant.of("full-disk-not-sampled-again", "A full disk counts as full until the next write is refused.")
                    .in("storage/space/SpaceGuard.java", "if (isFull) {", "if (false) {")
                    .caughtByTest("storage.engine.DiskTroubleTest", "no write must come before there is room"),
            Mutant.of(
                            "old-sample-of-space-counts",
                            "A batch reports the free space of the time when the disk was full.")
                    .in("storage/wal/Wal.java", "onFreeSpace.accept(usable);", "stale = usable;")
                    .in(
                            "storage/wal/Wal.java",
                            "private final LongConsumer onFreeSpace;",
                            "private final LongConsumer onFreeSpace; long stale = -1;")
                    .in(
                            "storage/wal/Wal.java",
                            "owner.committed(batch, written);",
                            "owner.committed(batch, written); if (stale >= 0) onFreeSpace.accept(stale); stale = -1;")
                    .caughtByTest("storage.wal.OverwriteTest", "the disk must fill between two batches"),
            Mutant.of("ack-into-a-replaced-log", "A batch goes into the open log of a directory that is gone.")
                    .in(WRITER, "disk.requireNotReplaced();", "")
                    .caughtByTest(
                            "sim.mistakes.MovedDirectorySchedulesTest", "other replicas hide the loss of one log"),
            Mutant.of("counter-ignores-the-clock", "A node on a copy of its files counts on from the copy's last dot.")
                    .in("storage/engine/Minter.java", "Math.max(counter + 1, now)", "counter + 1")
                    .caughtByTest("sim.expiry.CopySchedulesTest", "all nodes must stop for their copies"),
            Mutant.of("actor-kept-ahead-of-the-clock", "A counter that is ahead of the clock keeps its actor.")
                    .in("storage/engine/Minter.java", "counter > now + MAX_AHEAD", "false")
                    .caughtByTest("sim.expiry.CopySchedulesTest", "all nodes must stop for their copies"),
            Mutant.of("actor-kept-after-a-full-disk", "After a batch was dropped its dots are counted on from.")
                    .in(ENGINE, "            minter.renewActor();\n            if (cause", "            if (cause")
                    .caughtByTest(
                            "storage.engine.DiskTroubleTest",
                            "a later write through the same node hides what it drops"));

    private StorageMutants() {}
}
