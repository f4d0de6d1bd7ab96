package io.kvorum.storage.engine;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageRig;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import org.junit.jupiter.api.Test;

/** A store that has as many records as its memory takes refuses more, and one that ran out of memory stops. */
class MemoryTroubleTest {
    private static final long LIMIT = 100_000;
    private static final String VALUE = "x".repeat(1_000);

    private final FaultyDisk disk = new FaultyDisk();

    private static FailureCode code(Throwable failure) {
        return ((KvorumException) failure).code();
    }

    /** Returns how many keys fitted in. */
    private static int fill(StorageRig rig) {
        int keys = 0;
        while (rig.put("k" + keys, VALUE).succeeded()) {
            keys++;
            assertThat(keys).isLessThan(1_000);
        }
        return keys;
    }

    @Test
    void a_full_store_refuses_what_takes_more_room_and_nothing_else() {
        StorageRig rig = StorageRig.start(disk, StorageRig.withMemoryLimits(LIMIT, 0), new Journal())
                .assertOpened();
        int keys = fill(rig);
        assertThat(keys).isGreaterThan(10);

        assertThat(code(assertFailed(rig.put("one more", "v")))).isEqualTo(FailureCode.MEMORY_FULL);
        assertThat(code(assertFailed(rig.put("k0", VALUE + VALUE)))).isEqualTo(FailureCode.MEMORY_FULL);
        try {
            rig.engine.appender().merge(Versions.first("from elsewhere", "node2@1", 1, VALUE));
            assertThat(false).as("a record from elsewhere is refused").isTrue();
        } catch (KvorumException refused) {
            assertThat(refused.code()).isEqualTo(FailureCode.MEMORY_FULL);
        }
        assertSucceeded(rig.put("k0", VALUE.replace('x', 'y')), "of the same size");
        assertThat(rig.value("k" + (keys - 1))).isEqualTo(VALUE);
        for (int i = 0; i < keys; i++) {
            assertSucceeded(rig.put("k" + i, null));
        }
        assertSucceeded(rig.put("one more", "v"), "after deletes");
    }

    /** Else a clean-up of ids that do not exist fills the memory with their tombstones. */
    @Test
    void a_full_store_refuses_to_delete_what_it_never_heard_of() {
        StorageRig rig = StorageRig.start(disk, StorageRig.withMemoryLimits(LIMIT, 0), new Journal())
                .assertOpened();
        fill(rig);
        int held = rig.engine.store().size();
        assertThat(code(assertFailed(rig.put("unknown", null)))).isEqualTo(FailureCode.MEMORY_FULL);
        assertThat(rig.engine.store().size()).isEqualTo(held);
        assertSucceeded(rig.put("k0", null), "a key that it holds");
        assertSucceeded(rig.put("k0", null), "and once more");
    }

    @Test
    void what_a_full_store_holds_it_holds_after_a_start() {
        StorageRig rig = StorageRig.start(disk, StorageRig.withMemoryLimits(LIMIT, 0), new Journal())
                .assertOpened();
        int keys = fill(rig);
        StorageRig restarted = rig.restart(disk.afterKill()).assertOpened();
        assertThat(restarted.engine.store().liveKeys()).isEqualTo(keys);
        assertThat(code(assertFailed(restarted.put("one more", "v")))).isEqualTo(FailureCode.MEMORY_FULL);
    }

    /** Writes until one is refused while the disk does nothing; returns how many were taken. */
    private static int fillQueue(StorageRig rig, String value) {
        for (int i = 0; i < 1_000; i++) {
            try {
                rig.append("k" + i, value);
            } catch (KvorumException refused) {
                assertThat(refused.code()).isEqualTo(FailureCode.OVERLOADED);
                return i;
            }
        }
        throw new AssertionError("all are taken");
    }

    /** Who wrote gives up at some time, but what was appended stays, and others write on. */
    @Test
    void what_waits_for_a_disk_that_hangs_takes_no_more_memory_than_records_leave() {
        StorageRig rig = StorageRig.start(disk, StorageRig.withMemoryLimits(LIMIT, 0), new Journal())
                .assertOpened();
        int taken = fillQueue(rig, VALUE);
        assertThat(taken).isBetween(10, 50);
        Record foreign = Versions.first("from elsewhere", "node2@1", 1, VALUE);
        assertThat(code(catchThrowable(() -> rig.engine.appender().merge(foreign))))
                .isEqualTo(FailureCode.OVERLOADED);
        assertThat(code(catchThrowable(() -> rig.engine.appender().receive(foreign))))
                .isEqualTo(FailureCode.OVERLOADED);

        rig.runUntilIdle();
        assertThat(rig.engine.store().liveKeys()).isEqualTo(taken);
        assertSucceeded(rig.put("k" + taken, VALUE), "when the disk goes on");
    }

    @Test
    void what_waits_has_memory_beside_records_that_fill_theirs() {
        StorageRig rig = StorageRig.start(disk, StorageRig.withMemoryLimits(LIMIT, LIMIT / 4), new Journal())
                .assertOpened();
        fill(rig);
        assertThat(fillQueue(rig, VALUE.replace('x', 'y'))).isBetween(2, 10);
    }

    /** A snapshot of a map that lacks records would have the log deleted that has them. */
    @Test
    void a_commit_that_ran_out_of_memory_ends_the_store_and_a_start_has_all_of_it() {
        StorageRig rig = StorageRig.start(disk);
        rig.put("before", "1");
        rig.injectedCommitError = new OutOfMemoryError("Java heap space");

        Throwable unknown = assertFailed(rig.put("k", "1"));
        assertThat(code(unknown)).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
        assertThat(unknown).hasMessageContaining("ran out of memory").hasMessageNotContaining("disk");
        assertThat(rig.fatal).isSameAs(rig.injectedCommitError);
        assertThat(code(assertFailed(rig.put("k", "2")))).isEqualTo(FailureCode.NOT_READY);
        assertThat(assertFailed(rig.put("k", "2"))).hasMessageContaining("ran out of memory (Java heap space)");
        assertThat(assertFailed(rig.close())).isSameAs(rig.fatal);

        StorageRig restarted = StorageRig.start(disk.afterKill());
        assertThat(restarted.value("before")).isEqualTo("1");
        assertThat(restarted.value("k")).isEqualTo("1");
    }
}
