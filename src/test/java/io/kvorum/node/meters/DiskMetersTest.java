package io.kvorum.node.meters;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Disk.DiskFile;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualBackground;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class DiskMetersTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final FaultyDisk disk = new FaultyDisk();
    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final ManualBackground background = new ManualBackground();

    private DiskMeters started(long reserveBytes) {
        DiskMeters meters = new DiskMeters(registry, disk, () -> 0, reserveBytes);
        meters.start(background, scheduler);
        return meters;
    }

    private void write(String name, int bytes) throws IOException {
        try (DiskFile file = disk.open(name)) {
            file.write(0, ByteBuffer.allocate(bytes));
        }
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advanceMillis(1_000);
            while (scheduler.runOne()) {}
        }
    }

    private double gauge(String name) {
        return registry.get(name).gauge().value();
    }

    @Test
    void a_disk_that_fills_up_is_seen_while_the_node_writes_nothing() throws IOException {
        disk.setCapacity(10_000);
        started(500);
        assertThat(gauge("kvorum.disk.free.bytes")).isEqualTo(10_000);

        write("of-somebody-else", 4_000);
        passSeconds(5);
        background.runOne();

        assertThat(gauge("kvorum.disk.free.bytes")).isEqualTo(6_000);
        assertThat(gauge("kvorum.disk.reserve.bytes")).isEqualTo(500);
    }

    @Test
    void all_segments_count_for_the_log_and_no_other_file() throws IOException {
        write("wal-1.ndjson", 100);
        write("wal-12.ndjson", 20);
        write("snapshot.json", 3_000);
        started(0);
        assertThat(gauge("kvorum.wal.bytes")).isEqualTo(120);
    }

    @Test
    void of_a_disk_that_never_answers_scrapes_get_what_it_last_said_and_it_is_asked_once() throws IOException {
        disk.setCapacity(10_000);
        write("wal-1.ndjson", 100);
        started(0);

        write("wal-2.ndjson", 100);
        passSeconds(60);

        assertThat(gauge("kvorum.disk.free.bytes")).isEqualTo(9_900);
        assertThat(gauge("kvorum.wal.bytes")).isEqualTo(100);
        assertThat(background.pendingTasks()).isEqualTo(1);
    }

    @Test
    void a_disk_that_answers_after_all_is_asked_again() throws IOException {
        started(0);
        passSeconds(60);
        background.runOne();
        write("wal-1.ndjson", 100);
        passSeconds(5);
        background.runOne();
        assertThat(gauge("kvorum.wal.bytes")).isEqualTo(100);
    }

    @Test
    void nothing_is_left_to_run_after_a_stop() {
        started(0).stop();
        assertThat(scheduler.pendingTasks()).isZero();
    }
}
