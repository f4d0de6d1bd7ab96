package io.kvorum.node.meters;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoopDelayTest {
    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private long cpuNanos;
    private final LoopDelay delay = new LoopDelay(registry, "home", scheduler, clock, () -> cpuNanos);

    private Timer delays() {
        return registry.get("kvorum.loop.delay").timer();
    }

    @Test
    void a_loop_that_comes_in_time_is_not_late() {
        delay.start();
        for (int i = 0; i < 3; i++) {
            clock.advanceMillis(500);
            assertThat(scheduler.runOne()).isTrue();
        }
        assertThat(delays().count()).isEqualTo(3);
        assertThat(delays().max(TimeUnit.MILLISECONDS)).isZero();
    }

    @Test
    void a_loop_that_was_blocked_is_as_late_as_it_came_and_not_late_afterwards() {
        delay.start();
        clock.advanceMillis(500 + 35);
        scheduler.runOne();
        clock.advanceMillis(500);
        scheduler.runOne();
        assertThat(delays().count()).isEqualTo(2);
        assertThat(delays().totalTime(TimeUnit.MILLISECONDS)).isEqualTo(35);
    }

    @Test
    void only_the_time_in_which_a_loop_lags_by_over_10_ms_counts_as_overloaded() {
        delay.start();
        for (int lateMillis : new int[] {10, 40, 2}) {
            clock.advanceMillis(500 + lateMillis);
            scheduler.runOne();
        }

        assertThat(registry.get("kvorum.loop.overloaded").counter().count()).isEqualTo(0.05);
    }

    @Test
    void nothing_is_left_to_run_after_a_stop() {
        delay.start();
        delay.stop();
        assertThat(scheduler.pendingTasks()).isZero();
    }

    @Test
    void a_loop_is_sampled_closely_only_while_it_has_requests_or_other_work() {
        delay.start();
        assertThat(samplesInASecondOf(delay::noteRequest)).isEqualTo(100);
        assertThat(samplesInASecondOf(() -> cpuNanos += 100_000)).isEqualTo(2);
        assertThat(samplesInASecondOf(() -> cpuNanos += 1_000_000)).isEqualTo(100);
    }

    /** After a second in which the period adapts. */
    private long samplesInASecondOf(Runnable every10Millis) {
        passSecond(every10Millis);
        long before = delays().count();
        passSecond(every10Millis);
        return delays().count() - before;
    }

    private void passSecond(Runnable every10Millis) {
        for (int i = 0; i < 100; i++) {
            every10Millis.run();
            clock.advanceMillis(10);
            scheduler.runOne();
        }
    }
}
