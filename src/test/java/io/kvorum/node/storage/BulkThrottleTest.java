package io.kvorum.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.bus.StorageMessages;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.Retention;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.StorageRig;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.SimTable;
import io.kvorum.testing.Versions;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BulkThrottleTest {
    private final StorageRig rig = StorageRig.start(new FaultyDisk());
    private StorageService service;
    private boolean isTableFull;

    @BeforeEach
    void open() {
        rig.close();
        rig.tables.withFaults(fault -> fault == SimTable.Fault.FULL && isTableFull);
        Future<StorageService> opened =
                StorageService.open(rig.ports, StorageRig.settings().with(EngineType.DISK), Retention.FOR_EVER, rig);
        rig.runUntilIdle();
        service = opened.result();
        rig.tables.latest().setLagging(true);
    }

    private Future<StorageMessages.MergeResults> receive(String key) {
        Future<StorageMessages.MergeResults> received =
                service.handle(new StorageMessages.Receive(List.of(Versions.first(key, "a", 1, "v"))));
        rig.runUntilIdle();
        return received;
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += BulkThrottle.PAUSE_MILLIS) {
            rig.clock.advanceMillis(BulkThrottle.PAUSE_MILLIS);
            rig.runUntilIdle();
        }
    }

    @Test
    void a_page_is_stored_at_once_and_answered_when_compaction_has_caught_up() {
        Future<?> page = receive("a");
        pass(1_000);
        assertThat(service.keyCount()).isEqualTo(1);
        assertThat(page.isComplete()).isFalse();

        rig.tables.latest().setLagging(false);
        pass(BulkThrottle.PAUSE_MILLIS);

        assertThat(page.succeeded()).isTrue();
    }

    @Test
    void a_long_lag_refuses_pages_but_not_the_writes_of_clients() {
        Future<?> page = receive("a");
        pass(BulkThrottle.MAX_DELAY_MILLIS);
        assertThat(page.succeeded()).isTrue();

        assertThatThrownBy(() -> receive("b"))
                .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(FailureCode.OVERLOADED));
        Future<?> write = service.handle(new StorageMessages.Merge(List.of(Versions.first("c", "a", 1, "v"))));
        rig.runUntilIdle();
        assertThat(write.succeeded()).isTrue();
        assertThat(service.keyCount()).isEqualTo(2);

        rig.tables.latest().setLagging(false);
        assertThat(receive("b").succeeded()).isTrue();
    }

    @Test
    void the_delay_includes_a_slow_step_and_late_timers() {
        Future<?> page = service.handle(new StorageMessages.Receive(List.of(Versions.first("a", "a", 1, "v"))));
        rig.clock.advanceMillis(BulkThrottle.MAX_DELAY_MILLIS / 2);
        rig.runUntilIdle();
        assertThat(page.isComplete()).isFalse();

        rig.clock.advanceMillis(BulkThrottle.MAX_DELAY_MILLIS / 2);
        rig.runUntilIdle();

        assertThat(page.succeeded()).isTrue();
    }

    private void assertPageFindsTheDiskFull() {
        assertThat(receive("b").result().failures())
                .extracting(failure -> failure.orElseThrow().code())
                .containsExactly(FailureCode.DISK_FULL);
    }

    @Test
    void a_disk_that_fills_up_during_a_long_lag_is_reported_although_nothing_is_written() {
        receive("a");
        pass(BulkThrottle.MAX_DELAY_MILLIS);

        rig.disk.setCapacity(0);
        pass(1_000);

        assertPageFindsTheDiskFull();
    }

    @Test
    void a_table_that_finds_no_room_during_a_long_lag_is_reported_although_the_disk_seems_to_have_some() {
        receive("a");
        pass(BulkThrottle.MAX_DELAY_MILLIS);

        isTableFull = true;
        service.handle(new StorageMessages.Merge(List.of(Versions.first("c", "a", 1, "v"))));
        rig.runUntilIdle();

        assertPageFindsTheDiskFull();
    }
}
