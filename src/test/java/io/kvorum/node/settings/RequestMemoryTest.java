package io.kvorum.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages.Write;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.meters.StorageMeters;
import io.kvorum.node.storage.StorageService;
import io.kvorum.storage.StoragePorts;
import io.kvorum.testing.Configs;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualBackground;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.version.Value;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private final RequestMemory memory = new RequestMemory(1_200);

    @Test
    void requests_take_a_quarter_of_the_heap_at_most_while_little_else_is_there() {
        assertThat(memory.readBytes()).isEqualTo(300);
        assertThat(memory.bodyBytes()).isEqualTo(150);
        memory.watch(() -> 100);
        assertThat(memory.readBytes()).isEqualTo(300);
    }

    @Test
    void all_that_they_take_fits_beside_the_rest_with_room_for_the_collector() {
        memory.watch(() -> 840);
        assertThat(memory.readBytes()).isEqualTo(80);
        assertThat(memory.bodyBytes()).isEqualTo(40);
    }

    @Test
    void nothing_is_left_for_them_when_the_rest_has_it_all() {
        memory.watch(() -> 1_100);
        assertThat(memory.readBytes()).isZero();
        assertThat(memory.bodyBytes()).isZero();
    }

    @Test
    void writes_that_wait_for_a_disk_that_hangs_leave_them_less_until_it_goes_on() {
        KvorumConfig config = Configs.of("limits.diskReserveBytes=0");
        ManualBackground disk = new ManualBackground();
        ManualClock clock = new ManualClock();
        Future<StorageService> opened = StorageService.open(
                new StoragePorts(new FaultyDisk(), disk, clock, new ManualScheduler(clock), new SeededEntropy(1)),
                NodeOptions.storage(config, config::conflicts, false),
                NodeOptions.retention(config),
                new StorageMeters(new SimpleMeterRegistry(), clock, failure -> {}));
        while (disk.runOne()) {}
        StorageService storage = opened.result();
        RequestMemory beside = new RequestMemory(10_000_000);
        beside.watch(storage::takenMemory);
        String value = "x".repeat(1_000_000);

        storage.handle(new Write("k", Value.text(value), null));
        storage.handle(new Write("k", Value.text(value), null));
        assertThat(beside.readBytes()).isLessThan(1_000_000);

        while (disk.runOne()) {}
        assertThat(beside.readBytes()).isGreaterThan(2_000_000);
    }
}
