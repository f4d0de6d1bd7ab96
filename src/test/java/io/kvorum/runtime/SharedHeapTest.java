package io.kvorum.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Heap.Pressure;
import io.kvorum.testing.ManualClock;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SharedHeapTest implements SharedHeap.Usage {
    private final ManualClock clock = new ManualClock();
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final SharedHeap heap = new SharedHeap(this, clock, background::add);
    private long afterCollection = 950;
    private long live = 900;
    private int collections;

    @Override
    public long capacity() {
        return 1_000;
    }

    @Override
    public long used() {
        return 990;
    }

    @Override
    public long usedAfterCollection() {
        return afterCollection;
    }

    @Override
    public long measureLive() {
        collections++;
        clock.advanceMillis(100);
        return live;
    }

    private Pressure after(long millis, long grownBytes) {
        clock.advanceMillis(millis);
        heap.pressure(grownBytes);
        while (!background.isEmpty()) {
            background.remove().run();
        }
        return heap.pressure(0);
    }

    @Test
    void no_collection_is_forced_while_ordinary_ones_find_room() {
        afterCollection = 800;

        assertThat(after(60_000, 100)).isEqualTo(Pressure.LOW);
        assertThat(collections).isZero();
    }

    @Test
    void garbage_is_no_pressure_and_is_collected_rarely() {
        live = 300;

        for (int second = 0; second < 10; second++) {
            assertThat(after(1_000, 1)).isEqualTo(Pressure.LOW);
        }
        assertThat(collections).isEqualTo(2);
    }

    @Test
    void a_spike_is_only_a_suspicion() {
        assertThat(after(0, 1)).isEqualTo(Pressure.SUSPECTED);
        live = 300;

        assertThat(after(5_000, 0)).isEqualTo(Pressure.LOW);
    }

    @Test
    void pressure_lasts_until_the_application_lets_go() {
        after(0, 1);
        assertThat(after(5_000, 0)).isEqualTo(Pressure.HIGH);
        assertThat(after(5_000, 0)).isEqualTo(Pressure.HIGH);
        live = 300;

        assertThat(after(5_000, 0)).isEqualTo(Pressure.LOW);
    }

    @Test
    void fast_growth_does_not_wait_for_the_interval() {
        after(0, 1);

        assertThat(after(0, 20)).isEqualTo(Pressure.HIGH);
    }
}
