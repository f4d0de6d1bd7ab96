package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClient;
import io.kvorum.client.UrgentCalls;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who has a lock after outages, deaths and lost answers, in simulated time. */
class LocksTest {
    private final SimCluster cluster = new SimCluster(1);
    private final SimWorld world = cluster.world;
    private final SimMember holder = cluster.join(1).get(0);
    private final SimMember rival = cluster.join(1).get(0);

    private HeldLock take(SimMember member) {
        return cluster.await(member.locks.acquire("job", 0));
    }

    private Future<HeldLock> waitAt(SimMember member) {
        return member.locks.acquire("job", Long.MAX_VALUE);
    }

    private long millisUntilRivalHasIt() {
        long began = world.now();
        cluster.await(waitAt(rival));
        return world.now() - began;
    }

    private void outage(long millis) {
        world.unavailable = key -> true;
        world.pass(millis);
        world.unavailable = key -> false;
    }

    @ParameterizedTest
    @CsvSource({"23000, 0", "45000, 0", "960000, 0", "45000, 2000"})
    void an_outage_hands_no_lock_over(long millis, long lease) {
        HeldLock lock = take(lease == 0 ? holder : cluster.join(10_000, LockTerms.explicit(lease)));
        Future<HeldLock> waiting = waitAt(rival);

        outage(millis);
        world.pass(60_000);

        assertThat(waiting.isComplete()).isFalse();
        assertThat(cluster.lockAsClient("job")).isNull();
        cluster.await(lock.release());
        assertThat(world.runUntil(waiting::succeeded, 100)).isTrue();
    }

    private SimMember joinWithDefaults() {
        return cluster.join(ManagerSettings.DEFAULT_MEMBER_TIMEOUT.toMillis(), LockTerms.DEFAULT);
    }

    @Test
    void by_default_a_pause_of_15_seconds_costs_no_lock_whenever_it_begins() {
        SimMember pausing = joinWithDefaults();
        HeldLock lock = take(pausing);
        Future<String> lost = lock.lost();
        Future<HeldLock> waiting = waitAt(rival);

        for (long running = 1_000; running < 9_000; running += 300) {
            pausing.pause(15_000);
            world.pass(15_000 + running);
        }

        assertThat(lost.isComplete()).isFalse();
        assertThat(lock.isHeld()).isTrue();
        assertThat(waiting.isComplete()).isFalse();
        cluster.assertNobodyLeft();
    }

    @Test
    void by_default_a_dead_members_lock_is_free_within_25_seconds() {
        SimMember dying = joinWithDefaults();
        take(dying);
        dying.isDead = true;

        assertThat(millisUntilRivalHasIt()).isBetween(18_000L, 25_000L);
    }

    @Test
    void a_short_outage_is_no_loss() {
        Future<String> lost = take(holder).lost();

        holder.extraLatency = 2_500;
        world.pass(2_000);
        holder.extraLatency = 0;
        world.pass(60_000);

        assertThat(lost.isComplete()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_lock_whose_loss_was_told_is_released(boolean listens) {
        HeldLock lock = take(holder);
        BooleanSupplier isTold = listens ? lock.lost()::succeeded : () -> !lock.isHeld();

        outage(10_000);

        assertThat(isTold.getAsBoolean()).isTrue();
        assertThat(millisUntilRivalHasIt()).isLessThan(8_000);
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void a_dead_members_lock_is_free_for_its_failover() {
        HeldLock lock = take(holder);
        holder.isDead = true;

        world.runUntil(() -> !rival.members().contains(holder.id), 20_000);

        assertThat(millisUntilRivalHasIt()).isLessThan(500);
        assertThat(lock.isHeld()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"10000, 60000", "300000, 3000"})
    void an_explicit_lease_decides_instead_of_the_member_timeout(long memberTimeout, long lease) {
        SimMember dying = cluster.join(memberTimeout, LockTerms.explicit(lease));
        HeldLock lock = take(dying);
        dying.isDead = true;

        world.pass(lease * 95 / 100);
        assertThat(lock.isHeld()).isTrue();
        world.pass(lease * 5 / 100);

        assertThat(millisUntilRivalHasIt()).isBetween(9_900L, 11_000L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_minimum_hold_time_outlasts_a_release_and_a_death(boolean dies) {
        HeldLock lock = take(holder);
        assertThat(cluster.await(lock.extend(Duration.ofSeconds(5), Duration.ofSeconds(60))))
                .isTrue();

        holder.isDead = dies;
        if (!dies) {
            cluster.await(lock.release());
        }

        assertThat(millisUntilRivalHasIt()).isBetween(59_000L, 61_000L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 20_000})
    void an_acquisition_without_an_answer_leaves_nothing_behind(long appliedAfter) {
        holder.writeDelay = appliedAfter;
        assertThat(world.runUntil(holder.locks.acquire("job", 0)::failed, 6_000))
                .isTrue();
        holder.writeDelay = 0;

        world.pass(60_000);

        cluster.assertNoLockKeys();
    }

    @Test
    void deleting_the_key_frees_a_lock_at_its_next_renewal() {
        Future<String> lost = take(holder).lost();

        world.write("lock:job", null, null);

        assertThat(millisUntilRivalHasIt()).isLessThan(9_000);
        assertThat(lost.result()).contains("no longer exists");
    }

    @ParameterizedTest
    @CsvSource({"0, 10000", "20000, 20000"})
    void a_holder_that_slept_through_its_heartbeats_or_its_lease_knows_it_without_the_store(long lease, long sleep) {
        SimMember sleeper = lease == 0 ? holder : cluster.join(10_000, LockTerms.explicit(lease));
        HeldLock lock = take(sleeper);
        Future<String> lost = lock.lost();

        world.unavailable = key -> true;
        sleeper.wallLeap = sleep;

        assertThat(lock.isHeld()).isFalse();
        world.pass(500);
        assertThat(lost.result()).contains("not renewed in time");
    }

    @ParameterizedTest
    @ValueSource(longs = {18_000, -3_600_000})
    void a_short_sleep_or_a_clock_that_is_set_back_keeps_the_lock(long leap) {
        SimMember sleeper = cluster.join(10_000, LockTerms.explicit(20_000));
        HeldLock lock = take(sleeper);
        Future<String> lost = lock.lost();

        sleeper.wallLeap = leap;
        world.pass(30_000);

        assertThat(lost.isComplete()).isFalse();
        assertThat(lock.isHeld()).isTrue();
    }

    @Test
    void callers_are_served_in_order_and_let_another_member_in() {
        List<Integer> served = new ArrayList<>();
        IntStream.range(0, 100).forEach(i -> waitAt(holder).onSuccess(lock -> {
            served.add(i);
            world.after(100, lock::release);
        }));
        world.pass(50);
        rival.extraLatency = 20;

        HeldLock between = cluster.await(waitAt(rival));
        assertThat(served).hasSizeLessThan(50);
        between.release();
        world.pass(30_000);

        assertThat(served).hasSize(100).isSorted();
        cluster.assertNoLockKeys();
    }

    @Test
    void closing_releases_the_locks_and_ends_the_waits() {
        take(holder);
        Future<HeldLock> waiting = waitAt(holder);
        Future<HeldLock> underWay = holder.locks.acquire("other", 0);

        cluster.await(holder.locks.close());

        assertThat(List.of(waiting, underWay)).allMatch(Future::failed);
        cluster.assertNoLockKeys();
    }

    @Test
    void closing_waits_for_many_locks_as_long_as_the_store_answers() {
        takeMany();
        holder.extraLatency = 500;

        assertThat(cluster.await(holder.locks.close())).isTrue();

        cluster.assertNoLockKeys();
    }

    @Test
    void closing_gives_up_on_many_locks_as_soon_as_on_one() {
        takeMany();
        holder.extraLatency = 60_000;
        long began = world.now();

        assertThat(cluster.await(holder.locks.close())).isFalse();

        assertThat(world.now() - began).isLessThan(3_500);
    }

    private void takeMany() {
        cluster.await(Future.all(IntStream.range(0, 1_000)
                .mapToObj(i -> holder.locks.acquire("job" + i, 10_000))
                .toList()));
    }

    /** Each call fails with the name of the view that it was made on. */
    private static KvClient failingAs(String view) {
        Class<?>[] types = {KvClient.class, UrgentCalls.class};
        return (KvClient) Proxy.newProxyInstance(
                KvClient.class.getClassLoader(),
                types,
                (proxy, method, arguments) -> method.getDeclaringClass() == UrgentCalls.class
                        ? failingAs("urgent")
                        : Future.failedFuture(view));
    }

    @Test
    void renewals_and_releases_pass_the_backlog_of_the_client_but_new_locks_do_not() {
        KvStore store = new KvStore(failingAs("ordinary"), "shop");
        JsonObject value = new JsonObject();

        assertThat(store.getLinearizable("lock:a").cause()).hasMessage("urgent");
        assertThat(store.compareAndSet("lock:a", "etag", value).cause()).hasMessage("urgent");
        assertThat(store.compareAndDelete("lock:a", "etag").cause()).hasMessage("urgent");
        assertThat(store.compareAndSet("lock:a", null, value).cause()).hasMessage("ordinary");
    }
}
