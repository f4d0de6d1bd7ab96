package io.kvorum.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.WatchEvent;
import io.kvorum.recipe.WatchedCluster.Program;
import io.kvorum.recipe.WatchedCluster.Watching;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Waiters in several programs, in virtual time. */
class WakeupsTest {
    private static final LockOptions PATIENT = LockOptions.DEFAULT.maxWait(Duration.ofDays(1));
    private static final long WOKEN_MILLIS = 20;
    private static final long POLLED_MILLIS = Loop.LONGEST_BACKOFF_MILLIS + WOKEN_MILLIS;

    private final WatchedCluster cluster = new WatchedCluster();
    private final VirtualTime time = cluster.time;

    private Future<Lease> take() {
        return cluster.program().queue("job").take(PATIENT);
    }

    private boolean passesWithin(long millis, Lease holder, Future<Lease> waiter) {
        assertThat(waiter.isComplete()).isFalse();
        holder.release();
        return time.runUntil(waiter::succeeded, millis);
    }

    @Test
    void a_waiter_hardly_asks_and_gets_the_lock_at_once_and_leaves_nothing_behind() {
        Lease holder = cluster.await(take());
        assertThat(cluster.streams).isEmpty();
        Future<Lease> waiter = take();
        time.advance(100);
        cluster.requests = 0;
        time.advance(6000);
        assertThat(cluster.requests).isBetween(1, 2);
        assertThat(passesWithin(WOKEN_MILLIS, holder, waiter)).isTrue();

        waiter.result().release();
        time.advance(LockWatch.LINGER_MILLIS);
        assertThat(cluster.streams).isEmpty();
        assertThat(time.pendingTimers()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"REFUSED", "SILENT"})
    void without_a_watch_a_waiter_polls(Watching trouble) {
        cluster.watching = trouble;
        Lease holder = cluster.await(take());
        Future<Lease> waiter = take();
        time.advance(3000);
        assertThat(passesWithin(POLLED_MILLIS, holder, waiter)).isTrue();
    }

    @Test
    void a_refused_watch_is_tried_again() {
        cluster.watching = Watching.REFUSED;
        Lease holder = cluster.await(take());
        Future<Lease> waiter = take();
        time.advance(100);
        cluster.watching = Watching.WORKS;
        time.advance(HeldKeys.REOPEN_MILLIS);
        assertThat(cluster.streams).hasSize(1);
        assertThat(passesWithin(WOKEN_MILLIS, holder, waiter)).isTrue();
    }

    @Test
    void a_waiter_polls_when_its_watch_falls_behind() {
        Lease holder = cluster.await(take());
        Future<Lease> waiter = take();
        time.advance(100);
        cluster.tellAll(WatchEvent.Type.STALE, null);
        cluster.watching = Watching.SILENT;
        assertThat(passesWithin(POLLED_MILLIS, holder, waiter)).isTrue();
    }

    @Test
    void a_lost_event_only_delays_a_waiter() {
        Lease holder = cluster.await(take());
        Future<Lease> waiter = take();
        time.advance(100);
        cluster.watching = Watching.SILENT;
        assertThat(passesWithin(LockWatch.LONGEST_TRUST_MILLIS, holder, waiter)).isTrue();
    }

    @Test
    void a_waiter_polls_for_a_holder_that_the_watch_has_skipped() {
        Lease holder = cluster.await(take());
        Future<Lease> waiter = take();
        time.advance(100);
        cluster.tellAll(WatchEvent.Type.DELETE, "lock:job");
        cluster.watching = Watching.SILENT;
        time.advance(100);
        assertThat(passesWithin(POLLED_MILLIS, holder, waiter)).isTrue();
    }

    @Test
    void a_thousand_locks_share_few_watches_and_all_their_waiters_are_woken() {
        Program holding = cluster.program();
        Program waiting = cluster.program();
        List<String> names = IntStream.range(0, 1000).mapToObj(i -> "job" + i).toList();
        List<Future<Lease>> holders =
                names.stream().map(name -> holding.queue(name).take(PATIENT)).toList();
        time.advance(100);
        List<Future<Lease>> waiters =
                names.stream().map(name -> waiting.queue(name).take(PATIENT)).toList();
        time.advance(1000);
        assertThat(cluster.streams).hasSize(LockWatches.MAX_OWN_WATCHES + 1);
        holders.forEach(holder -> holder.result().release());
        time.advance(WOKEN_MILLIS);
        assertThat(waiters).allMatch(Future::succeeded);
    }

    @Test
    void a_program_that_polls_many_locks_limits_its_requests() {
        cluster.watching = Watching.REFUSED;
        Program waiting = cluster.program();
        for (int i = 0; i < 1000; i++) {
            cluster.key("lock:job" + i).put("lock:job" + i, "of another");
            waiting.queue("job" + i).take(PATIENT);
        }
        time.advance(3000);
        cluster.requests = 0;
        time.advance(4000);
        assertThat(cluster.requests / 4).isBetween(400, 600);
    }

    @Test
    @Tag("long")
    void hundreds_of_programs_do_not_all_ask_at_each_release() {
        Lease holder = cluster.await(take());
        List<Lease> served = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            take().onSuccess(served::add).onSuccess(lease -> time.scheduler().after(10, lease::release));
        }
        time.advance(100);
        holder.release();
        time.runUntil(() -> served.size() == 30, 10_000);
        cluster.requests = 0;
        assertThat(time.runUntil(() -> served.size() == 80, 50 * (10 + WOKEN_MILLIS)))
                .isTrue();
        assertThat(cluster.requests / 50).isLessThan(100);
    }

    @Test
    void a_few_programs_that_want_the_lock_again_and_again_all_get_it_and_leave_it_free_only_briefly() {
        int[] turns = new int[8];
        IntStream.range(0, turns.length).forEach(number -> takeTurns(cluster.program(), () -> turns[number]++));
        time.advance(20_000);
        assertThat(IntStream.of(turns).sum()).isGreaterThan(20_000 / (20 + 25));
        assertThat(IntStream.of(turns)).allMatch(count -> count > 0);
    }

    private void takeTurns(Program program, Runnable count) {
        program.queue("job").take(PATIENT).onSuccess(lease -> {
            count.run();
            time.scheduler().after(20, () -> lease.release()
                    .onComplete(any -> time.scheduler().after(10, () -> takeTurns(program, count))));
        });
    }
}
