package io.kvorum.storage.engine;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.FsyncFailedException;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.CleanMarker;
import io.kvorum.storage.snapshot.SnapshotWriter;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A full disk passes; an fsync that failed does not. */
class DiskTroubleTest {
    private static final long LONGEST_PAUSE_MILLIS = 300_000;

    private final FaultyDisk disk = new FaultyDisk();

    private static FailureCode code(Throwable failure) {
        assertThat(failure).isInstanceOf(KvorumException.class);
        return ((KvorumException) failure).code();
    }

    @Test
    void a_write_below_the_reserve_is_refused_before_it_is_appended_and_reads_go_on() {
        disk.setCapacity(10_000);
        StorageRig rig = StorageRig.start(
                        disk, StorageRig.with(FsyncPolicy.ALWAYS, 1 << 20, 8_000, false), new Journal())
                .assertOpened();
        assertSucceeded(rig.put("a", "x".repeat(2_000)));
        assertThat(code(assertFailed(rig.put("b", "1")))).isEqualTo(FailureCode.DISK_FULL);
        assertThat(rig.value("a")).hasSize(2_000);
        assertThat(rig.engine.appender().merge(rig.storedRecord("a")).sequence())
                .as("a merge that changes nothing")
                .isZero();
    }

    /** Its free room is below the reserve of 8,000 bytes and above half of it. */
    private StorageRig startWithinReserve(ConflictPolicy policy) {
        StorageRig rig = StorageRig.start(
                        disk, StorageRig.with(policy, FsyncPolicy.ALWAYS, 1 << 20, 8_000, false), new Journal())
                .assertOpened();
        assertSucceeded(rig.put("large", "x".repeat(3_000)));
        disk.setCapacity(disk.usedBytes() + 6_000);
        assertSucceeded(rig.put("small", "notices that there is less room"));
        return rig;
    }

    @Test
    void deletes_may_use_half_of_the_reserve_and_lead_to_room_for_writes() {
        StorageRig rig = startWithinReserve(ConflictPolicy.LWW);
        assertThat(code(assertFailed(rig.put("b", "1")))).isEqualTo(FailureCode.DISK_FULL);

        assertSucceeded(rig.put("large", null));
        assertSucceeded(rig.put("never held", null));
        assertThat(code(assertFailed(rig.put("b", "1"))))
                .as("only a snapshot makes the log shorter")
                .isEqualTo(FailureCode.DISK_FULL);
        assertSucceeded(rig.snapshot());
        rig.clock.advanceMillis(1_000);
        rig.runUntilIdle();

        assertSucceeded(rig.put("b", "1"));
    }

    @Test
    void deletes_leave_the_other_half_of_the_reserve_to_the_snapshot() {
        StorageRig rig = startWithinReserve(ConflictPolicy.LWW);
        Future<Void> delete = Future.succeededFuture();
        for (int i = 0; i < 100 && delete.succeeded(); i++) {
            delete = rig.put("key" + i, null);
        }

        Throwable refusal = assertFailed(delete);
        assertThat(code(refusal)).isEqualTo(FailureCode.DISK_FULL);
        assertThat(refusal).hasMessageContaining("deletes must leave at least 4000 bytes free.");
        assertThat(disk.usableBytes()).isBetween(3_000L, 4_000L);
    }

    @Test
    void copies_of_deletes_are_taken_within_the_reserve_and_copies_of_values_are_not() {
        StorageRig rig = startWithinReserve(ConflictPolicy.SIBLINGS);
        Record value = Versions.after(rig.storedRecord("small"), "node2@b", 2_000, "2");
        Record tombstone = Versions.after(rig.storedRecord("small"), "node2@b", 2_000, null);

        assertThatThrownBy(() -> rig.merge(value))
                .satisfies(refusal -> assertThat(code(refusal)).isEqualTo(FailureCode.DISK_FULL));
        rig.merge(tombstone);
        rig.runUntilIdle();

        assertThat(rig.value("small")).isNull();
    }

    @Test
    void writes_are_taken_again_by_themselves_when_there_is_room() {
        disk.setCapacity(10_000);
        StorageRig rig = StorageRig.start(
                        disk, StorageRig.with(FsyncPolicy.ALWAYS, 1 << 20, 8_000, false), new Journal())
                .assertOpened();
        rig.put("a", "x".repeat(2_000));
        assertThat(code(assertFailed(rig.put("b", "1")))).isEqualTo(FailureCode.DISK_FULL);
        disk.setCapacity(100_000);
        rig.put("b", "2");
        assertThat(code(assertFailed(rig.put("b", "2"))))
                .as("it looks at the disk no more than once a second")
                .isEqualTo(FailureCode.DISK_FULL);
        rig.clock.advanceMillis(1_000);
        rig.put("b", "3");
        assertSucceeded(rig.put("b", "4"));
        assertThat(rig.value("b")).isEqualTo("4");
    }

    @Test
    void a_batch_that_fills_the_disk_is_taken_back_with_all_that_was_built_on_it() {
        StorageRig rig = StorageRig.start(disk);
        rig.put("a", "before");
        String actor = rig.engine.actor();
        Random random = new Random(Seeds.seed());
        for (long room = 0; room < 700; room += 13) {
            disk.setCapacity(disk.usedBytes() + room);
            List<Appended> appended = new ArrayList<>();
            List<Throwable> outcomes = new ArrayList<>();
            appended.add(rig.append("a", "does not fit".repeat(100)));
            appended.add(rig.append("a", "on top of it"));
            appended.add(rig.append("b", "beside it"));
            appended.forEach(one -> rig.engine
                    .appender()
                    .whenDurable(one.sequence(), () -> fail("The write was acknowledged"), outcomes::add));
            rig.runUntilIdle();
            assertThat(outcomes).hasSize(3).allMatch(outcome -> code(outcome) == FailureCode.DISK_FULL);
            List<Throwable> late = new ArrayList<>();
            appended.forEach(one -> rig.engine
                    .appender()
                    .whenDurable(one.sequence(), () -> fail("The write was acknowledged"), late::add));
            assertThat(late).isEqualTo(outcomes);
            assertThat(rig.value("a")).isEqualTo("before");
            assertThat(rig.engine.appender().isPending("a")).isFalse();
            assertThat(rig.engine.appender().isPending("b")).isFalse();
            assertThat(rig.engine.actor()).isNotEqualTo(actor);
            actor = rig.engine.actor();

            for (int loss = 0; loss < 8; loss++) {
                FaultyDisk left = disk.afterPowerLoss(random);
                left.setCapacity(Long.MAX_VALUE);
                StorageRig crashed = rig.restart(left).assertOpened();
                assertThat(crashed.notices)
                        .as("taken back means gone from the disk")
                        .isEmpty();
                crashed.journal.checkAgainst(crashed.engine);
            }

            disk.setCapacity(Long.MAX_VALUE);
            rig.clock.advanceMillis(1_000);
            rig.put("a", "refused, but looks again");
            assertSucceeded(rig.put("a", "before"));
        }
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        next.journal.checkAgainst(next.engine);
    }

    @Test
    void a_batch_that_fits_stays_although_the_space_behind_it_does_not_fit() {
        StorageRig rig = StorageRig.start(disk);
        rig.put("a", "1");
        String actor = rig.engine.actor();
        disk.setCapacity(disk.usedBytes() + 1_000);
        assertSucceeded(rig.put("b", "x".repeat(1_000)));
        assertThat(disk.usableBytes()).as("room that the space did not take").isPositive();
        assertThat(rig.engine.actor()).isEqualTo(actor);
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        assertThat(next.notices).isEmpty();
        next.journal.checkAgainst(next.engine);
    }

    /** Each try costs the node its actor, and the contexts of all keys that are written grow by it. */
    @Test
    void a_disk_that_is_full_and_does_not_say_so_is_tried_less_and_less_often() {
        StorageRig rig = StorageRig.start(disk);
        rig.put("a", "1");
        disk.setCapacity(disk.usedBytes());
        disk.hideCapacity();
        String large = "x".repeat(1_000);
        Set<String> actors = new HashSet<>();
        for (int second = 0; second < 3_600; second++) {
            assertThat(code(assertFailed(rig.put("a", large)))).isEqualTo(FailureCode.DISK_FULL);
            actors.add(rig.engine.actor());
            rig.clock.advanceMillis(1_000);
            rig.runUntilIdle();
        }
        assertThat(actors).hasSizeBetween(10, 25);

        disk.setCapacity(Long.MAX_VALUE);
        rig.clock.advanceMillis(LONGEST_PAUSE_MILLIS);
        rig.runUntilIdle();
        assertSucceeded(rig.put("a", large));
        disk.setCapacity(disk.usedBytes());
        assertThat(code(assertFailed(rig.put("a", large)))).isEqualTo(FailureCode.DISK_FULL);
        disk.setCapacity(Long.MAX_VALUE);
        rig.clock.advanceMillis(1_000);
        rig.runUntilIdle();
        assertSucceeded(rig.put("a", large), "a second after a batch had landed");
    }

    @Test
    void a_disk_too_full_for_the_next_segment_only_refuses() {
        StorageRig rig = StorageRig.start(disk, StorageRig.with(FsyncPolicy.ALWAYS, 300, 0, false), new Journal())
                .assertOpened();
        rig.put("a", "x".repeat(300));
        for (int room = 0; room < 100; room += 10) {
            disk.setCapacity(disk.usedBytes() + room);
            rig.clock.advanceMillis(LONGEST_PAUSE_MILLIS);
            rig.put("a", "refused, but looks again");
            assertThat(code(assertFailed(rig.put("a", "y".repeat(300))))).isEqualTo(FailureCode.DISK_FULL);
            assertThat(disk.files()).doesNotContainKey("wal-2.ndjson");
        }
        disk.setCapacity(Long.MAX_VALUE);
        rig.clock.advanceMillis(LONGEST_PAUSE_MILLIS);
        rig.put("a", "refused, but looks again");
        assertSucceeded(rig.put("a", "z"));
        assertThat(disk.files()).containsKey("wal-2.ndjson");
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        next.journal.checkAgainst(next.engine);
    }

    @Test
    void a_log_that_can_open_no_next_segment_goes_on_in_the_last_and_tries_again_later() {
        StorageRig rig = StorageRig.start(disk, StorageRig.with(FsyncPolicy.ALWAYS, 300, 0, false), new Journal())
                .assertOpened();
        disk.failOpensOf("wal-2.ndjson"::equals);
        for (int i = 0; i < 10; i++) {
            assertSucceeded(rig.put("key" + i, "x".repeat(100)));
        }
        rig.assertNoFatalError();
        assertThat(disk.files()).doesNotContainKey("wal-2.ndjson");
        StorageRig crashed = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        assertThat(crashed.notices).isEmpty();
        crashed.journal.checkAgainst(crashed.engine);

        disk.failOpensOf(name -> false);
        for (int i = 0; i < 3; i++) {
            assertSucceeded(rig.put("later" + i, "x".repeat(300)));
        }
        assertThat(disk.files()).containsKey("wal-2.ndjson");
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        next.journal.checkAgainst(next.engine);
    }

    @Test
    void a_snapshot_that_can_open_no_next_segment_fails_and_the_store_goes_on() {
        StorageRig rig = StorageRig.start(disk);
        rig.put("a", "1");
        disk.failOpensOf("wal-2.ndjson"::equals);
        assertFailed(rig.snapshot());
        rig.assertNoFatalError();
        assertSucceeded(rig.put("a", "2"));
        disk.failOpensOf(name -> false);
        assertThat(assertSucceeded(rig.snapshot()).records()).isEqualTo(1);
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        next.journal.checkAgainst(next.engine);
    }

    @Test
    void a_file_that_cannot_be_read_is_named_with_the_ways_out_also_by_salvage() {
        StorageRig rig = StorageRig.start(disk);
        rig.put("a", "1");
        rig.snapshot();
        rig.put("a", "2");
        rig.close();
        for (String file : new String[] {SnapshotWriter.FILE, "wal-3.ndjson"}) {
            assertThat(disk.files()).containsKey(file);
            disk.failReadsOf(file::equals);
            for (boolean salvage : new boolean[] {false, true}) {
                StorageSettings settings = StorageRig.with(FsyncPolicy.ALWAYS, 1 << 20, 0, salvage);
                StorageException refusal =
                        StorageRig.start(disk, settings, rig.journal).assertOpenRefused();
                assertThat(refusal.kind()).isEqualTo(StorageException.Kind.IO);
                assertThat(refusal)
                        .hasMessageContaining("while reading " + file + " (Input/output error)")
                        .hasMessageContaining("move the data directory aside")
                        .hasMessageContaining("ddrescue")
                        .hasMessageContaining("--salvage");
            }
        }
    }

    @Test
    void an_fsync_that_fails_ends_the_store_and_nobody_is_told_durable() {
        StorageRig rig = StorageRig.start(disk);
        rig.put("a", "1");
        disk.failSyncsOf("wal-1.ndjson"::equals);
        List<Throwable> outcomes = new ArrayList<>();
        Appended flying = rig.append("a", "2");
        Appended queued = rig.append("b", "3");
        rig.engine.appender().whenDurable(flying.sequence(), () -> fail("The write was acknowledged"), outcomes::add);
        rig.engine.appender().whenDurable(queued.sequence(), () -> fail("The write was acknowledged"), outcomes::add);
        rig.runUntilIdle();
        assertThat(outcomes).hasSize(2).allMatch(outcome -> code(outcome) == FailureCode.OUTCOME_UNKNOWN);
        assertThat(rig.fatal).hasMessageContaining("wal-1.ndjson");
        assertThat(rig.value("a")).isEqualTo("1");
        // Also when the disk claims to work again: that fsync would lie.
        disk.failSyncsOf(name -> false);
        assertThatThrownBy(() -> rig.write("c", Value.text("4"), null))
                .isInstanceOfSatisfying(
                        KvorumException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.NOT_READY));
        assertThat(assertFailed(rig.close())).isSameAs(rig.fatal);
        assertThat(disk.files()).doesNotContainKey(CleanMarker.FILE);
    }

    /** Volumes over a network may take what they have no room for. */
    @Test
    void a_disk_that_is_found_full_by_an_fsync_ends_the_store_and_is_named() {
        StorageRig rig = StorageRig.start(disk);
        rig.put("a", "1");
        disk.failSyncsOf(name -> {
            disk.setCapacity(0);
            return true;
        });

        assertThat(code(assertFailed(rig.put("a", "2")))).isEqualTo(FailureCode.OUTCOME_UNKNOWN);

        assertThat(rig.fatal)
                .isInstanceOfSatisfying(FsyncFailedException.class, failed -> assertThat(failed.isForWantOfRoom())
                        .isTrue())
                .hasMessage("The fsync of wal-1.ndjson failed: The disk that holds /test is full");
        disk.setCapacity(Long.MAX_VALUE);
        assertThat(code(assertFailed(rig.put("a", "3"))))
                .as("never tried again")
                .isEqualTo(FailureCode.NOT_READY);
    }

    @Test
    void after_a_failed_fsync_recovery_writes_the_tail_again_before_it_trusts_it() {
        StorageRig rig = StorageRig.start(disk);
        rig.put("a", "1");
        disk.failSyncsOf("wal-1.ndjson"::equals);
        rig.append("a", "2");
        rig.runUntilIdle();
        // The cache shows the batch, the disk never got it, and the kernel holds its pages for written.
        disk.failSyncsOf(name -> false);
        StorageRig next = rig.restart(disk.afterKill()).assertOpened();
        assertThat(next.value("a")).isEqualTo("2");
        StorageRig afterPowerLoss =
                next.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        assertThat(afterPowerLoss.value("a")).isEqualTo("2");
        assertThat(afterPowerLoss.notices).isEmpty();
    }

    @Test
    void the_first_batch_of_a_log_is_written_again_with_its_header() {
        disk.failSyncsOf("wal-1.ndjson"::equals);
        StorageRig broken = StorageRig.start(disk, StorageRig.settings(), new Journal());
        assertThat(broken.assertOpenRefused().kind()).isEqualTo(StorageException.Kind.IO);
        disk.failSyncsOf(name -> false);
        StorageRig rig = broken.restart(disk.afterKill()).assertOpened();
        rig.put("a", "1");
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        assertThat(next.value("a")).isEqualTo("1");
    }

    @Test
    void a_timed_fsync_that_fails_ends_the_store() {
        StorageRig rig = StorageRig.start(disk, StorageRig.with(FsyncPolicy.INTERVAL, 1 << 20, 0, false), new Journal())
                .assertOpened();
        rig.put("a", "1");
        disk.failSyncsOf("wal-1.ndjson"::equals);
        rig.clock.advanceMillis(100);
        rig.runUntilIdle();
        assertThat(rig.hasFatalError()).isTrue();
    }

    @Test
    void an_fsync_of_the_directory_that_fails_ends_the_store() {
        StorageRig rig = StorageRig.start(disk, StorageRig.with(FsyncPolicy.ALWAYS, 300, 0, false), new Journal())
                .assertOpened();
        rig.put("a", "x".repeat(300));
        disk.failSyncsOf("."::equals);
        assertThat(code(assertFailed(rig.put("a", "2")))).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
        assertThat(rig.fatal).hasMessageContaining("directory");
    }

    @Test
    void an_fsync_that_failed_is_not_tried_again_by_what_was_already_waiting_for_the_disk() {
        StorageRig rig = StorageRig.start(disk, StorageRig.with(FsyncPolicy.INTERVAL, 1 << 20, 0, false), new Journal())
                .assertOpened();
        rig.put("a", "1");
        rig.clock.advanceMillis(100);
        rig.scheduler.runOne();
        List<Throwable> closed = new ArrayList<>();
        // The timed fsync waits for the disk, and behind it the snapshot of the shutdown, which fsyncs the log too.
        rig.engine.close(closed::add);
        int[] syncs = new int[1];
        disk.failSyncsOf(name -> syncs[0]++ == 0);
        rig.runUntilIdle();
        assertThat(rig.fatal).hasMessageContaining("wal-1.ndjson");
        assertThat(closed).containsExactly(rig.fatal);
        assertThat(syncs[0]).as("fsyncs after the one that failed").isEqualTo(1);
        assertThat(disk.files()).doesNotContainKeys("wal-2.ndjson", CleanMarker.FILE);
    }

    @Test
    void an_fsync_of_a_file_beside_the_log_that_fails_ends_the_store_too() {
        for (String failing : new String[] {"cluster.json.tmp", "."}) {
            FaultyDisk fresh = new FaultyDisk();
            StorageRig rig = StorageRig.start(fresh);
            rig.put("a", "1");
            List<Throwable> outcomes = new ArrayList<>();
            rig.engine.metadata().replaceFile("cluster.json", new byte[] {1}, outcomes::add);
            rig.runUntilIdle();
            assertThat(outcomes).containsOnlyNulls();
            fresh.failSyncsOf(failing::equals);
            rig.engine.metadata().replaceFile("cluster.json", new byte[] {2}, outcomes::add);
            rig.runUntilIdle();
            assertThat(code(outcomes.get(1))).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
            assertThat(rig.hasFatalError()).isTrue();
            rig.engine.metadata().replaceFile("cluster.json", new byte[] {3}, outcomes::add);
            assertThat(code(outcomes.get(2))).isEqualTo(FailureCode.NOT_READY);
            assertThat(fresh.files().get("cluster.json")).isNotEqualTo(new byte[] {3});
        }
    }

    @Test
    void a_file_beside_the_log_that_finds_the_disk_full_leaves_the_old_one_and_the_store_goes_on() {
        StorageRig rig = StorageRig.start(disk);
        List<Throwable> outcomes = new ArrayList<>();
        rig.engine.metadata().replaceFile("cluster.json", new byte[] {1}, outcomes::add);
        rig.runUntilIdle();
        disk.setCapacity(disk.usedBytes() + 50);
        rig.engine.metadata().replaceFile("cluster.json", new byte[60], outcomes::add);
        rig.runUntilIdle();
        assertThat(code(outcomes.get(1))).isEqualTo(FailureCode.DISK_FULL);
        assertThat(disk.files().get("cluster.json")).isEqualTo(new byte[] {1});
        disk.setCapacity(Long.MAX_VALUE);
        assertSucceeded(rig.put("a", "1"));
    }

    @Test
    void a_snapshot_that_waits_behind_an_fsync_that_fails_fails_once() {
        StorageRig rig = StorageRig.start(disk);
        rig.put("a", "1");
        disk.failSyncsOf("cluster.json.tmp"::equals);
        List<String> events = new ArrayList<>();
        rig.engine.metadata().replaceFile("cluster.json", new byte[] {1}, outcome -> events.add("list"));
        rig.engine.snapshots().take(done -> events.add("snapshot"), failure -> events.add("no snapshot"));
        rig.runUntilIdle();
        assertThat(events).containsExactly("no snapshot", "list");
        assertThat(disk.files()).doesNotContainKey(SnapshotWriter.FILE);
    }
}
