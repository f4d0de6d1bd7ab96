package io.kvorum.storage.wal;

import static io.kvorum.testing.Futures.assertFailed;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Background;
import io.kvorum.storage.FsyncFailedException;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.engine.Appended;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualBackground;
import io.kvorum.version.Value;
import io.vertx.core.AsyncResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The loop writes batches over the log's space, without the background, where the disk can do that. */
class OverwriteTest {
    private static final String LOG = "wal-1.ndjson";

    private final FaultyDisk disk = FaultyDisk.overwritable();
    private final ManualBackground kernel = new ManualBackground();
    private final List<AsyncResult<Void>> outcomes = new ArrayList<>();
    private StorageRig rig;

    @BeforeEach
    void start() {
        rig = StorageRig.start(disk, StorageRig.withLargePreallocation(), new Journal())
                .assertOpened();
        disk.enableOverwrites(kernel);
        // The first makes space, and the file is ready after it.
        rig.put("first", "1");
    }

    private void begin(String key, String value) {
        Appended appended = rig.append(key, value);
        StorageRig.whenDurable(rig.engine, appended.sequence()).onComplete(outcome -> outcomes.add(outcome));
        rig.runUntilIdle();
    }

    /** After it the background is asked for more while the next batch is written. */
    private void useHalfOfTheSpace() {
        begin("half", "x".repeat(650));
        kernel.runOne();
    }

    private void write(String key, String value) {
        begin(key, value);
        kernel.runOne();
        rig.runUntilIdle();
    }

    private void stopDuringAnOverwrite() {
        begin("k", "1");
        disk.failSyncsOf("members.json.tmp"::equals);
        rig.engine
                .metadata()
                .replaceFile(
                        "members.json", new byte[] {'{', '}'}, failure -> outcomes.add(StorageRig.outcomeOf(failure)));
        rig.runUntilIdle();
        assertThat(rig.hasFatalError()).isTrue();
    }

    private static FailureCode code(Throwable failure) {
        return ((KvorumException) failure).code();
    }

    @Test
    void a_batch_that_fits_in_the_space_is_acknowledged_when_the_kernel_has_it_on_disk() {
        long length = disk.usedBytes();
        begin("k", "over");
        assertThat(outcomes).as("before the kernel has it on disk").isEmpty();
        assertThat(rig.value("k")).isNull();
        assertThat(kernel.runOne()).isTrue();
        assertThat(outcomes).hasSize(1).allMatch(AsyncResult::succeeded);
        assertThat(rig.value("k")).isEqualTo("over");
        assertThat(disk.usedBytes()).as("it took no room").isEqualTo(length);
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        assertThat(next.value("k")).isEqualTo("over");
    }

    @Test
    void a_batch_that_does_not_fit_is_written_by_the_background_and_makes_space_for_others() {
        begin("k", "x".repeat(1_350));
        assertThat(kernel.pendingTasks()).isZero();
        assertThat(outcomes).hasSize(1).allMatch(AsyncResult::succeeded);
        begin("k", "y");
        assertThat(kernel.pendingTasks()).isEqualTo(1);
    }

    @Test
    void space_for_later_batches_is_made_before_one_finds_too_little() {
        useHalfOfTheSpace();
        long length = disk.usedBytes();
        begin("k", "while the background is asked for more");
        assertThat(disk.usedBytes()).as("the length of the log").isGreaterThan(length);
        kernel.runOne();
        for (int i = 0; i < 2; i++) {
            begin("k", "x".repeat(100));
            assertThat(kernel.runOne()).as("whether batch " + i + " fitted in").isTrue();
            rig.runUntilIdle();
        }
        assertThat(outcomes).hasSize(4).allMatch(AsyncResult::succeeded);
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        assertThat(next.value("k")).hasSize(100);
        assertThat(next.notices).isEmpty();
    }

    @Test
    void a_batch_that_cannot_be_handed_over_for_want_of_memory_ends_the_store() {
        OutOfMemoryError cause = new OutOfMemoryError("Java heap space");
        disk.enableOverwrites(new Background() {
            @Override
            public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
                throw cause;
            }
        });
        begin("k", "1");
        assertThat(outcomes).singleElement().satisfies(outcome -> assertThat(code(outcome.cause()))
                .isEqualTo(FailureCode.OUTCOME_UNKNOWN));
        assertThat(rig.fatal).isSameAs(cause);
        assertThat(assertFailed(rig.close())).isSameAs(cause);
    }

    @Test
    void a_disk_without_room_for_more_space_keeps_nothing_of_it() {
        disk.setCapacity(disk.usedBytes() + 100);
        long length = disk.usedBytes();
        useHalfOfTheSpace();
        begin("k", "while the background tries in vain");
        assertThat(disk.usedBytes()).isEqualTo(length);
        for (int seed = 0; seed < 20; seed++) {
            assertThat(disk.afterPowerLoss(new Random(seed)).usedBytes())
                    .as("after a loss of power")
                    .isEqualTo(length);
        }
        kernel.runOne();
        write("k", "fits");
        assertThat(outcomes).hasSize(3).allMatch(AsyncResult::succeeded);
    }

    @Test
    void a_disk_without_room_for_more_space_is_asked_again_after_a_second() {
        disk.setCapacity(disk.usedBytes() + 100);
        useHalfOfTheSpace();
        write("k", "while the background tries in vain");
        int operations = disk.operations();
        write("k", "soon after");
        assertThat(disk.operations() - operations).as("a write and a sync").isEqualTo(2);
        disk.setCapacity(Long.MAX_VALUE);
        long length = disk.usedBytes();
        rig.clock.advanceMillis(1_000);
        write("k", "later");
        assertThat(disk.usedBytes()).isGreaterThan(length);
    }

    @Test
    void a_disk_that_new_space_leaves_too_little_room_on_takes_no_more_writes() {
        useHalfOfTheSpace();
        disk.setCapacity(disk.usedBytes() - disk.files().get(LOG).length + rig.settings.segmentBytes());
        write("k", "while space is made up to the end of the segment");
        assertThat(outcomes).hasSize(2).allMatch(AsyncResult::succeeded);
        assertThat(code(assertFailed(rig.put("k", "2")))).isEqualTo(FailureCode.DISK_FULL);
    }

    /** What was seen while the disk was full says nothing about the room that it has when the next batch lands. */
    @Test
    void a_disk_that_has_room_again_takes_one_write_after_the_other() {
        useHalfOfTheSpace();
        disk.setCapacity(disk.usedBytes());
        Appended appended = rig.append("k", "lands before the background finds the disk full");
        StorageRig.whenDurable(rig.engine, appended.sequence()).onComplete(outcome -> outcomes.add(outcome));
        rig.scheduler.runOne();
        kernel.runOne();
        rig.runUntilIdle();
        disk.setCapacity(Long.MAX_VALUE);
        rig.clock.advanceMillis(2_000);
        rig.runUntilIdle();

        write("k", "first");
        write("k", "second");
        write("k", "third");

        assertThat(outcomes).hasSize(5).allMatch(AsyncResult::succeeded);
    }

    @Test
    void a_batch_too_long_to_be_written_over_space_has_none_made() {
        FaultyDisk longSegments = FaultyDisk.overwritable();
        StorageRig other = StorageRig.start(longSegments);
        for (int i = 0; i < 3; i++) {
            other.put("large", "x".repeat(70_000));
        }
        assertThat(new String(longSegments.files().get(LOG), US_ASCII)).doesNotContain("\n\n");
    }

    @Test
    void a_store_stops_when_nobody_knows_whether_the_space_is_on_disk() {
        useHalfOfTheSpace();
        disk.failSyncsOf(LOG::equals);
        begin("k", "while the background makes more");
        assertThat(rig.fatal).isInstanceOf(FsyncFailedException.class).hasMessageContaining(LOG);
    }

    @Test
    void one_batch_is_under_way_at_a_time_whoever_writes_it() {
        begin("a", "1");
        begin("b", "x".repeat(2_000));
        assertThat(rig.batches).as("of the first write alone").hasSize(1);
        kernel.runOne();
        rig.runUntilIdle();
        assertThat(outcomes).hasSize(2).allMatch(AsyncResult::succeeded);
    }

    @Test
    void a_refused_overwrite_is_written_by_the_background() {
        disk.refuseOverwrites(() -> true);
        begin("k", "z".repeat(300));
        kernel.runOne();
        assertThat(outcomes).as("a part of it is in the file").isEmpty();
        rig.runUntilIdle();
        assertThat(outcomes).hasSize(1).allMatch(AsyncResult::succeeded);
        StorageRig next = rig.restart(disk.afterPowerLoss(() -> false)).assertOpened();
        assertThat(next.value("k")).hasSize(300);
    }

    @Test
    void an_overwrite_that_failed_stops_the_store_and_nobody_knows_what_became_of_it() {
        begin("k", "1");
        begin("after", "2");
        disk.failSyncsOf(LOG::equals);
        kernel.runOne();
        rig.runUntilIdle();
        assertThat(rig.fatal).isInstanceOf(FsyncFailedException.class).hasMessageContaining(LOG);
        assertThat(outcomes).hasSize(2).allMatch(outcome -> code(outcome.cause()) == FailureCode.OUTCOME_UNKNOWN);
        assertThat(rig.value("k")).isNull();
        disk.failSyncsOf(name -> false);
        assertThat(assertFailed(rig.close()))
                .as("a shutdown that was not clean")
                .isInstanceOf(FsyncFailedException.class);
    }

    @Test
    void a_store_that_stopped_meanwhile_writes_nothing_when_its_overwrite_is_refused() {
        stopDuringAnOverwrite();
        disk.refuseOverwrites(() -> true);
        kernel.runOne();
        int operations = disk.operations();
        rig.runUntilIdle();
        assertThat(disk.operations()).isEqualTo(operations);
    }

    @Test
    void a_store_that_stopped_meanwhile_is_not_closed_before_the_kernel_is_done_with_its_files() {
        stopDuringAnOverwrite();
        List<Throwable> closed = new ArrayList<>();
        rig.engine.close(closed::add);
        rig.runUntilIdle();
        assertThat(closed).as("while the kernel writes").isEmpty();
        kernel.runOne();
        rig.runUntilIdle();
        assertThat(closed).singleElement().isEqualTo(rig.fatal);
        assertThat(disk.openFiles()).isZero();
    }

    @Test
    void a_snapshot_and_a_shutdown_wait_for_the_overwrite_under_way() {
        begin("k", "1");
        List<Throwable> closed = new ArrayList<>();
        rig.engine.close(closed::add);
        rig.runUntilIdle();
        assertThat(closed).isEmpty();
        kernel.runOne();
        rig.runUntilIdle();
        assertThat(closed).hasSize(1).containsOnlyNulls();
        assertThat(disk.files()).containsKeys("clean.json", "snapshot.json");
        assertThat(rig.restart(disk).assertOpened().value("k")).isEqualTo("1");
    }

    @Test
    void a_log_that_is_synced_loosely_is_never_overwritten() {
        FaultyDisk loose = FaultyDisk.overwritable();
        StorageRig other = StorageRig.start(
                        loose, StorageRig.with(FsyncPolicy.NEVER, 1 << 20, 0, false), new Journal(FsyncPolicy.NEVER))
                .assertOpened();
        loose.enableOverwrites(kernel);
        for (int i = 0; i < 3; i++) {
            other.write("k", Value.text("v" + i), null);
            other.runUntilIdle();
        }
        assertThat(kernel.pendingTasks()).isZero();
        assertThat(other.value("k")).isEqualTo("v2");
    }

    @Test
    void room_is_looked_at_a_second_after_a_batch_that_took_none() {
        disk.setCapacity(disk.usedBytes() + 10_000);
        begin("k", "1");
        kernel.runOne();
        disk.setCapacity(disk.usedBytes());
        rig.clock.advanceMillis(1_000);
        rig.runUntilIdle();
        assertThat(code(assertFailed(rig.put("k", "2")))).isEqualTo(FailureCode.DISK_FULL);
    }
}
