package io.kvorum.recipe;

import static io.kvorum.testing.Futures.assertSucceeded;
import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks in virtual time, while requests and answers get lost. */
class LeaseTest {
    private static final long LEASE = 3000;
    private static final long MARGIN = 1000;
    private static final LockOptions ONCE = LockOptions.DEFAULT
            .lease(Duration.ofMillis(LEASE))
            .margin(Duration.ofMillis(MARGIN))
            .maxWait(Duration.ZERO)
            .holder("Ada");
    private static final LockOptions FOR_A_MINUTE = ONCE.lease(Duration.ofMinutes(1));
    private static final long HOUR = 3_600_000;

    private long skew;
    private final VirtualTime time = new VirtualTime();
    private final MemoryKvClient cluster = new MemoryKvClient(() -> time.clock().wallMillis() + skew);
    private final Loop loop = new Loop(cluster, time.clock(), time.scheduler(), new Random(1)::nextLong);

    private Future<Lease> take(long waitMillis) {
        return take(ONCE.maxWait(Duration.ofMillis(waitMillis)));
    }

    private Future<Lease> take(LockOptions options) {
        Acquisition acquisition =
                new Acquisition(loop, new LockKey(loop, "job", options.readFirst(true)), refusal -> {}, () -> 0);
        acquisition.ask();
        return acquisition.result();
    }

    private Lease taken() {
        return await(take(0));
    }

    @Test
    void a_lock_is_renewed_until_it_is_released_and_then_goes_to_one_who_waits() {
        Lease first = taken();
        Future<Lease> impatient = take(LEASE);
        Future<Lease> patient = take(Long.MAX_VALUE);
        time.advance(10 * LEASE);
        assertThat(first.isHeld()).isTrue();
        assertThat(impatient.cause()).hasMessage("The lock \"job\" is held by Ada");
        assertThat(patient.isComplete()).isFalse();

        await(first.release());
        time.advance(500);
        assertThat(patient.result().token()).isGreaterThan(first.token());
        await(patient.result().release());
        assertThat(first.lost().isComplete()).isFalse();
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void a_wait_is_not_over_while_part_of_its_last_millisecond_is_left() {
        ManualClock clock = new ManualClock();
        Loop exact = new Loop(cluster, clock, time.scheduler(), new Random(1)::nextLong);
        Acquisition wait = new Acquisition(
                exact, new LockKey(exact, "job", ONCE.maxWait(Duration.ofSeconds(1))), refusal -> {}, () -> 0);

        clock.advanceMicros(999_999);
        assertThat(wait.leftMillis()).isEqualTo(1);
        clock.advanceMicros(1);
        assertThat(wait.leftMillis()).isZero();
    }

    @Test
    void a_lock_that_was_taken_without_an_answer_is_recognised() {
        cluster.plan(Fault.ANSWER_LOST);
        assertThat(taken().isHeld()).isTrue();
    }

    @Test
    void one_who_gives_up_in_doubt_leaves_the_lock_free() {
        cluster.plan(Fault.ANSWER_LOST, Fault.ANSWER_LOST, Fault.ANSWER_LOST);
        awaitFailure(take(0), UnknownOutcomeException.class);
        assertThat(cluster.value()).isNull();
    }

    @Test
    void an_answer_after_the_end_of_the_lease_gives_no_lock() {
        cluster.plan(Fault.ANSWER_LATE);
        Future<Lease> slow = take(0);
        time.advance(LEASE + MARGIN);
        taken();
        cluster.deliver();
        awaitFailure(slow, LockHeldException.class);
    }

    @Test
    void renewals_that_go_wrong_do_not_lose_the_lock() {
        Lease lease = taken();
        cluster.plan(Fault.REFUSED, Fault.REQUEST_LATE, Fault.ANSWER_LOST);
        time.advance(2 * LEASE);
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void a_lease_counts_from_when_its_renewal_was_sent() {
        Lease lease = taken();
        cluster.plan(Fault.ANSWER_LATE);
        cluster.otherwise(() -> Fault.REFUSED);
        time.advance(LEASE - 1);
        cluster.deliver();
        time.advance(LEASE / 3);
        assertThat(lease.isHeld()).isTrue();
        time.advance(1);
        assertThat(lease.lost().result())
                .isEqualTo("The lease was not renewed in time. Last error: The test wants it so");
    }

    @Test
    void a_paused_holder_knows_of_its_loss_before_the_fastest_clock_lets_another_in() {
        Lease paused = taken();
        skew = MARGIN;
        time.clock().advanceMillis(LEASE - 1);
        awaitFailure(take(0), LockHeldException.class);
        time.clock().advanceMillis(1);
        assertThat(paused.isHeld()).isFalse();
        assertThat(taken().token()).isGreaterThan(paused.token());

        awaitFailure(paused.release(), KvLockLostException.class);
        awaitFailure(take(0), LockHeldException.class);
    }

    /** Moves the wall clocks of the holder and the cluster, but neither the monotonic clock nor the timers. */
    private void sleep(long millis) {
        time.clock().setWallMillis(time.clock().wallMillis() + millis);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_holder_that_slept_through_its_lease_knows_it_without_the_cluster(boolean renews) {
        Lease lease = await(take(FOR_A_MINUTE.renew(renews)));
        cluster.otherwise(() -> Fault.REFUSED);
        sleep(60_000);
        assertThat(lease.isHeld()).isFalse();
        time.advance(500);
        assertThat(lease.lost().result()).isEqualTo("The lease was not renewed in time");
    }

    @Test
    void a_renewal_from_before_a_sleep_does_not_hide_the_loss() {
        cluster.plan(Fault.NONE, Fault.ANSWER_LATE);
        Lease lease = await(take(FOR_A_MINUTE));
        time.advance(20_000);
        sleep(HOUR);
        cluster.deliver();
        assertThat(lease.isHeld()).isFalse();
    }

    @Test
    void an_answer_from_before_a_sleep_gives_no_lock() {
        cluster.plan(Fault.ANSWER_LATE);
        Future<Lease> slow = take(FOR_A_MINUTE);
        sleep(HOUR);
        taken();
        cluster.deliver();
        awaitFailure(slow, LockHeldException.class);
    }

    @Test
    void a_short_sleep_brings_the_renewal_forward() {
        Lease lease = await(take(FOR_A_MINUTE));
        sleep(55_000);
        time.advance(10_000);
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void a_clock_that_is_set_back_neither_lengthens_nor_revives_a_lease() {
        Lease lease = await(take(FOR_A_MINUTE.renew(false)));
        sleep(59_000);
        assertThat(lease.isHeld()).isTrue();
        sleep(-HOUR);
        time.advance(999);
        assertThat(lease.isHeld()).isTrue();
        time.advance(1);
        assertThat(lease.isHeld()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_late_attempt_of_ones_own_does_not_hide_that_another_had_the_lock(boolean endsBeforeRenewal) {
        cluster.plan(Fault.REQUEST_LATE);
        Lease lease = taken();
        await(cluster.delete("lock:job"));
        await(taken().release());
        cluster.deliver();
        if (endsBeforeRenewal) {
            awaitFailure(lease.release(), KvLockLostException.class);
            assertThat(cluster.value()).isNull();
        }
        time.advance(LEASE / 3);
        assertThat(lease.isHeld()).isFalse();
    }

    @Test
    void only_the_first_release_reports_a_loss_that_the_lease_s_clock_has_missed() {
        Lease lease = await(take(FOR_A_MINUTE));
        skew = HOUR;
        Lease next = taken();
        assertThat(lease.isHeld()).isTrue();

        assertThat(awaitFailure(lease.release(), KvLockLostException.class))
                .hasMessageStartingWith("The lock \"job\" was lost before its release");
        await(lease.release());
        await(next.release());
    }

    @Test
    void a_release_after_the_lease_reports_the_loss_even_in_an_outage() {
        Lease lease = taken();
        time.clock().advanceMillis(LEASE);
        cluster.otherwise(() -> Fault.REFUSED);
        assertThat(awaitFailure(lease.release(), KvLockLostException.class))
                .hasMessageEndingWith("not renewed in time");
    }

    @Test
    void a_release_whose_answer_was_lost_is_no_loss() {
        Lease lease = taken();
        cluster.plan(Fault.ANSWER_LOST);
        await(lease.release());
        assertThat(cluster.value()).isNull();
    }

    @Test
    void the_release_after_a_failed_job_reports_no_loss() {
        Lease lease = taken();
        await(cluster.delete("lock:job"));
        assertSucceeded(lease.releaseNow());
    }

    @Test
    void a_release_frees_the_lock_behind_a_renewal_in_flight_and_a_lost_request() {
        Lease lease = taken();
        cluster.plan(Fault.ANSWER_LATE, Fault.REQUEST_LATE);
        time.advance(LEASE / 3);
        await(lease.release());
        cluster.deliver();
        assertThat(cluster.value()).isNull();
        assertThat(time.pendingTimers()).isZero();
    }

    private void assertFreeAfter(long millis) {
        time.clock().advanceMillis(millis - 1);
        awaitFailure(take(0), LockHeldException.class);
        time.clock().advanceMillis(1);
        assertThat(cluster.value()).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "ANSWER_LOST", "REFUSED"})
    void a_released_lock_is_kept_for_its_least_time_without_its_holder(Fault ofRelease) {
        Lease lease = await(take(ONCE.atLeast(Duration.ofSeconds(2))));
        time.advance(500);
        cluster.plan(ofRelease);
        await(lease.release());
        assertThat(time.pendingTimers()).isZero();
        assertThat(await(LockKey.holder(cluster, "job"))).isEmpty();
        assertFreeAfter(1500);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, LEASE})
    void the_lock_of_a_holder_that_died_is_kept_for_its_least_time(long lifeMillis) {
        await(take(ONCE.atLeast(Duration.ofMinutes(1))));
        time.advance(lifeMillis);
        assertFreeAfter(60_000 - lifeMillis);
    }

    @Test
    void a_job_that_outlasts_the_least_time_leaves_the_lock_free() {
        Lease lease = await(take(ONCE.atLeast(Duration.ofSeconds(2))));
        time.advance(2000);
        await(lease.release());
        assertThat(cluster.value()).isNull();
    }

    @Test
    void with_a_least_time_nobody_waits_unless_told_to() {
        Duration minute = Duration.ofMinutes(1);
        assertThat(LockOptions.DEFAULT.atLeast(minute).maxWait()).isZero();
        assertThat(LockOptions.DEFAULT.maxWait(minute).atLeast(minute).maxWait())
                .isEqualTo(minute);
    }

    @Test
    void a_fixed_lease_runs_out_unless_it_is_extended() {
        Lease lease = await(take(ONCE.renew(false).lease(Duration.ofMillis(50))));
        time.advance(40);
        assertThat(await(lease.extend(Duration.ofMillis(100), Duration.ZERO))).isTrue();
        time.advance(99);
        assertThat(lease.isHeld()).isTrue();
        time.advance(1);
        assertThat(await(lease.extend(Duration.ofMillis(100), Duration.ZERO))).isFalse();
        assertFreeAfter(MARGIN);
    }

    @Test
    void an_extension_replaces_the_least_time() {
        Lease lease = await(take(ONCE.atLeast(Duration.ofHours(1))));
        await(lease.extend(Duration.ofMinutes(1), Duration.ofMillis(700)));
        await(lease.release());
        assertFreeAfter(700);
    }

    @Test
    void a_lease_that_was_shortened_without_an_answer_ends_early_whatever_older_answers_say() {
        Lease lease = await(take(ONCE.renew(false)));
        cluster.plan(Fault.ANSWER_LATE);
        lease.extend(Duration.ofHours(1), Duration.ZERO);
        cluster.otherwise(() -> Fault.ANSWER_LOST);
        Future<Boolean> shortened = lease.extend(Duration.ofSeconds(1), Duration.ZERO);
        cluster.deliver();
        time.advance(1000);
        awaitFailure(shortened, UnknownOutcomeException.class);
        assertThat(lease.isHeld()).isFalse();
    }

    @Test
    void tokens_grow_after_the_purge() {
        Lease first = taken();
        time.clock().advanceMillis(Duration.ofDays(10).toMillis());
        cluster.purge();
        assertThat(taken().token()).isGreaterThan(first.token());
    }

    @Test
    void a_value_that_is_no_lock_is_left_alone() {
        await(cluster.put("lock:job", "precious"));
        assertThat(take(0).cause()).hasMessageContaining("a value that is not a lock");
    }

    @Test
    void under_random_faults_pauses_and_clocks_never_two_hold_the_lock() {
        Random random = new Random(Seeds.seed());
        List<Fault> faults = List.of(Fault.values());
        cluster.otherwise(() -> random.nextBoolean() ? Fault.NONE : faults.get(random.nextInt(faults.size())));
        List<Lease> holders = new ArrayList<>();
        List<Lease> overlapped = new ArrayList<>();
        for (int step = 0; step < 5000; step++) {
            skew = random.nextLong(MARGIN + 1);
            switch (random.nextInt(6)) {
                case 0, 1 ->
                    take(random.nextInt(500)).onSuccess(lease -> {
                        holders.stream().filter(Lease::isHeld).forEach(overlapped::add);
                        holders.add(lease);
                    });
                case 2 -> cluster.deliver();
                case 3 -> time.clock().advanceMillis(random.nextLong(LEASE + MARGIN));
                case 4 -> time.advance(random.nextInt(300));
                default ->
                    holders.stream()
                            .skip(Math.max(0, holders.size() - random.nextInt(4)))
                            .findFirst()
                            .ifPresent(Lease::release);
            }
        }
        assertThat(overlapped).isEmpty();
        assertThat(holders.stream().map(Lease::token))
                .hasSizeGreaterThan(50)
                .isSorted()
                .doesNotHaveDuplicates();
    }
}
