package io.kvorum.sim.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SimLoopTest {
    @Test
    void timer_that_fell_due_during_a_pause_can_still_be_cancelled() {
        SimTime time = new SimTime();
        List<Object> happened = new ArrayList<>();
        SimLoop loop = new SimLoop(time, new Random(1), () -> 0, happened::add);
        Scheduler.Cancellable cancelled = loop.after(1, () -> happened.add("cancelled"));
        loop.after(1, () -> happened.add("kept"));
        loop.pause();
        time.run(10_000_000);

        cancelled.cancel();
        loop.resume();
        time.run(10_000_000);

        assertThat(happened).containsExactly("kept");
    }
}
