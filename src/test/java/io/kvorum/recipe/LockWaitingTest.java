package io.kvorum.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.UnavailableException;
import io.kvorum.recipe.WatchedCluster.Program;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.HybridTimestamp;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Waiters in several programs, in virtual time. */
class LockWaitingTest {
    private static final LockOptions PATIENT = LockOptions.DEFAULT.maxWait(Duration.ofDays(1));
    private static final long WOKEN_MILLIS = 20;

    /** After this time a waiter no longer asks for the whole lease. */
    private static final long UNTIL_RESERVING_MILLIS = 1100;

    private final WatchedCluster cluster = new WatchedCluster();
    private final VirtualTime time = cluster.time;

    private Future<Lease> take() {
        return take(PATIENT);
    }

    private Future<Lease> take(LockOptions options) {
        return cluster.program().queue("job").take(options);
    }

    private static LockOptions waiting(long millis) {
        return PATIENT.maxWait(Duration.ofMillis(millis));
    }

    private boolean passesWithin(long millis, Lease holder, Future<Lease> waiter) {
        assertThat(waiter.isComplete()).isFalse();
        holder.release();
        return time.runUntil(waiter::succeeded, millis);
    }

    @ParameterizedTest
    @CsvSource({"true,6,20", "false,48,520"})
    void a_waiter_does_not_spin_and_gets_the_lock_soon_and_leaves_nothing_behind(
            boolean hasRoom, int requests, long millis) {
        cluster.hasRoom = hasRoom;
        Lease holder = cluster.await(take());
        Future<Lease> waiter = take();
        time.advance(100);
        cluster.requests = 0;
        time.advance(6000);
        assertThat(cluster.requests).isBetween(2, requests);
        assertThat(passesWithin(millis, holder, waiter)).isTrue();

        waiter.result().release();
        time.advance(2 * LockQueue.LINGER_MILLIS);
        assertThat(cluster.streams).isEmpty();
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void waiters_keep_their_order_through_many_requests_and_never_read() {
        Lease holder = cluster.await(take());
        List<Integer> served = new ArrayList<>();
        IntStream.range(0, 5).forEach(number -> {
            take().onSuccess(lease -> served.add(number)).onSuccess(Lease::release);
            time.advance(700);
        });
        time.advance(5000);
        holder.release();
        time.advance(100);
        assertThat(served).containsExactly(0, 1, 2, 3, 4);
        assertThat(cluster.reads).isZero();
    }

    /** The later waiter's request is then the older one in the queue. */
    @ParameterizedTest
    @ValueSource(longs = {300, 550, 800, 1050})
    void a_waiter_that_has_just_asked_again_keeps_its_place(long afterMillis) {
        Lease holder = cluster.await(take());
        Future<Lease> waiter = take();
        time.advance(125);
        take();
        time.advance(afterMillis - 125);
        assertThat(passesWithin(WOKEN_MILLIS, holder, waiter)).isTrue();
    }

    @Test
    void a_client_that_waits_in_short_steps_keeps_its_place() {
        Lease holder = cluster.await(take());
        Future<Lease> stepping = inSteps(cluster.program());
        time.advance(50);
        take();
        time.advance(1000);
        assertThat(passesWithin(WOKEN_MILLIS, holder, stepping)).isTrue();
    }

    private Future<Lease> inSteps(Program program) {
        return program.queue("job").take(waiting(300)).recover(held -> inSteps(program));
    }

    @Test
    void the_backlogs_of_two_clients_do_not_hold_up_a_third() {
        for (Program busy : List.of(cluster.program(), cluster.program())) {
            for (int i = 0; i < 100; i++) {
                busy.queue("job").take(PATIENT).onSuccess(lease -> time.scheduler()
                        .after(100, lease::release));
            }
        }
        time.advance(1000);
        assertThat(time.runUntil(take()::succeeded, 300)).isTrue();
    }

    static Stream<LockOptions> allKinds() {
        return Stream.of(
                PATIENT,
                waiting(900),
                PATIENT.readFirst(true),
                PATIENT.lease(Duration.ofHours(1)),
                PATIENT.renew(false),
                PATIENT.atLeast(Duration.ofHours(1)));
    }

    @ParameterizedTest
    @MethodSource("allKinds")
    void every_kind_of_waiter_gets_the_lock_before_a_later_one(LockOptions options) {
        Lease holder = cluster.await(take());
        Future<Lease> waiter = take(options);
        time.advance(50);
        take();
        time.advance(500);
        assertThat(passesWithin(WOKEN_MILLIS, holder, waiter)).isTrue();
    }

    @Test
    void a_client_that_does_not_retry_writes_queues_too() {
        cluster.retriesWrites = false;
        Lease holder = cluster.await(take());
        Future<Lease> waiter = take();
        time.advance(3000);
        assertThat(cluster.queued).hasSize(1);
        assertThat(passesWithin(WOKEN_MILLIS, holder, waiter)).isTrue();
    }

    /** Hands the lock to a waiter, whose answer is held back until the test delivers it. */
    private Future<Lease> reservedBy(LockOptions options, Future<Void> cancelled) {
        Lease holder = cluster.await(take());
        Future<Lease> waiter = cluster.program().queue("job").take(options, cancelled);
        time.advance(UNTIL_RESERVING_MILLIS);
        cluster.key("lock:job").plan(Fault.NONE, Fault.ANSWER_LATE);
        cluster.await(holder.release());
        assertThat(cluster.key("lock:job").value()).isNotNull();
        return waiter;
    }

    private Future<Lease> reservedBy(LockOptions options) {
        return reservedBy(options, Promise.<Void>promise().future());
    }

    @ParameterizedTest
    @MethodSource("patientKinds")
    void a_waiter_that_has_vanished_blocks_the_lock_for_three_seconds(LockOptions options) {
        reservedBy(options);
        time.advance(3000);
        assertThat(cluster.key("lock:job").value()).isNull();
    }

    static Stream<LockOptions> patientKinds() {
        return allKinds().filter(options -> options.maxWait().equals(PATIENT.maxWait()));
    }

    @Test
    void the_lease_the_minimum_hold_and_the_token_come_from_the_confirmation() {
        Future<Lease> waiter =
                reservedBy(PATIENT.renew(false).lease(Duration.ofSeconds(2)).atLeast(Duration.ofHours(1)));
        time.advance(1500);
        long beforeConfirmation =
                HybridTimestamp.ofMillis(time.clock().wallMillis()).packed();
        cluster.key("lock:job").deliver();
        Lease lease = cluster.await(waiter);

        assertThat(lease.token()).isGreaterThanOrEqualTo(beforeConfirmation);
        time.advance(1900);
        assertThat(lease.isHeld()).isTrue();
        time.advance(100);
        assertThat(lease.isHeld()).isFalse();
        time.advance(Duration.ofHours(1).toMillis() - 2500);
        assertThat(cluster.key("lock:job").value()).isNotNull();
    }

    @Test
    void a_waiter_whose_reservation_has_expired_waits_for_the_next_holder() {
        Future<Lease> slow = reservedBy(PATIENT);
        time.advance(3000);
        Lease next = cluster.await(take());
        cluster.key("lock:job").deliver();
        time.advance(1000);
        assertThat(passesWithin(WOKEN_MILLIS, next, slow)).isTrue();
        assertThat(slow.result().token()).isGreaterThan(next.token());
    }

    @Test
    void a_cancelled_waiter_gives_its_reservation_back_unconfirmed() {
        Promise<Void> cancelled = Promise.promise();
        Future<Lease> gone = reservedBy(PATIENT.atLeast(Duration.ofHours(1)), cancelled.future());
        cancelled.complete();
        cluster.key("lock:job").deliver();
        time.runUntil(gone::isComplete, WOKEN_MILLIS);
        assertThat(gone.cause()).isInstanceOf(CancellationException.class);
        assertThat(cluster.key("lock:job").value()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_release_that_met_an_outage_is_retried_until_its_client_closes(boolean closes) {
        Lease job = cluster.await(take(PATIENT.renew(false).lease(Duration.ofMinutes(30))));
        cluster.key("lock:job").otherwise(() -> Fault.REFUSED);
        Future<Void> released = job.release();
        time.advance(120_000);
        assertThat(released.cause()).isInstanceOf(UnavailableException.class);

        cluster.isClosed = closes;
        time.advance(WOKEN_MILLIS);
        cluster.key("lock:job").otherwise(() -> Fault.NONE);
        time.advance(2000);
        assertThat(cluster.key("lock:job").value() != null).isEqualTo(closes);
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void the_retries_of_a_release_end_when_the_key_has_expired() {
        Lease lease = cluster.await(take());
        cluster.key("lock:job").otherwise(() -> Fault.REFUSED);
        lease.release();
        time.advance(PATIENT.ttl().toMillis() + 2000);
        assertThat(time.pendingTimers()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_wait_ends_on_time_and_names_the_holder(boolean hasRoom) {
        cluster.hasRoom = hasRoom;
        cluster.await(take(PATIENT.holder("Ada")));
        Program program = cluster.program();
        Future<Lease> first = program.queue("job").take(waiting(2500));
        Future<Lease> behind = program.queue("job").take(waiting(200));
        time.advance(200 + WOKEN_MILLIS);
        assertThat(behind.cause()).hasMessage("The lock \"job\" is held by Ada");
        time.advance(2300 - WOKEN_MILLIS);
        assertThat(first.isComplete()).isFalse();
        time.advance(WOKEN_MILLIS);
        assertThat(first.cause()).hasMessage("The lock \"job\" is held by Ada");
    }

    @Test
    void no_wait_fails_at_a_free_lock_that_the_queue_has_not_noticed() {
        cluster.await(take());
        LockQueue queue = cluster.program().queue("job");
        Future<Lease> first = queue.take(PATIENT);
        time.advance(WatchedCluster.HOLD_MILLIS + 500);
        cluster.key("lock:job").purge();
        Lease outOfTurn = cluster.await(queue.take(waiting(50)));
        assertThat(passesWithin(WOKEN_MILLIS, outOfTurn, first)).isTrue();
    }

    @Test
    void a_caller_that_does_not_wait_leaves_a_free_lock_to_the_one_before_it() {
        LockQueue queue = cluster.program().queue("job");
        Future<Lease> first = queue.take(PATIENT.readFirst(true));
        Future<Lease> second = queue.take(waiting(0));
        cluster.await(first);
        assertThat(second.cause()).isInstanceOf(LockHeldException.class);
        assertThat(cluster.requests).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 100, WatchedCluster.HOLD_MILLIS + 3})
    void a_cancelled_waiter_leaves_the_queue_and_delays_nobody(long afterMillis) {
        Lease holder = cluster.await(take());
        Promise<Void> cancelled = Promise.promise();
        Future<Lease> gone = cluster.program().queue("job").take(PATIENT, cancelled.future());
        time.advance(afterMillis);
        Future<Lease> next = take();
        cancelled.complete();
        time.advance(WOKEN_MILLIS);
        assertThat(gone.cause()).isInstanceOf(CancellationException.class);
        assertThat(passesWithin(WOKEN_MILLIS, holder, next)).isTrue();
        assertThat(cluster.reads).isZero();
    }

    @Test
    void a_waiter_queues_again_after_an_unknown_outcome_and_finds_its_late_write() {
        Lease holder = cluster.await(take());
        cluster.key("lock:job").plan(Fault.REQUEST_LATE);
        Future<Lease> waiter = take();
        time.advance(WatchedCluster.HOLD_MILLIS + 100);
        assertThat(cluster.queued).hasSize(1);
        holder.end();
        cluster.key("lock:job").purge();
        cluster.key("lock:job").deliver();
        assertThat(time.runUntil(waiter::succeeded, WatchedCluster.HOLD_MILLIS)).isTrue();
    }

    @Test
    void a_burst_of_free_locks_takes_few_connections_and_no_longer_than_one() {
        Program program = cluster.program();
        List<Future<Lease>> locks = IntStream.range(0, 1500)
                .mapToObj(i -> program.queue("job" + i).take(PATIENT))
                .toList();
        time.advance(2 * WatchedCluster.HOP_MILLIS);
        assertThat(locks).allMatch(Future::succeeded);
        assertThat(cluster.mostConnections).isEqualTo(LockQueues.MAX_WAITING_INSERTS);
    }

    /** Lets a program wait for so many locks that others hold. */
    private List<Future<Lease>> standBy(Program program, int locks) {
        return IntStream.range(0, locks)
                .mapToObj(i -> "job" + i)
                .map(name -> {
                    cluster.key("lock:" + name).put("lock:" + name, "of another");
                    return program.queue(name).take(PATIENT);
                })
                .toList();
    }

    @Test
    void a_program_that_waits_for_a_thousand_locks_limits_its_requests_and_gets_them_all() {
        List<Future<Lease>> waiters = standBy(cluster.program(), 1000);
        time.advance(3000);
        cluster.requests = 0;
        time.advance(4000);
        assertThat(cluster.requests / 4).isBetween(300, 600);
        assertThat(cluster.mostConnections).isEqualTo(LockQueues.MAX_WAITING_INSERTS);

        IntStream.range(0, 1000).forEach(i -> cluster.key("lock:job" + i).purge());
        time.advance(3500);
        assertThat(waiters).allMatch(Future::succeeded);
    }

    @Test
    void a_standby_for_many_locks_still_gets_a_busy_one() {
        Program standby = cluster.program();
        standBy(standby, 100);
        relock(cluster.program());
        relock(cluster.program());
        time.advance(1000);
        assertThat(time.runUntil(standby.queue("job").take(PATIENT)::succeeded, 5000))
                .isTrue();
    }

    private void relock(Program program) {
        program.queue("job").take(PATIENT).onSuccess(lease -> time.scheduler()
                .after(50, () -> lease.release().onSuccess(released -> relock(program))));
    }

    @Test
    @Tag("long")
    void hundreds_of_programs_do_not_all_ask_at_each_release() {
        Lease holder = cluster.await(take());
        List<Lease> served = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            take().onSuccess(served::add).onSuccess(lease -> time.scheduler().after(10, lease::release));
        }
        time.advance(UNTIL_RESERVING_MILLIS);
        holder.release();
        time.runUntil(() -> served.size() == 30, 10_000);
        cluster.requests = 0;
        assertThat(time.runUntil(() -> served.size() == 80, 50 * (10 + WOKEN_MILLIS)))
                .isTrue();
        assertThat(cluster.requests / 50).isLessThan(10);
    }
}
