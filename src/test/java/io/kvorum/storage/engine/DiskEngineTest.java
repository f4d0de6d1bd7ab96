package io.kvorum.storage.engine;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.TableUsage;
import io.kvorum.port.Tables;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.snapshot.SnapshotWriter;
import io.kvorum.storage.space.Ballast;
import io.kvorum.storage.space.TableGuard;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the disk engine: checkpoints, crash recovery, a full disk, conversion to and from the memory engine, and salvage. */
class DiskEngineTest {
    private static final StorageSettings ON_DISK = StorageRig.settings().with(EngineType.DISK);
    private static final StorageSettings SALVAGING = StorageRig.salvaging().with(EngineType.DISK);
    private static final String TABLE = Tables.name(1);

    private final FaultyDisk disk = new FaultyDisk();
    private final Journal journal = new Journal();

    private StorageRig start(FaultyDisk on, StorageSettings settings) {
        return StorageRig.start(on, settings, journal);
    }

    /** Starts an engine with ten keys: k0 to k7 precede a snapshot, and k8 and k9 are in the log after it. */
    private StorageRig filled(StorageSettings settings) {
        StorageRig rig = start(disk, settings).opened();
        for (int i = 0; i < 10; i++) {
            assertSucceeded(rig.put("k" + i, "v" + i));
            if (i == 7) {
                rig.snapshot();
            }
        }
        return rig;
    }

    /** Matches the table row of the record k3, which the corruption tests damage. */
    private static boolean isRowOfK3(byte[] row) {
        return Arrays.equals(row, new byte[] {'r', 'k', '3'});
    }

    private static void assertFailedWith(Future<Void> write, FailureCode code) {
        assertThat(assertFailed(write)).isInstanceOfSatisfying(KvorumException.class, known -> assertThat(known.code())
                .isEqualTo(code));
    }

    @Test
    void the_table_shows_a_write_only_when_the_log_has_it() {
        StorageRig rig = filled(ON_DISK);

        rig.append("new", "v");
        assertThat(rig.value("new")).isNull();

        rig.settle();
        assertThat(rig.value("new")).isEqualTo("v");
    }

    @Test
    void power_may_go_at_any_operation_of_a_first_start_of_writes_and_of_checkpoints() {
        Random random = new Random(1);
        boolean crashed = true;
        for (int operation = 0; crashed; operation++) {
            FaultyDisk failing = new FaultyDisk();
            Journal promises = new Journal();
            failing.losePowerAt(operation);
            StorageRig rig = StorageRig.start(failing, ON_DISK, promises);
            for (int i = 0; i < 9 && !failing.isOff(); i++) {
                if (i % 4 == 3) {
                    rig.engine.snapshots().take(done -> {}, failure -> {});
                }
                rig.put("k" + i % 5, i == 6 ? null : "v" + i);
            }
            crashed = failing.isOff();
            for (int draw = 0; draw < 3; draw++) {
                promises.checkAgainst(
                        rig.restart(failing.afterPowerLoss(random)).opened().engine);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void power_may_go_at_any_operation_of_a_conversion_and_either_engine_starts_afterwards(EngineType from) {
        EngineType to = from == EngineType.DISK ? EngineType.MEMORY : EngineType.DISK;
        Map<String, Record> held = Journal.held(filled(ON_DISK.with(from)).engine);
        Random random = new Random(1);
        boolean crashed = true;
        for (int operation = 0; crashed; operation++) {
            FaultyDisk failing = FaultyDisk.holding(disk.files());
            failing.losePowerAt(operation);
            start(failing, ON_DISK.with(to));
            crashed = failing.isOff();
            for (EngineType next : List.of(from, to, from, to)) {
                StorageRig rig = start(failing.afterPowerLoss(random), ON_DISK.with(next))
                        .opened();
                assertThat(Journal.held(rig.engine)).isEqualTo(held);
                assertThat(Tables.numbers(rig.disk.list().stream())).hasSize(next == EngineType.DISK ? 1 : 0);
            }
        }
    }

    @Test
    void a_conversion_that_does_not_fit_is_refused_with_the_figures() {
        filled(StorageRig.settings());
        disk.limitTo(disk.used() + 100);
        assertThat(start(disk, ON_DISK).refused()).hasMessageContainingAll(", 100 available", "storage.engine=memory");

        disk.limitTo(Long.MAX_VALUE);
        start(disk, ON_DISK).opened();
        assertThat(start(disk, StorageRig.small(50, 0)).refused())
                .hasMessageContainingAll("50 bytes", "storage.engine=disk");

        journal.checkAgainst(start(disk, ON_DISK).opened().engine);
    }

    @Test
    void a_table_that_is_ahead_of_an_unsynced_log_keeps_its_newer_records() throws IOException {
        StorageRig rig =
                filled(StorageRig.with(FsyncPolicy.NEVER, 1 << 20, 0, false).with(EngineType.DISK));
        Map<String, byte[]> older = disk.files();
        rig.put("k9", "newer");
        rig.tables.latest().flush();

        StorageRig again =
                rig.restartWith(older, TABLE, disk.files().get(TABLE)).opened();
        again.put("k0", "under the same commit number");

        assertThat(again.value("k9")).isEqualTo("newer");
        journal.checkAgainst(again.restart(again.disk).opened().engine);
    }

    @Test
    void checkpoints_keep_the_log_short_unasked_and_a_clean_start_reads_no_record() {
        StorageRig rig =
                start(disk, StorageRig.with(FsyncPolicy.ALWAYS, 1_000, 0, false).with(EngineType.DISK));
        for (int i = 0; i < 50; i++) {
            rig.put("k" + i, "v");
        }
        assertThat(disk.list()).filteredOn(name -> name.startsWith("wal-")).hasSizeLessThan(3);
        assertSucceeded(rig.close());

        StorageRig again = rig.restart(disk).opened();

        assertThat(again.tables.latest().rowsRead()).isEqualTo(4);
        assertThat(again.engine.store().liveKeys()).isEqualTo(50);
        assertThat(again.engine.actor()).isEqualTo(rig.engine.actor());
        assertThat(disk.files().get(SnapshotWriter.FILE))
                .asString(StandardCharsets.UTF_8)
                .startsWith("{\"snapshot\":1001,");
    }

    @Test
    void a_full_table_shows_what_was_acknowledged_refuses_more_and_recovers_by_itself() {
        StorageRig rig = filled(ON_DISK);
        disk.limitTo(disk.used() + 1_500);
        assertFailed(rig.snapshot());

        assertSucceeded(rig.put("last", "in the log only"));
        assertFailedWith(rig.put("refused", "v"), FailureCode.DISK_FULL);
        assertFailed(rig.snapshot());
        journal.checkShown(rig.engine);
        journal.checkAgainst(rig.restart(disk.afterPowerLoss(() -> false)).opened().engine);

        disk.limitTo(Long.MAX_VALUE);
        rig.clock.advanceMillis(TableGuard.RETRY_MILLIS);
        rig.settle();
        assertSucceeded(rig.put("later", "v"));
        assertSucceeded(rig.snapshot());
        journal.checkAgainst(rig.restart(disk).opened().engine);
    }

    @Test
    void a_table_that_is_behind_refuses_a_write_before_the_log_has_it() {
        StorageRig rig = filled(ON_DISK);
        assertThat(rig.engine.capacity().isLagging()).isFalse();
        rig.tables.latest().setBehind(true);

        assertThat(rig.engine.capacity().isLagging()).isTrue();
        assertFailedWith(rig.put("refused", "v"), FailureCode.OVERLOADED);

        assertThat(rig.restart(disk).opened().held("refused")).isNull();
    }

    private static void passSeconds(StorageRig rig, int seconds) {
        for (int i = 0; i < seconds * 20; i++) {
            rig.clock.advanceMillis(50);
            rig.settle();
        }
    }

    @Test
    void the_table_is_compacted_once_for_deletes_that_add_up_over_restarts() {
        StorageRig rig = start(disk, ON_DISK);
        for (String key : List.of("a", "b")) {
            rig.put(key, "v".repeat(TableGuard.MIN_FREED_BYTES * 2 / 3));
        }
        List<Integer> compactions = new ArrayList<>();
        for (String key : List.of("a", "b", "c")) {
            assertSucceeded(rig.put(key, null));
            passSeconds(rig, 5);
            compactions.add(rig.tables.latest().compactions());
            rig = rig.restart(disk).opened();
        }

        assertThat(compactions).containsExactly(0, 1, 0);
    }

    @Test
    void the_table_expects_a_compaction_from_the_deletes_until_its_end() {
        StorageRig rig = start(disk, ON_DISK);
        rig.put("a", "v".repeat(2 * TableGuard.MIN_FREED_BYTES));
        rig.put("a", null);

        passSeconds(rig, 1);
        assertThat(rig.tables.latest().expectsCompaction()).isTrue();

        passSeconds(rig, 3);
        assertThat(rig.tables.latest().compactions()).isEqualTo(1);
        assertThat(rig.tables.latest().expectsCompaction()).isFalse();
    }

    @Test
    void room_that_a_compaction_is_using_is_not_demanded_again() {
        StorageRig rig = filled(ON_DISK);
        disk.limitTo(disk.used() + 50_000);

        rig.tables.setUsage(new TableUsage(0, 80_000, 0, 0, 0));
        passSeconds(rig, 1);
        rig.put("k0", null);
        assertFailedWith(rig.put("k", "v"), FailureCode.DISK_FULL);

        rig.tables.setUsage(new TableUsage(0, 80_000, 60_000, 0, 0));
        passSeconds(rig, 1);
        assertSucceeded(rig.put("k", "v"));
    }

    @Test
    void the_ballast_makes_room_for_deletes_alone_on_a_disk_that_others_have_filled() {
        StorageRig rig = filled(
                StorageRig.with(FsyncPolicy.ALWAYS, 1 << 20, 100_000, false).with(EngineType.DISK));
        Ballast.start(rig.ports, rig.settings, rig::notice);
        passSeconds(rig, 2);

        for (int left = 70_000; left >= 0; left -= 10_000) {
            disk.limitTo(disk.used() + left);
            passSeconds(rig, 1);
        }
        assertThat(disk.list()).as("while the other program writes").contains(Ballast.FILE);
        passSeconds(rig, Ballast.CHECKS_BEFORE_RELEASE);

        assertSucceeded(rig.put("k1", null));
        assertFailedWith(rig.put("k", "v"), FailureCode.DISK_FULL);
        assertSucceeded(rig.snapshot());

        disk.limitTo(Long.MAX_VALUE);
        passSeconds(rig, 2);
        assertThat(disk.list()).contains(Ballast.FILE);
        start(disk, StorageRig.settings()).opened();
        assertThat(disk.list()).doesNotContain(Ballast.FILE);
    }

    @Test
    void a_killed_node_starts_on_a_disk_without_a_free_byte_and_takes_a_new_actor() {
        StorageRig rig = filled(ON_DISK);
        disk.limitTo(0);

        StorageRig again = rig.restart(disk).opened();

        journal.checkAgainst(again.engine);
        assertThat(again.engine.actor()).isNotEqualTo(rig.engine.actor());
        assertFailedWith(again.put("k", "v"), FailureCode.DISK_FULL);
    }

    @Test
    void a_conversion_that_runs_out_of_room_takes_its_copy_back() {
        StorageRig rig = start(disk, StorageRig.settings());
        rig.put("only in the log", "v".repeat(5_000));
        disk.limitTo(disk.used() + 1_000);

        assertThat(start(disk, ON_DISK).refused()).hasMessageContainingAll("1000 bytes free", "1 records");
        assertThat(disk.list()).doesNotContain(TABLE);

        disk.limitTo(Long.MAX_VALUE);
        start(disk, ON_DISK).opened();
        disk.limitTo(disk.used() + 1_000);
        assertThat(rig.restart(disk).refused()).hasMessageContainingAll("1000 available", "storage.engine=disk");
        journal.checkAgainst(start(disk, ON_DISK).opened().engine);
    }

    @Test
    void a_snapshot_from_before_the_conversion_does_not_cost_the_table() {
        filled(StorageRig.settings());
        byte[] old = disk.files().get(SnapshotWriter.FILE);

        StorageRig mixedUp = start(disk, ON_DISK).restartWith(disk.files(), SnapshotWriter.FILE, old);

        assertThat(mixedUp.refused()).hasMessageContaining("missing");
        journal.checkAgainst(start(mixedUp.disk, SALVAGING).opened().engine);
    }

    @Test
    void damage_that_stopped_a_node_keeps_it_from_starting_until_the_table_proves_sound() {
        StorageRig rig = filled(ON_DISK);
        rig.tables.latest().damage(DiskEngineTest::isRowOfK3);
        assertThatThrownBy(() -> rig.held("k3")).isInstanceOf(KvorumException.class);
        rig.settle();

        assertThat(StorageRig.start(disk, ON_DISK, journal, DiskEngineTest::isRowOfK3)
                        .refused())
                .hasMessageContaining("--salvage");

        journal.checkAgainst(rig.restart(disk).opened().engine);
        assertThat(disk.list()).noneMatch(name -> name.contains("damaged"));
    }

    @Test
    @Tag("medium")
    void power_may_go_at_any_operation_of_a_salvage_and_the_damaged_table_is_kept() {
        filled(ON_DISK);
        byte[] damaged = disk.files().get(TABLE);
        Random random = new Random(1);
        boolean crashed = true;
        for (int operation = 0; crashed; operation++) {
            FaultyDisk failing = FaultyDisk.holding(disk.files());
            failing.losePowerAt(operation);
            StorageRig.start(failing, SALVAGING, journal, DiskEngineTest::isRowOfK3);
            crashed = failing.isOff();

            StorageRig rig = start(failing.afterPowerLoss(random), ON_DISK).opened();

            assertThat(rig.engine.store().liveKeys()).isGreaterThanOrEqualTo(9);
            if (rig.held("k3") == null) {
                assertThat(rig.engine.metadata().lostRecords()).isTrue();
                assertThat(rig.disk.files().values()).contains(damaged);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(chars = {'m', 'h'})
    void a_salvage_reads_single_files_when_the_summary_or_the_hashes_are_damaged_too(char kind) {
        Map<String, Record> held = Journal.held(filled(ON_DISK).engine);
        held.remove("k3");

        StorageRig salvaged = StorageRig.start(disk, SALVAGING, journal, row -> row[0] == kind || isRowOfK3(row));

        assertThat(Journal.held(salvaged.opened().engine)).isEqualTo(held);
    }

    @Test
    void a_failed_flush_stops_the_node_and_keeps_the_log() {
        StorageRig rig = filled(ON_DISK);
        disk.failSyncsOf(name -> name.startsWith(TABLE));

        assertFailed(rig.snapshot());

        assertThat(rig.hasFatalError()).isTrue();
        journal.checkAgainst(rig.restart(disk.afterPowerLoss(() -> false)).opened().engine);
    }

    @Test
    void a_damaged_row_stops_the_node_when_it_is_read() {
        StorageRig rig = filled(ON_DISK);
        rig.tables.latest().damage(DiskEngineTest::isRowOfK3);

        assertThatThrownBy(() -> rig.held("k3")).isInstanceOf(KvorumException.class);

        assertThat(rig.fatal).hasMessageContainingAll(TABLE, "--salvage");
    }

    @Test
    void the_scrub_finds_a_damaged_row_that_nobody_reads() {
        StorageRig rig = filled(ON_DISK);
        rig.clock.advanceMillis(TableGuard.LONGEST_SCRUB_PAUSE_MILLIS);
        rig.settle();
        rig.assertNoFatalError();

        rig.tables.latest().damage(DiskEngineTest::isRowOfK3);
        rig.clock.advanceMillis(TableGuard.LONGEST_SCRUB_PAUSE_MILLIS);
        rig.settle();

        assertThat(rig.fatal).hasMessageContaining("--salvage");
    }

    @Test
    void a_table_that_is_old_or_missing_is_refused() throws IOException {
        StorageRig rig = filled(ON_DISK);
        byte[] old = disk.files().get(TABLE);
        rig.snapshot();

        assertThat(rig.restartWith(disk.files(), TABLE, old).refused()).hasMessageContaining("older");
        disk.delete(TABLE);
        assertThat(rig.restart(disk).refused()).hasMessageContainingAll("missing", "--salvage");
        assertThat(start(disk, SALVAGING).opened().engine.metadata().lostRecords())
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void a_table_without_the_other_files_is_refused_and_can_be_salvaged(EngineType engine) {
        filled(ON_DISK).close();
        FaultyDisk left = FaultyDisk.holding(Map.of(TABLE, disk.files().get(TABLE)));

        assertThat(start(left, ON_DISK.with(engine)).refused().kind()).isEqualTo(StorageException.Kind.CORRUPT);

        journal.checkAgainst(start(left, SALVAGING.with(engine)).opened().engine);
    }

    @ParameterizedTest
    @EnumSource
    void a_salvage_keeps_the_records_on_both_sides_of_the_damage(EngineType engine) {
        Map<String, Record> held = Journal.held(filled(ON_DISK).engine);
        held.remove("k3");

        StorageRig salvaged = StorageRig.start(disk, SALVAGING.with(engine), journal, DiskEngineTest::isRowOfK3)
                .opened();

        assertThat(String.join(" ", salvaged.notices)).contains("key \"k3\"", TABLE + ".damaged-");
        StorageRig again =
                start(disk.afterPowerLoss(() -> false), ON_DISK.with(engine)).opened();
        assertThat(Journal.held(again.engine)).isEqualTo(held);
        assertThat(again.engine.metadata().lostRecords()).isTrue();
    }

    @Test
    void a_salvage_leaves_a_sound_table_where_it_is() {
        filled(ON_DISK);

        StorageRig rig = start(disk, SALVAGING).opened();

        journal.checkAgainst(rig.engine);
        assertThat(rig.engine.metadata().lostRecords()).isFalse();
        assertThat(disk.list()).contains(TABLE);
    }
}
