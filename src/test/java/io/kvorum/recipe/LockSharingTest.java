package io.kvorum.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.UnavailableException;
import io.kvorum.recipe.WatchedCluster.Program;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What locks cost, and how clients share them, in virtual time with the latencies of a cloud. */
class LockSharingTest {
    private static final LockOptions PATIENT = LockOptions.DEFAULT.maxWait(Duration.ofDays(1));
    private static final int SECONDS = 30;

    private final WatchedCluster cluster = WatchedCluster.inCloud();
    private final VirtualTime time = cluster.time;

    private Future<Lease> take(LockOptions options) {
        return cluster.program().queue("job").take(options);
    }

    /** A client that holds the lock for 2 ms, again and again. */
    private final class Regular {
        final List<Long> rounds = new ArrayList<>();
        private long since;

        Regular(long restMillis, Supplier<Future<Lease>> take) {
            run(restMillis, take);
        }

        private void run(long restMillis, Supplier<Future<Lease>> take) {
            since = time.clock().wallMillis();
            take.get()
                    .compose(lease -> sleep(2).compose(any -> lease.release()))
                    .compose(any -> sleep(restMillis))
                    .onSuccess(any -> {
                        rounds.add(time.clock().wallMillis() - since);
                        run(restMillis, take);
                    });
        }

        long longestMillis() {
            return rounds.stream().reduce(time.clock().wallMillis() - since, Math::max);
        }
    }

    private Future<Void> sleep(long millis) {
        return Future.future(woken -> time.scheduler().after(millis, woken::complete));
    }

    private List<Regular> regulars(int count, long restMillis) {
        return Stream.generate(cluster::program)
                .limit(count)
                .map(program ->
                        new Regular(restMillis, () -> program.queue("job").take(PATIENT)))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"100,1", "900,1", "1200,2"})
    void a_free_lock_takes_one_write_and_a_hand_over_in_the_first_second_only_the_release(
            long waitMillis, int requests) {
        Lease holder = cluster.await(take(LockOptions.DEFAULT));
        assertThat(cluster.requests).isOne();
        Future<Lease> waiter = take(PATIENT);
        time.advance(waitMillis);
        cluster.requests = 0;
        holder.release();
        assertThat(time.runUntil(waiter::succeeded, 20L * requests)).isTrue();
        assertThat(cluster.requests).isEqualTo(requests);
    }

    @Test
    void eight_clients_take_equal_turns_without_a_read_or_a_pause() {
        List<Regular> clients = regulars(8, 20);
        time.advance(SECONDS * 1000L);
        List<Long> rounds =
                clients.stream().flatMap(each -> each.rounds.stream()).sorted().toList();
        assertThat(rounds.size() / SECONDS).isGreaterThanOrEqualTo(60);
        assertThat(rounds.get(rounds.size() - 1)).isLessThan(8 * 20);
        assertThat(clients).allMatch(each -> Math.abs(each.rounds.size() - rounds.size() / 8) <= 1);
        assertThat(cluster.reads).isZero();
        assertThat(cluster.requests).isLessThanOrEqualTo(2 * (rounds.size() + 8));
    }

    @Test
    void clients_that_ask_several_times_for_each_turn_take_equal_turns() {
        List<Regular> clients = regulars(32, 0);
        time.advance(10_000);
        int turns = clients.stream().mapToInt(each -> each.rounds.size()).sum();
        assertThat(clients).extracting(Regular::longestMillis).allMatch(millis -> millis < 750);
        assertThat(clients).allMatch(each -> Math.abs(each.rounds.size() - turns / 32) <= 1);
    }

    @Test
    void a_lone_client_never_pauses() {
        Regular lone = regulars(1, 0).get(0);
        time.advance(SECONDS * 1000L);
        assertThat(lone.longestMillis()).isLessThan(30);
    }

    @Test
    void eight_clients_with_a_fixed_lease_share_a_lock_within_a_short_wait() {
        LockOptions fixed = LockOptions.DEFAULT.renew(false).maxWait(Duration.ofSeconds(2));
        List<Regular> clients = Stream.generate(cluster::program)
                .limit(8)
                .map(program ->
                        new Regular(0, () -> program.queue("job").take(fixed).compose(lease -> sleep(50)
                                .map(lease))))
                .toList();
        time.advance(SECONDS * 1000L);
        assertThat(clients).extracting(Regular::longestMillis).allMatch(millis -> millis < 1000);
    }

    @ParameterizedTest
    @ValueSource(longs = {12, 14, 16, 18})
    void two_clients_that_alternate_without_a_refusal_let_a_waiter_in(long restMillis) {
        regulars(1, restMillis);
        time.advance(10 + restMillis / 2);
        regulars(1, restMillis);
        for (int waiter = 0; waiter < 3; waiter++) {
            time.advance(1503);
            Future<Lease> lease = take(PATIENT.readFirst(true));
            assertThat(time.runUntil(lease::succeeded, 1000)).isTrue();
            lease.result().release();
        }
    }

    @Test
    void a_caller_that_does_not_wait_is_answered_while_the_first_is_queued() {
        Program program = cluster.program();
        Lease holder = cluster.await(take(PATIENT));
        Future<Lease> contended = program.queue("job").take(PATIENT);
        time.advance(100);
        holder.release();
        cluster.await(contended);
        Future<Lease> other = take(PATIENT);
        time.advance(100);
        cluster.await(contended.result().release());
        program.queue("job").take(PATIENT);
        cluster.await(other);
        Future<Lease> impatient = program.queue("job").take(PATIENT.maxWait(Duration.ZERO));
        time.advance(LockQueue.HEAD_START_MILLIS + 10);
        assertThat(impatient.cause()).isInstanceOf(LockHeldException.class);
    }

    static Stream<LockOptions> cautious() {
        LockOptions waiting = LockOptions.DEFAULT.maxWait(Duration.ofSeconds(5));
        return Stream.of(
                waiting.maxWait(Duration.ZERO),
                waiting.readFirst(true),
                waiting.atLeast(Duration.ofSeconds(1)),
                waiting.lease(Duration.ofHours(1)));
    }

    @ParameterizedTest
    @MethodSource("cautious")
    void in_an_outage_nothing_is_written_if_an_unowned_lock_would_be_costly(LockOptions options) {
        failInOutage(options);
        assertThat(cluster.key("lock:job").value()).isNull();
    }

    @Test
    void a_client_that_does_not_retry_writes_reads_first() {
        cluster.retriesWrites = false;
        failInOutage(LockOptions.DEFAULT);
        assertThat(cluster.key("lock:job").value()).isNull();
    }

    @Test
    void a_first_write_that_met_an_outage_is_undone_afterwards() {
        failInOutage(LockOptions.DEFAULT);
        assertThat(cluster.key("lock:job").value()).isNotNull();
        cluster.failsReads = false;
        time.advance(2000);
        assertThat(cluster.key("lock:job").value()).isNull();
        assertThat(time.pendingTimers()).isZero();
    }

    private void failInOutage(LockOptions options) {
        cluster.failsReads = true;
        cluster.key("lock:job").plan(Fault.ANSWER_LOST);
        Future<Lease> lease = take(options);
        time.advance(options.maxWait().toMillis() + 20);
        assertThat(lease.cause()).isInstanceOf(UnavailableException.class);
    }

    @Test
    void a_first_write_without_an_answer_is_recognised() {
        cluster.key("lock:job").plan(Fault.ANSWER_LOST);
        assertThat(time.runUntil(take(PATIENT)::succeeded, 50)).isTrue();
    }
}
