package io.kvorum.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.server.PauseDetector;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

class ReadinessWaitTest {
    private static final long TIMEOUT = 2_000;
    private static final long LIMIT = 10_000;

    private boolean isMeetingPeers;
    private final ManualClock clock = new ManualClock();
    private final ManualScheduler loop = new ManualScheduler(clock);
    private final PauseDetector pauses = new PauseDetector(clock, loop, TIMEOUT);
    private final ReadinessWait wait =
            new ReadinessWait(loop, clock, LIMIT, () -> isMeetingPeers, pauses::isCatchingUp);

    private long millisUntil(Future<Void> ready, long turnMillis) {
        long millis = 0;
        while (!ready.succeeded() && millis < 10 * LIMIT) {
            if (!loop.runOne()) {
                clock.advanceMillis(turnMillis);
                millis += turnMillis;
            }
        }
        return millis;
    }

    @Test
    void a_node_with_nothing_left_to_do_is_ready_at_once() {
        assertThat(wait.run().succeeded()).isTrue();
    }

    @Test
    void after_a_stalled_start_the_first_write_is_taken_and_one_from_the_stall_is_still_refused() {
        clock.advanceMillis(TIMEOUT);
        long fromStall = clock.nanoTime();

        assertThat(millisUntil(wait.run(), 1)).isLessThan(200);

        assertThat(pauses.hasDelayed(clock.nanoTime(), TIMEOUT)).isFalse();
        assertThat(pauses.hasDelayed(fromStall, TIMEOUT)).isTrue();
    }

    @Test
    void a_node_is_ready_as_soon_as_it_has_met_its_peers() {
        isMeetingPeers = true;
        loop.after(295, () -> isMeetingPeers = false);

        assertThat(millisUntil(wait.run(), 1)).isEqualTo(300);
    }

    @Test
    void a_silent_peer_delays_an_idle_node_only_up_to_the_limit() {
        isMeetingPeers = true;

        assertThat(millisUntil(wait.run(), 10)).isEqualTo(LIMIT);
    }

    @Test
    void a_node_that_keeps_stalling_waits_three_times_the_limit() {
        clock.advanceMillis(3_000);

        assertThat(millisUntil(wait.run(), 3_000)).isEqualTo(3 * LIMIT);
    }

    @Test
    void a_stop_ends_the_wait() {
        isMeetingPeers = true;
        Future<Void> ready = wait.run();

        wait.stop();

        assertThat(ready.succeeded()).isTrue();
    }
}
