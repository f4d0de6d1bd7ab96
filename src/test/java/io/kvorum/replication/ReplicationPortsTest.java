package io.kvorum.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** The timeout combinator, {@link ReplicationPorts#withDeadline}. */
class ReplicationPortsTest {
    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final ReplicationPorts ports = new ReplicationPorts(null, clock, scheduler, null);
    private final Promise<String> work = Promise.promise();
    private int timeoutsBuilt;

    private Future<String> withDeadlineIn(long millis) {
        return ports.withDeadline(work.future(), ports.nanosIn(millis), () -> {
            timeoutsBuilt++;
            return new TimeoutException();
        });
    }

    private void advance(long millis) {
        clock.advanceMillis(millis);
        scheduler.runOne();
    }

    @Test
    void result_in_time_is_passed_on_and_leaves_no_timer() {
        Future<String> bounded = withDeadlineIn(100);

        work.complete("stored");

        assertThat(bounded.result()).isEqualTo("stored");
        assertThat(scheduler.scheduledCount()).isOne();
        assertThat(scheduler.pendingTasks()).isZero();
        assertThat(timeoutsBuilt).isZero();
    }

    @Test
    void failure_in_time_is_passed_on_and_leaves_no_timer() {
        Future<String> bounded = withDeadlineIn(100);

        work.fail("refused");

        assertThat(bounded.cause()).isSameAs(work.future().cause());
        assertThat(scheduler.pendingTasks()).isZero();
        assertThat(timeoutsBuilt).isZero();
    }

    @Test
    void wait_fails_at_its_deadline_and_ignores_a_later_result() {
        Future<String> bounded = withDeadlineIn(100);
        advance(99);
        assertThat(bounded.isComplete()).isFalse();

        advance(1);
        work.complete("late");

        assertThat(bounded.cause()).isInstanceOf(TimeoutException.class);
        assertThat(timeoutsBuilt).isOne();
    }

    @Test
    void deadline_in_the_past_fails_the_wait_only_after_the_current_task() {
        Future<String> bounded = withDeadlineIn(-5);
        assertThat(bounded.isComplete()).isFalse();

        advance(0);
        work.fail("late");

        assertThat(bounded.cause()).isInstanceOf(TimeoutException.class);
    }

    @Test
    void result_that_is_already_there_wins_over_a_deadline_in_the_past() {
        work.complete("stored");

        assertThat(withDeadlineIn(-5).result()).isEqualTo("stored");
        assertThat(scheduler.pendingTasks()).isZero();
    }
}
