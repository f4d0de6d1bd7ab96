package io.kvorum.storage.snapshot;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.Checksum;
import io.kvorum.port.Disk;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.port.DiskFullException;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.engine.Appended;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.storage.wal.WalFormat;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Value;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    private final FaultyDisk disk = new FaultyDisk();
    private final StorageRig rig = StorageRig.start(disk);

    private void fill(int keys) {
        for (int i = 0; i < keys; i++) {
            rig.append("key" + i, "value" + i);
        }
        rig.runUntilIdle();
    }

    @Test
    void a_snapshot_replaces_the_segments_before_it() {
        fill(2000);
        SnapshotResult result = assertSucceeded(rig.snapshot());
        assertThat(result.records()).isEqualTo(2000);
        assertThat(result.bytes()).isEqualTo(disk.files().get(SnapshotWriter.FILE).length);
        assertThat(disk.files()).containsOnlyKeys("identity.json", "snapshot.json", "wal-2.ndjson");
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        next.journal.checkAgainst(next.engine);
        assertThat(next.engine.lastCommit()).isEqualTo(rig.engine.lastCommit());
        assertThat(assertSucceeded(next.snapshot()).skipped()).isTrue();
    }

    @Test
    void a_new_snapshot_with_a_broken_record_fails_verification_although_its_checksums_match() throws IOException {
        String record = new String(Versions.first("k", "node1@1", 7, "\"v\"").line(), UTF_8);
        byte[] broken = record.replace("\"context\"", "\"contest\"").getBytes(UTF_8);
        byte[] line = Checksum.seal(broken, broken.length - Checksum.SUFFIX_LENGTH);
        SnapshotWriter writer =
                SnapshotWriter.create(disk, new SnapshotWriter.Header(1, "node1", "kvorum", 1, 0, 5), 0);
        writer.append(
                ByteBuffer.allocate(line.length + 1).put(line).put((byte) '\n').flip(), 1);
        writer.finish();

        assertThatIOException()
                .isThrownBy(() -> writer.verify(StorageRig.settings()))
                .withMessageContaining("invalid record");
    }

    @Test
    void nothing_is_written_when_nothing_changed() {
        fill(3);
        rig.snapshot();
        int operations = disk.operations();
        assertThat(assertSucceeded(rig.snapshot()).skipped()).isTrue();
        assertThat(disk.operations()).isEqualTo(operations);
    }

    @Test
    void what_was_removed_is_in_no_later_snapshot() {
        fill(3);
        rig.snapshot();
        assertThat(rig.engine.remove("key1", rig.engine.find("key1").digest())).isTrue();
        assertThat(assertSucceeded(rig.snapshot()).records()).isEqualTo(2);
        assertThat(assertSucceeded(rig.snapshot()).skipped()).isTrue();
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        assertThat(next.engine.find("key1")).isNull();
        assertThat(next.engine.store().size()).isEqualTo(2);
    }

    private static void remove(StorageRig store, int from, int to) {
        for (int i = from; i < to; i++) {
            String key = "key" + i;
            assertThat(store.engine.remove(key, store.engine.find(key).digest()))
                    .isTrue();
        }
    }

    @Test
    void a_snapshot_is_due_when_much_was_removed_though_the_log_is_short() {
        StorageRig store = larger(new FaultyDisk(), 0);
        remove(store, 0, 5);
        assertThat(shortenedLog(store)).isNull();
        remove(store, 5, 15);
        assertThat(shortenedLog(store).records()).isEqualTo(85);
        assertThat(shortenedLog(store)).isNull();
    }

    @Test
    void a_record_that_is_being_written_is_not_removed() {
        fill(1);
        RecordDigest digest = rig.engine.find("key0").digest();
        rig.append("key0", "newer");
        assertThat(rig.engine.remove("key0", digest)).isFalse();
        rig.runUntilIdle();
        assertThat(rig.engine.remove("key0", digest)).isFalse();
        assertThat(rig.engine.find("key0")).isNotNull();
    }

    /** What a look at regular times yields: null when a snapshot was not due. */
    private static SnapshotResult shortenedLog(StorageRig store) {
        List<SnapshotResult> results = new ArrayList<>();
        store.engine.snapshots().shortenLog(results::add, failure -> {});
        store.runUntilIdle();
        assertThat(results).hasSize(1);
        return results.get(0).skipped() ? null : results.get(0);
    }

    /** 100 records in a snapshot that is longer than a segment, and an empty log. */
    private static StorageRig larger(FaultyDisk disk, long reserve) {
        StorageRig store = StorageRig.start(
                        disk, StorageRig.with(FsyncPolicy.ALWAYS, 8_000, reserve, false), new Journal())
                .assertOpened();
        for (int i = 0; i < 100; i++) {
            store.put("key" + i, "v".repeat(200));
        }
        assertThat(shortenedLog(store).records()).isEqualTo(100);
        return store;
    }

    @Test
    void a_few_writes_do_not_rewrite_a_store_that_is_smaller_than_a_segment() {
        fill(200);
        assertThat(shortenedLog(rig).records()).isEqualTo(200);
        for (int minute = 0; minute < 60; minute++) {
            rig.put("key1", "changed");
            assertThat(shortenedLog(rig)).isNull();
        }
    }

    @Test
    void a_tiny_store_waits_for_a_log_that_is_worth_a_new_segment() {
        rig.put("key", "first");
        rig.put("key", "second");
        assertThat(shortenedLog(rig)).isNull();
        rig.put("key", "x".repeat(20_000));
        assertThat(shortenedLog(rig).records()).isOne();
    }

    @Test
    void the_log_of_a_larger_store_is_cut_once_it_is_as_long_as_the_store() {
        StorageRig store = larger(new FaultyDisk(), 0);
        int writes = 0;
        SnapshotResult taken = null;
        while (taken == null) {
            store.put("key" + writes % 10, "w".repeat(200));
            writes++;
            taken = shortenedLog(store);
        }
        assertThat(writes).isBetween(50, 100);
        assertThat(shortenedLog(store)).isNull();
    }

    @Test
    void a_start_knows_how_long_the_log_is_that_it_read() {
        FaultyDisk small = new FaultyDisk();
        StorageRig store = larger(small, 0);
        for (int i = 0; i < 99; i++) {
            store.append("key" + i, "w".repeat(200));
        }
        store.runUntilIdle();
        StorageRig next = store.restart(small.afterPowerLoss(() -> false)).assertOpened();
        next.put("key1", "changed");
        assertThat(shortenedLog(next).records()).isEqualTo(100);
    }

    @Test
    void a_log_is_cut_early_where_the_disk_has_no_room_for_writes() {
        FaultyDisk small = new FaultyDisk();
        StorageRig store = larger(small, 1_000_000);
        store.put("key1", "changed");
        assertThat(shortenedLog(store)).isNull();
        small.setCapacity(1_000_000);
        assertSucceeded(store.put("key2", "notices that there is no room"));
        assertThat(assertFailed(store.put("key2", "changed"))).isInstanceOf(KvorumException.class);
        assertThat(shortenedLog(store).records()).isEqualTo(100);
    }

    /** Only a snapshot shortens the log, so one that does not fit any more would have writes refused for good. */
    @Test
    void a_log_is_cut_while_the_disk_still_has_room_for_a_snapshot() {
        FaultyDisk small = new FaultyDisk();
        StorageRig store = larger(small, 0);
        small.setCapacity(small.usedBytes() + small.files().get("snapshot.json").length * 3 / 2);
        int snapshots = 0;
        for (int i = 0; i < 500; i++) {
            assertSucceeded(store.put("key" + i % 100, "w".repeat(200)), "write " + i);
            snapshots += shortenedLog(store) == null ? 0 : 1;
        }
        assertThat(snapshots).isBetween(10, 50);
    }

    @Test
    void a_last_snapshot_is_taken_however_short_the_log_is() {
        StorageRig store = larger(new FaultyDisk(), 0);
        store.put("key1", "changed");
        assertThat(assertSucceeded(store.snapshot()).records()).isEqualTo(100);
    }

    @Test
    void writes_go_on_between_the_slices_and_none_is_lost() {
        fill(3000);
        List<SnapshotResult> results = new ArrayList<>();
        rig.engine.snapshots().take(results::add, failure -> {});
        for (int step = 0; results.isEmpty(); step++) {
            rig.append("key" + step % 3000, "changed" + step);
            rig.append("new" + step, "during");
            rig.background.runOne();
            rig.scheduler.runOne();
        }
        rig.runUntilIdle();
        assertThat(rig.journal.acknowledged().size()).isGreaterThan(3010);
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        next.journal.checkAgainst(next.engine);
    }

    @Test
    void a_write_waits_for_the_deletion_of_a_piece_of_an_old_segment_and_not_of_all() {
        FaultyDisk small = new FaultyDisk();
        StorageRig store = withManySegments(small);
        assertThat(segments(small)).isGreaterThan(4);
        untilFirstSegmentShrinks(store, small);
        assertThat(small.files()).as("a piece is gone, and no segment yet").containsKey("wal-1.ndjson");
        Appended late = store.append("late", "v");
        AtomicBoolean durable = new AtomicBoolean();
        store.engine.appender().whenDurable(late.sequence(), () -> durable.set(true), failure -> {});
        while (!durable.get()) {
            assertThat(store.background.runOne() || store.scheduler.runOne()).isTrue();
        }
        assertThat(segments(small)).isGreaterThan(2);
        store.runUntilIdle();
        assertThat(segments(small)).isEqualTo(1);
    }

    @Test
    void an_old_segment_that_cannot_be_deleted_is_told_of_once_and_holds_up_no_other() {
        FaultyDisk small = new FaultyDisk();
        StorageRig store = withManySegments(small);
        Predicate<String> stuck = List.of("wal-1.ndjson", "wal-3.ndjson")::contains;
        small.failDeletesOf(stuck);
        assertThat(assertSucceeded(store.snapshot()).records()).isEqualTo(100);
        assertThat(small.files()).containsKeys("wal-1.ndjson", "wal-3.ndjson");
        assertThat(segments(small)).isEqualTo(3);
        assertThat(store.notices).hasSize(1).first().asString().contains("wal-1.ndjson (", "wal-3.ndjson (");
        FaultyDisk left = small.afterPowerLoss(() -> false);
        left.failDeletesOf(stuck);
        StorageRig crashed = store.restart(left).assertOpened();
        crashed.journal.checkAgainst(crashed.engine);
        assertThat(crashed.notices)
                .anyMatch(notice -> notice.contains("wal-1.ndjson (") && notice.contains("wal-3.ndjson ("));

        small.failDeletesOf(name -> false);
        store.put("one", "more");
        store.snapshot();
        assertThat(segments(small)).isEqualTo(1);
        assertThat(store.notices).hasSize(1);
    }

    @Test
    void an_old_segment_that_cannot_be_shortened_is_deleted_whole() {
        FaultyDisk small = new FaultyDisk();
        StorageRig store = withManySegments(small);
        small.failOpensOf("wal-1.ndjson"::equals);
        store.snapshot();
        assertThat(segments(small)).isEqualTo(1);
        assertThat(store.notices).isEmpty();
    }

    @Test
    void a_store_that_goes_down_while_an_old_segment_is_half_deleted_opens_with_all_that_it_had() {
        FaultyDisk small = new FaultyDisk();
        StorageRig store = withManySegments(small);
        untilFirstSegmentShrinks(store, small);
        StorageRig next = store.restart(small.afterPowerLoss(() -> true)).assertOpened();
        next.journal.checkAgainst(next.engine);
        assertThat(next.engine.store().size()).isEqualTo(100);
    }

    private static List<String> records(FaultyDisk disk) {
        return new String(disk.files().get(SnapshotWriter.FILE), UTF_8)
                .lines()
                .filter(line -> line.startsWith("{\"key\":"))
                .toList();
    }

    @Test
    void a_snapshot_read_back_is_written_again_in_the_same_order_for_the_store_has_its_seed() {
        fill(300);
        rig.snapshot();
        StorageRig next = rig.restart(disk.afterKill()).assertOpened();
        List<String> before = records(disk);
        next.put("key0", "changed");
        next.snapshot();
        List<String> after = records(disk);
        assertThat(after).hasSize(300);
        // Keys that meet in the table may change places; in a table of another seed hardly any would stay.
        long sameFollower = before.stream()
                .limit(before.size() - 1L)
                .filter(line -> after.contains(line) && after.indexOf(line) + 1 < after.size())
                .filter(line -> after.get(after.indexOf(line) + 1).equals(before.get(before.indexOf(line) + 1)))
                .count();
        assertThat(sameFollower).isGreaterThan(250);
    }

    @Test
    void a_snapshot_without_a_seed_is_read_as_any_other() {
        fill(30);
        rig.snapshot();
        Map<String, byte[]> files = new TreeMap<>(disk.files());
        List<String> lines =
                new String(files.get(SnapshotWriter.FILE), UTF_8).lines().toList();
        byte[] open = lines.get(0).replaceAll(",\"seed\":[0-9]+.*", "").getBytes(UTF_8);
        List<String> older = new ArrayList<>(lines.subList(1, lines.size() - 1));
        older.add(0, new String(Checksum.seal(open, open.length), UTF_8));
        byte[] body = (String.join("\n", older) + "\n").getBytes(UTF_8);
        byte[] end = new SealedJson()
                .put("records", 30)
                .put("crc", Checksum.hex(Checksum.of(body, 0, body.length)))
                .seal();
        files.put(SnapshotWriter.FILE, (new String(body, UTF_8) + new String(end, UTF_8) + "\n").getBytes(UTF_8));
        StorageRig next = rig.restart(FaultyDisk.withFiles(files)).assertOpened();
        next.journal.checkAgainst(next.engine);
        assertThat(next.engine.store().size()).isEqualTo(30);
    }

    private static final String SHORTENED = "truncate " + SnapshotWriter.FILE;

    private static void untilSnapshotBeforeShrinks(StorageRig store, FaultyDisk disk) {
        store.snapshot();
        store.append("one", "more");
        store.runUntilIdle();
        store.engine.snapshots().take(done -> {}, failure -> {});
        while (!disk.lastOperation().equals(SHORTENED)) {
            assertThat(store.background.runOne() || store.scheduler.runOne()).isTrue();
        }
    }

    @Test
    void a_write_waits_for_the_deletion_of_a_piece_of_the_snapshot_before_and_not_of_all() {
        FaultyDisk small = new FaultyDisk();
        StorageRig store = withManySegments(small);
        untilSnapshotBeforeShrinks(store, small);
        Appended late = store.append("late", "v");
        AtomicBoolean durable = new AtomicBoolean();
        store.engine.appender().whenDurable(late.sequence(), () -> durable.set(true), failure -> {});
        while (!durable.get()) {
            assertThat(store.background.runOne() || store.scheduler.runOne()).isTrue();
        }
        int piecesAfterIt = 0;
        int operations = small.operations();
        while (store.background.runOne() || store.scheduler.runOne()) {
            boolean more = small.operations() > operations;
            piecesAfterIt += more && small.lastOperation().equals(SHORTENED) ? 1 : 0;
            operations = small.operations();
        }
        assertThat(piecesAfterIt).isGreaterThan(5);
        assertThat(store.restart(small.afterKill())
                        .assertOpened()
                        .engine
                        .store()
                        .size())
                .isEqualTo(102);
    }

    /** A disk that refuses to rename a file over one that is open. */
    private static Disk strictAboutOpenFiles(FaultyDisk disk, Set<String> open) {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, args) -> {
                    if (method.getName().equals("rename") && open.contains(args[1])) {
                        throw new IOException(args[1] + ": used by another process");
                    }
                    Object result = method.invoke(disk, args);
                    if (!(result instanceof DiskFile file)) {
                        return result;
                    }
                    open.add((String) args[0]);
                    return Proxy.newProxyInstance(
                            Disk.class.getClassLoader(), new Class<?>[] {DiskFile.class}, (opened, called, with) -> {
                                if (called.getName().equals("close")) {
                                    open.remove(args[0]);
                                }
                                return called.invoke(file, with);
                            });
                });
    }

    @Test
    void a_disk_that_replaces_no_open_file_gets_the_new_snapshot_all_the_same() throws IOException {
        fill(3);
        rig.snapshot();
        SnapshotWriter.Header header = new SnapshotWriter.Header(1, "node1", "kvorum", 2, 3, 5);
        Set<String> open = new HashSet<>();
        SnapshotWriter writer = SnapshotWriter.create(strictAboutOpenFiles(disk, open), header, 0);
        writer.finish();

        assertThat(writer.publish()).isNull();
        assertThat(new String(disk.files().get(SnapshotWriter.FILE), UTF_8))
                .startsWith(new String(header.line(), UTF_8));
        assertThat(open).isEmpty();
    }

    @Test
    void a_snapshot_that_may_not_be_opened_is_replaced_all_the_same() throws IOException {
        fill(3);
        rig.snapshot();
        Disk strict = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, args) -> {
                    if (method.getName().equals("open") && args[0].equals(SnapshotWriter.FILE)) {
                        throw new IOException("Permission denied");
                    }
                    return method.invoke(disk, args);
                });
        SnapshotWriter.Header header = new SnapshotWriter.Header(1, "node1", "kvorum", 2, 3, 5);
        SnapshotWriter writer = SnapshotWriter.create(strict, header, 0);
        writer.finish();

        assertThat(writer.publish()).isNull();
        assertThat(new String(disk.files().get(SnapshotWriter.FILE), UTF_8))
                .startsWith(new String(header.line(), UTF_8));
    }

    @Test
    void a_store_that_goes_down_while_the_snapshot_before_is_half_gone_opens_with_all_that_it_had() {
        FaultyDisk small = new FaultyDisk();
        StorageRig store = withManySegments(small);
        untilSnapshotBeforeShrinks(store, small);
        Seeds.forEach(30, (random, round) -> {
            StorageRig next = store.restart(small.afterPowerLoss(random)).assertOpened();
            next.journal.checkAgainst(next.engine);
            assertThat(next.engine.store().size()).isEqualTo(101);
        });
    }

    @Test
    void a_disk_that_fails_while_a_snapshot_pauses_ends_it_and_leaves_no_file_of_it_open() {
        fill(2_000);
        rig.snapshot();
        rig.put("one", "more");
        List<Object> outcomes = new ArrayList<>();
        rig.engine.snapshots().take(outcomes::add, outcomes::add);
        // Pieces that take their time while somebody writes, until one is followed by a pause.
        while (rig.scheduler.runOne() || rig.scheduler.pendingTasks() == 0) {
            rig.append("busy", "v");
            rig.clock.advanceMillis(2);
            while (rig.background.runOne()) {
                rig.clock.advanceMillis(2);
            }
        }
        assertThat(outcomes).isEmpty();
        disk.failSyncsOf(name -> name.startsWith("wal-"));
        rig.append("late", "v");
        rig.runUntilIdle();

        assertThat(rig.hasFatalError()).isTrue();
        assertThat(outcomes).hasSize(1).first().isInstanceOf(Throwable.class);
        assertThat(disk.openFiles()).as("the log's own file").isLessThanOrEqualTo(1);
        assertThat(disk.files()).doesNotContainKey(SnapshotWriter.TEMPORARY_FILE);
    }

    private static StorageRig withManySegments(FaultyDisk disk) {
        StorageRig store = StorageRig.start(disk, StorageRig.with(FsyncPolicy.ALWAYS, 8_000, 0, false), new Journal())
                .assertOpened();
        for (int i = 0; i < 100; i++) {
            store.append("key" + i, "v".repeat(200));
            store.runUntilIdle();
        }
        return store;
    }

    private static void untilFirstSegmentShrinks(StorageRig store, FaultyDisk disk) {
        int full = disk.files().get("wal-1.ndjson").length;
        store.engine.snapshots().take(done -> {}, failure -> {});
        while (disk.files().getOrDefault("wal-1.ndjson", new byte[0]).length == full) {
            assertThat(store.background.runOne() || store.scheduler.runOne()).isTrue();
        }
    }

    private static long segments(FaultyDisk disk) {
        return disk.files().keySet().stream()
                .filter(name -> WalFormat.segmentNumber(name) > 0)
                .count();
    }

    @Test
    void the_loop_is_given_back_between_slices() {
        fill(SnapshotWriter.SLICE_RECORDS * 4);
        rig.engine.snapshots().take(done -> {}, failure -> {});
        int turns = 0;
        while (rig.background.runOne() || rig.scheduler.runOne()) {
            turns++;
        }
        assertThat(turns).isGreaterThan(10);
    }

    @Test
    void a_second_snapshot_joins_the_one_being_taken() {
        fill(3);
        List<SnapshotResult> results = new ArrayList<>();
        rig.engine.snapshots().take(results::add, failure -> {});
        rig.engine.snapshots().take(results::add, failure -> {});
        rig.runUntilIdle();
        assertThat(results).hasSize(2);
        assertThat(results.get(0)).isSameAs(results.get(1));
    }

    @Test
    void a_snapshot_of_a_full_disk_fails_and_leaves_everything_as_it_was() {
        fill(50);
        rig.snapshot();
        for (int room = 0; room < 12_000; room += 500) {
            rig.write("key1", Value.text("r" + room), null);
            rig.runUntilIdle();
            disk.setCapacity(disk.usedBytes() + room);
            List<Throwable> failures = new ArrayList<>();
            List<SnapshotResult> results = new ArrayList<>();
            rig.engine.snapshots().take(results::add, failures::add);
            rig.runUntilIdle();
            assertThat(failures.size() + results.size()).isEqualTo(1);
            assertThat(failures).allMatch(failure -> failure instanceof DiskFullException);
            assertThat(disk.files()).doesNotContainKey(SnapshotWriter.TEMPORARY_FILE);
            rig.assertNoFatalError();
            disk.setCapacity(Long.MAX_VALUE);
            StorageRig next = rig.restart(disk.afterPowerLoss(() -> true)).assertOpened();
            assertThat(next.value("key1")).isEqualTo("r" + room);
        }
        assertSucceeded(rig.put("key1", "after"));
        assertThat(assertSucceeded(rig.snapshot()).skipped()).isFalse();
    }

    @Test
    void failed_snapshots_do_not_leave_a_segment_each() {
        fill(50);
        disk.setCapacity(disk.usedBytes() + 500);
        for (int i = 0; i < 5; i++) {
            assertFailed(rig.snapshot());
        }
        assertThat(disk.files().keySet().stream().filter(name -> name.startsWith("wal-")))
                .hasSize(2);
    }

    @Test
    void an_fsync_that_fails_under_a_snapshot_ends_the_store() {
        fill(3);
        disk.failSyncsOf(SnapshotWriter.TEMPORARY_FILE::equals);
        assertFailed(rig.snapshot());
        assertThat(rig.fatal).hasMessageContaining(SnapshotWriter.TEMPORARY_FILE);
        disk.failSyncsOf(name -> false);
        StorageRig next = rig.restart(disk.afterKill()).assertOpened();
        next.journal.checkAgainst(next.engine);
    }

    @Test
    void a_segment_that_the_snapshot_covers_changes_nothing_when_it_is_still_there() {
        fill(5);
        rig.put("key1", null);
        Map<String, byte[]> before = new TreeMap<>(disk.files());
        rig.snapshot();
        Map<String, byte[]> both = new TreeMap<>(disk.files());
        both.put("wal-1.ndjson", before.get("wal-1.ndjson"));
        FaultyDisk leftover = FaultyDisk.withFiles(both);
        StorageRig next = rig.restart(leftover).assertOpened();
        next.journal.checkAgainst(next.engine);
        assertThat(leftover.files()).doesNotContainKey("wal-1.ndjson");
    }

    @Test
    void a_log_replayed_over_a_snapshot_that_contains_it_changes_nothing() {
        fill(20);
        rig.put("key1", null);
        rig.put("key2", "newest");
        Map<String, byte[]> log = new TreeMap<>(disk.files());
        rig.snapshot();
        Map<String, byte[]> files = new TreeMap<>(disk.files());
        // A snapshot as fuzzy as can be: it claims to precede the whole log and holds its end state.
        List<String> lines =
                new String(files.get(SnapshotWriter.FILE), UTF_8).lines().toList();
        FaultyDisk fuzzy = new FaultyDisk();
        try {
            SnapshotWriter writer =
                    SnapshotWriter.create(fuzzy, new SnapshotWriter.Header(1, "node1", "kvorum", 1, 0, 5), 0);
            List<String> records = lines.subList(1, lines.size() - 1);
            String text = String.join("\n", records) + "\n";
            writer.append(ByteBuffer.wrap(text.getBytes(UTF_8)), records.size());
            writer.finish();
            writer.publish();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        log.put(SnapshotWriter.FILE, fuzzy.files().get(SnapshotWriter.FILE));
        StorageRig next = rig.restart(FaultyDisk.withFiles(log)).assertOpened();
        next.journal.checkAgainst(next.engine);
        for (String key : rig.journal.keys()) {
            assertThat(next.storedRecord(key)).isEqualTo(rig.storedRecord(key));
        }
    }

    @Test
    void a_closing_store_takes_no_new_snapshot_and_waits_for_the_one_being_taken() {
        fill(2000);
        List<String> events = new ArrayList<>();
        rig.engine.snapshots().take(done -> events.add("snapshot"), failure -> events.add("failed"));
        rig.engine.close(failure -> events.add("closed " + failure));
        rig.engine
                .snapshots()
                .take(
                        done -> events.add("no"),
                        failure -> events.add(
                                ((KvorumException) failure).code() == FailureCode.NOT_READY ? "refused" : "no"));
        rig.runUntilIdle();
        assertThat(events).containsExactly("refused", "snapshot", "closed null");
    }
}
