package io.kvorum.sim.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.Invariant;
import io.kvorum.port.Scheduler;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SimLoopTest {
    @Test
    void timer_that_fell_due_during_a_pause_can_still_be_cancelled() {
        SimTime time = new SimTime();
        List<Object> events = new ArrayList<>();
        SimLoop loop = new SimLoop(time, new Random(1), () -> 0, events::add);
        Scheduler.Cancellable cancelled = loop.after(1, () -> events.add("cancelled"));
        loop.after(1, () -> events.add("kept"));
        loop.pause();
        time.advance(10_000_000);

        cancelled.cancel();
        loop.resume();
        time.advance(10_000_000);

        assertThat(events).containsExactly("kept");
    }

    @Test
    void invariant_that_fails_in_the_listener_of_a_future_fails_the_run() {
        SimTime time = new SimTime();
        Promise<Void> step = Promise.promise();
        step.future().onSuccess(done -> Invariant.check(false, "a dot", 7));
        new SimLoop(time, new Random(1), () -> 0, thrown -> {}).after(1, step::complete);

        assertThatThrownBy(() -> time.advance(10_000_000)).hasMessageContaining("expected a dot");
    }
}
