package io.kvorum.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import org.junit.jupiter.api.Test;

class UploadTimeoutTest {
    private static final long IDLE = 60_000;
    private static final int PATIENCE_SECONDS = 20;

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private boolean stopping;
    private final UploadTimeout watch = new UploadTimeout(IDLE, scheduler, () -> stopping);

    private static final class Body implements UploadTimeout.Upload {
        private int length;
        private FailureCode failure;
        private boolean takesLong;

        @Override
        public void releaseUnusedMemory() {
            takesLong = true;
        }

        @Override
        public int length() {
            return length;
        }

        @Override
        public void abort(FailureCode code, String why) {
            failure = code;
        }
    }

    private Body begun() {
        Body body = new Body();
        watch.add(body);
        return body;
    }

    private void pass(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            clock.advanceMillis(100);
            while (scheduler.runOne()) {}
        }
    }

    @Test
    void a_body_that_does_not_come_is_given_up_after_twenty_seconds() {
        Body silent = begun();
        pass(PATIENCE_SECONDS);
        assertThat(silent.failure).isNull();
        pass(2);
        assertThat(silent.failure).isEqualTo(FailureCode.REQUEST_TIMEOUT);
    }

    @Test
    void a_body_that_comes_a_few_bytes_at_a_time_is_given_up_though_it_is_never_silent() {
        Body drop = begun();
        for (int second = 0; second < PATIENCE_SECONDS + 2; second++) {
            drop.length += 900;
            pass(1);
        }
        assertThat(drop.failure).isEqualTo(FailureCode.REQUEST_TIMEOUT);
    }

    @Test
    void a_slow_and_steady_body_may_take_as_long_as_it_needs() {
        Body steady = begun();
        for (int second = 0; second < 1_000; second++) {
            steady.length += 1_100;
            pass(1);
        }
        assertThat(steady.failure).isNull();
    }

    @Test
    void a_body_that_takes_long_is_told_so_however_steadily_it_comes() {
        Body steady = begun();
        for (int second = 0; second < PATIENCE_SECONDS / 2 - 1; second++) {
            steady.length += 30_000;
            pass(1);
        }
        assertThat(steady.takesLong).isFalse();
        pass(2);
        assertThat(steady.takesLong).isTrue();
    }

    @Test
    void a_body_on_a_bad_line_may_pause_again_and_again() {
        Body phone = begun();
        for (int cell = 0; cell < 20; cell++) {
            phone.length += 30_000;
            pass(PATIENCE_SECONDS - 2);
        }
        assertThat(phone.failure).isNull();
        pass(PATIENCE_SECONDS);
        assertThat(phone.failure).isEqualTo(FailureCode.REQUEST_TIMEOUT);
    }

    @Test
    void a_node_that_stops_gives_up_what_does_not_come_at_once() {
        Body slow = begun();
        pass(2);
        assertThat(slow.failure).isNull();
        stopping = true;
        pass(1);
        assertThat(slow.failure).isEqualTo(FailureCode.NOT_READY);
    }

    @Test
    void nothing_is_looked_at_when_no_body_is_under_way() {
        Scheduler.Cancellable first = watch.add(new Body());
        first.cancel();
        pass(2);
        assertThat(scheduler.pendingTasks()).isZero();
        Body next = begun();
        pass(PATIENCE_SECONDS + 2);
        assertThat(next.failure).isEqualTo(FailureCode.REQUEST_TIMEOUT);
    }
}
