package io.kvorum.replication.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RunningTasksTest {
    private final VirtualTime time = new VirtualTime();
    private final RunningTasks tasks = new RunningTasks(time.clock(), time.scheduler());
    private final Task task = tasks.begin(TaskKind.REBUILD);

    /** Makes steps of one size as fast as it may, and counts the bytes of those that were let go. */
    private final class Worker {
        private final Task reportsTo;
        private final long stepBytes;
        private final long workMillis;
        long bytes;

        Worker(Task reportsTo, long stepBytes, long workMillis, int inFlight) {
            this.reportsTo = reportsTo;
            this.stepBytes = stepBytes;
            this.workMillis = workMillis;
            for (int i = 0; i < inFlight; i++) {
                step();
            }
        }

        private void step() {
            time.scheduler()
                    .after(workMillis, () -> reportsTo.advanced(0, stepBytes).onSuccess(allowed -> {
                        bytes += stepBytes;
                        step();
                    }));
        }
    }

    private TaskStatus status() {
        return tasks.statuses().get(0);
    }

    /** Reports one step a second. */
    private void work(int seconds, double fromShare, double sharePerSecond, long bytesPerSecond) {
        for (int second = 1; second <= seconds; second++) {
            time.advance(1_000);
            task.advanced(fromShare + second * sharePerSecond, bytesPerSecond);
        }
    }

    @Test
    void task_is_shown_from_its_begin_to_its_end_and_knows_nothing_at_first() {
        assertThat(tasks.statuses()).containsExactly(new TaskStatus("rebuild", null, 0, null, 0, false, null));
        work(1, 0, 0.25, 500);
        assertThat(status()).isEqualTo(new TaskStatus("rebuild", 0.25, 500, null, 0, false, null));

        task.end();
        task.end();
        assertThat(tasks.statuses()).isEmpty();
    }

    @Test
    void work_before_a_restart_does_not_count_as_speed() {
        work(10, 0.6, 0.001, 1_000);

        assertThat(status().secondsLeft()).isEqualTo(390);
    }

    @Test
    void rate_and_time_left_follow_a_change_of_speed_within_a_minute() {
        work(100, 0, 0.005, 5_000);
        work(61, 0.5, 0.001, 1_000);

        assertThat(status().bytesPerSecond()).isEqualTo(1_000);
        assertThat(status().secondsLeft()).isEqualTo(439);
    }

    @Test
    void share_that_grows_only_every_two_minutes_still_gives_a_time_left() {
        for (int tenths = 0; tenths <= 3; tenths++) {
            work(120, tenths / 10.0, 0, 1_000);
        }

        assertThat(status().secondsLeft()).isBetween(7 * 120L, 14 * 120L);
    }

    @Test
    void task_that_starts_over_is_estimated_anew() {
        work(10, 0.5, 0.01, 1_000);
        work(11, 0, 0.001, 1_000);

        assertThat(status().secondsLeft()).isEqualTo(989);
    }

    @Test
    void unknown_share_gives_a_rate_but_no_time_left() {
        work(10, Double.NaN, 0, 1_000);

        assertThat(status()).isEqualTo(new TaskStatus("rebuild", null, 1_000, null, 0, false, null));
    }

    @Test
    void task_without_steps_stalls_and_predicts_nothing_until_its_next_step() {
        work(10, 0, 0.01, 1_000);
        time.clock().advanceMillis(299_000);
        assertThat(status().isStalled()).isFalse();
        time.clock().advanceMillis(1_000);
        assertThat(status()).isEqualTo(new TaskStatus("rebuild", 0.1, 0, null, 300, false, null));
        assertThat(status().isStalled()).isTrue();

        task.advanced(0.1, 0);
        assertThat(status().idleSeconds()).isZero();
    }

    private void failAfter(int seconds, double share) {
        work(seconds, share, 0, 0);
        task.failed();
    }

    @Test
    void task_that_keeps_failing_midway_stalls_until_it_gets_further() {
        for (int attempt = 0; attempt < 6; attempt++) {
            failAfter(100, 0.5);
        }
        assertThat(status().isStalled()).isTrue();

        work(101, 0.5, 0, 0);

        assertThat(status().idleSeconds()).isZero();
    }

    @Test
    void steps_that_only_one_failed_attempt_has_made_count_as_progress() {
        failAfter(1_000, Double.NaN);
        for (int attempt = 0; attempt < 6; attempt++) {
            failAfter(1, Double.NaN);
        }

        work(500, Double.NaN, 0, 0);

        assertThat(status().idleSeconds()).isZero();
    }

    @Test
    void failures_are_forgiven_once_the_share_rises() {
        failAfter(1_000, 0);
        failAfter(1_000, 0);
        failAfter(1_000, 0.1);
        failAfter(1_000, 0.2);

        work(500, 0.2, 0, 0);

        assertThat(status().idleSeconds()).isZero();
    }

    @Test
    void without_a_limit_no_step_waits_and_no_timer_is_set() {
        assertThat(task.advanced(0.5, 1L << 40).succeeded()).isTrue();
        assertThat(time.scheduler().scheduledCount()).isZero();
    }

    @Test
    void limit_is_reached_although_steps_take_time() {
        tasks.limit(OptionalLong.of(100_000));
        Worker worker = new Worker(task, 10_000, 60, 1);
        time.advance(60_000);

        assertThat(worker.bytes).isBetween(5_990_000L, 6_000_000L);
        assertThat(status().bytesPerSecond()).isCloseTo(100_000, withinPercentage(1));
        assertThat(status().throttled()).isTrue();
    }

    @Test
    void tasks_share_the_limit_equally_whatever_the_size_and_number_of_their_steps() {
        tasks.limit(OptionalLong.of(300_000));
        Worker large = new Worker(task, 200_000, 0, 1);
        Worker small = new Worker(tasks.begin(TaskKind.CLEANUP), 5_000, 0, 1);
        Worker parallel = new Worker(tasks.begin(TaskKind.ANTI_ENTROPY), 20_000, 0, 8);
        time.advance(100_000);

        assertThat(large.bytes + small.bytes + parallel.bytes).isLessThanOrEqualTo(30_000_000);
        assertThat(List.of(large.bytes, small.bytes, parallel.bytes)).allMatch(bytes -> bytes > 9_500_000);
    }

    @Test
    void quiet_hour_saves_up_only_a_second_of_the_limit() {
        tasks.limit(OptionalLong.of(100_000));
        time.clock().advanceMillis(3_600_000);

        assertThat(task.advanced(0, 100_000).isComplete()).isTrue();
        assertThat(task.advanced(0, 100).isComplete()).isFalse();
    }

    @Test
    void raised_limit_shortens_a_wait_that_has_begun() {
        tasks.limit(OptionalLong.of(100_000));
        Future<Void> step = task.advanced(0, 10_000_000);
        time.advance(10_000);
        tasks.limit(OptionalLong.of(9_000_000));

        time.advance(999);
        assertThat(step.isComplete()).isFalse();
        time.advance(1);
        assertThat(step.succeeded()).isTrue();
    }

    @Test
    void lifted_limit_ends_all_waits_and_leaves_no_timer() {
        tasks.limit(OptionalLong.of(100_000));
        Future<?> steps = Future.all(task.advanced(0, 10_000_000), task.advanced(0, 10_000_000));
        tasks.limit(OptionalLong.empty());

        assertThat(steps.succeeded()).isTrue();
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void waiting_for_the_limit_is_no_stall() {
        tasks.limit(OptionalLong.of(100_000));
        Future<Void> step = task.advanced(0.5, 40_000_000);
        time.advance(399_000);
        assertThat(step.isComplete()).isFalse();
        assertThat(status().idleSeconds()).isZero();

        time.advance(21_000);
        assertThat(status().idleSeconds()).isEqualTo(20);
        assertThat(status().throttled()).isFalse();
    }
}
