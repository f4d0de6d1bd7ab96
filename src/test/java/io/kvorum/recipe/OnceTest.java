package io.kvorum.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClientException;
import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.PutOptions;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.kvorum.testing.Seeds;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Idempotency keys in virtual time, while runners stall and answers get lost. */
class OnceTest {
    private static final long PENDING_MILLIS = 30_000;
    private static final KvOnceOptions NO_WAIT = KvOnceOptions.DEFAULT.maxWait(Duration.ZERO);

    private final WatchedCluster cluster = new WatchedCluster();
    private final MemoryKvClient stored = cluster.key("k");
    private final Program ada = new Program();
    private final Program bob = new Program();
    private final Promise<String> slow = Promise.promise();
    private int runs;

    /** A process with a client of its own. While it is paused, its timers do not fire. */
    private final class Program implements Scheduler {
        private final Loop loop = new Loop(
                cluster, cluster.time.clock(), this, cluster.program().loop.entropy());
        private final OnceCallers callers = new OnceCallers(loop, () -> {});
        private Future<Void> awake = Future.succeededFuture();

        Future<String> once(String result) {
            return once(Future.succeededFuture(result), KvOnceOptions.DEFAULT);
        }

        Future<String> once(Future<String> result, KvOnceOptions options) {
            return once("k", result, options);
        }

        Future<String> once(String key, Future<String> result, KvOnceOptions options) {
            return new Once(loop, callers, key, options)
                    .call(() -> {
                        runs++;
                        return result.map(text -> new OnceResult(text, OnceCodec::encode));
                    })
                    .map(value -> OnceCodec.decode(value, String.class));
        }

        /** Returns the promise that resumes the process. */
        Promise<Void> pause() {
            Promise<Void> resumed = Promise.promise();
            awake = resumed.future();
            return resumed;
        }

        @Override
        public void soon(Runnable task) {
            after(0, task);
        }

        @Override
        public Cancellable after(long millis, Runnable task) {
            return cluster.time.scheduler().after(millis, () -> awake.onSuccess(now -> task.run()));
        }
    }

    private Future<String> adaIsRunning() {
        Future<String> call =
                ada.once(slow.future(), KvOnceOptions.DEFAULT.holder("Ada").fingerprint("abc"));
        cluster.time.advance(100);
        assertThat(runs).isOne();
        return call;
    }

    private Throwable failureOf(Future<?> call) {
        cluster.time.runUntil(call::isComplete, 2 * PENDING_MILLIS);
        assertThat(call.failed()).isTrue();
        return call.cause();
    }

    private void assertNotStored(Future<?> call, String result) {
        assertThat(failureOf(call))
                .hasMessageContaining("has run")
                .isInstanceOfSatisfying(KvResultNotStoredException.class, lost -> assertThat(lost.result())
                        .isEqualTo(result));
    }

    @Test
    void later_callers_get_the_first_result_for_a_day() {
        assertThat(cluster.await(ada.once("first"))).isEqualTo("first");
        assertThat(cluster.time.pendingTimers()).isZero();
        cluster.time.advance(Duration.ofHours(23).toMillis());
        assertThat(cluster.await(bob.once("second"))).isEqualTo("first");
        assertThat(runs).isOne();

        cluster.time.advance(Duration.ofHours(1).toMillis());
        assertThat(cluster.await(bob.once("third"))).isEqualTo("third");
    }

    static Stream<Throwable> lostLocks() {
        Throwable loss = new KvLockLostException("account", "");
        Throwable own = new IllegalStateException();
        own.addSuppressed(loss);
        return Stream.of(loss, own, new RuntimeException(new RuntimeException(loss)), new RuntimeException(own));
    }

    @ParameterizedTest
    @MethodSource("lostLocks")
    void a_function_that_has_lost_a_lock_never_runs_again(Throwable thrown) {
        assertThat(failureOf(ada.once(Future.failedFuture(thrown), NO_WAIT))).isSameAs(thrown);
        cluster.time.advance(2 * PENDING_MILLIS);
        assertNotStored(bob.once("second"), null);
        assertThat(runs).isOne();
    }

    @Test
    void a_lost_lock_is_reported_in_an_outage_and_ends_its_key_afterwards() {
        Throwable loss = new KvLockLostException("account", "");
        Future<String> call = adaIsRunning();
        stored.otherwise(() -> Fault.REFUSED);
        slow.fail(loss);
        assertThat(failureOf(call)).isSameAs(loss);

        stored.otherwise(() -> Fault.NONE);
        cluster.time.advance(2 * PENDING_MILLIS);
        assertNotStored(bob.once("second"), null);
    }

    @Test
    void any_other_failure_frees_the_key_even_if_its_causes_form_a_cycle() {
        Throwable own = new CancellationException();
        own.addSuppressed(new RuntimeException(own));
        assertThat(failureOf(ada.once(Future.failedFuture(own), NO_WAIT))).isSameAs(own);
        assertThat(cluster.await(bob.once("second"))).isEqualTo("second");
    }

    @Test
    void the_stored_form_is_the_one_that_all_languages_share() {
        String digest = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        Future<String> call = adaIsRunning();
        JsonObject pending = new JsonObject(stored.value().asText());
        String id = pending.getString("id");
        assertThat(pending)
                .isEqualTo(JsonObject.of(
                        "once", "pending", "holder", "Ada", "id", id, "renewed", false, "fingerprint", digest));

        slow.complete(null);
        assertThat(cluster.await(call)).isNull();
        assertThat(new JsonObject(stored.value().asText()))
                .isEqualTo(JsonObject.of("once", "done", "id", id, "fingerprint", digest, "result", null));
        assertThat(cluster.await(bob.once("second"))).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void a_caller_waits_for_a_function_that_outlasts_its_lease(WatchedCluster.Watching watching) {
        cluster.watching = watching;
        adaIsRunning();
        Future<String> patient = bob.once(slow.future(), KvOnceOptions.DEFAULT.maxWait(Duration.ofHours(1)));
        assertThat(failureOf(bob.once("second")))
                .isInstanceOf(KvInProgressException.class)
                .hasMessageContaining("Ada");

        slow.complete("first");
        cluster.time.advance(watching == WatchedCluster.Watching.WORKS ? 40 : 600);
        assertThat(patient.result()).isEqualTo("first");
        assertThat(runs).isOne();
        assertThat(cluster.streams).isEmpty();
    }

    @Test
    void a_runner_keeps_its_key_through_an_outage_that_ends_within_the_margin() {
        adaIsRunning();
        stored.otherwise(() -> Fault.REFUSED);
        cluster.time.advance(PENDING_MILLIS - 5000);
        stored.otherwise(() -> Fault.NONE);

        assertThat(failureOf(bob.once("second"))).isInstanceOf(KvInProgressException.class);
        assertThat(runs).isOne();
    }

    private void outage(long millis) {
        stored.otherwise(() -> Fault.REFUSED);
        cluster.time.advance(millis);
        stored.otherwise(() -> Fault.NONE);
    }

    @Test
    void a_runner_retakes_a_key_that_has_expired_in_an_outage() {
        Future<String> call = adaIsRunning();
        outage(2 * PENDING_MILLIS);
        assertThat(stored.value()).isNull();
        cluster.time.advance(1000);

        assertThat(failureOf(bob.once("second"))).isInstanceOf(KvInProgressException.class);
        slow.complete("first");
        assertThat(cluster.await(call)).isEqualTo("first");
        assertThat(runs).isOne();
    }

    @Test
    void a_duplicate_in_the_same_client_does_not_overtake_a_runner_after_an_outage() {
        adaIsRunning();
        outage(2 * PENDING_MILLIS);
        Promise<Void> resume = ada.pause();
        assertThat(failureOf(ada.once(slow.future(), NO_WAIT))).isInstanceOf(KvInProgressException.class);
        resume.complete();
        assertThat(runs).isOne();
    }

    @Test
    void a_key_that_is_deleted_within_the_lease_is_not_retaken() {
        adaIsRunning();
        stored.purge();
        cluster.time.advance(2 * PENDING_MILLIS);
        assertThat(stored.value()).isNull();
        assertThat(cluster.await(ada.once("second"))).isEqualTo("second");
    }

    @ParameterizedTest
    @ValueSource(longs = {29_900, 30_200, 30_500, 30_800, 31_100, 40_000, 3_600_000})
    void a_result_is_stored_once_an_outage_is_over(long millis) {
        Future<String> call = adaIsRunning();
        slow.complete("first");
        outage(millis);
        cluster.time.advance(1000);

        assertThat(call.isComplete()).isTrue();
        assertThat(cluster.await(bob.once("second"))).isEqualTo("first");
        assertThat(cluster.time.pendingTimers()).isZero();
    }

    @Test
    void a_result_for_which_memory_stays_full_leaves_the_marker() {
        Future<String> call = adaIsRunning();
        String receipt = "r".repeat(1000);
        stored.refuseLongerThan(stored.value().bytes().length, FailureCode.MEMORY_FULL);
        slow.complete(receipt);
        cluster.time.advance(PENDING_MILLIS + 2000);

        assertNotStored(call, receipt);
        assertThat(cluster.time.pendingTimers()).isZero();
        assertNotStored(bob.once("second"), null);
        assertThat(runs).isOne();
    }

    @Test
    void storing_in_the_background_ends_with_the_ttl() {
        Future<String> call = ada.once(slow.future(), KvOnceOptions.DEFAULT.ttl(Duration.ofMinutes(2)));
        cluster.time.advance(100);
        slow.complete("first");
        outage(121_000);
        assertNotStored(call, "first");
        assertThat(cluster.time.pendingTimers()).isZero();
    }

    @Test
    void only_so_many_results_are_stored_in_the_background() {
        KvOnceOptions brief = NO_WAIT.lease(Duration.ofSeconds(1)).margin(Duration.ZERO);
        List<String> keys = IntStream.rangeClosed(0, OnceCallers.MAX_UNSTORED_RESULTS)
                .mapToObj(i -> "k" + i)
                .toList();
        keys.forEach(key -> ada.once(key, slow.future(), brief));
        cluster.time.advance(100);
        keys.forEach(key -> cluster.key(key).otherwise(() -> Fault.REFUSED));
        slow.complete("first");
        cluster.time.advance(2500);
        keys.forEach(key -> cluster.key(key).otherwise(() -> Fault.NONE));
        cluster.time.advance(1000);

        assertThat(keys.stream().filter(key -> cluster.key(key).value() != null))
                .hasSize(OnceCallers.MAX_UNSTORED_RESULTS);
    }

    @Test
    void a_first_call_writes_first_wherever_a_lock_does() {
        assertThat(requestsOfFirstCall("usual", KvOnceOptions.DEFAULT)).isEqualTo(2);
        assertThat(requestsOfFirstCall("no wait", NO_WAIT)).isEqualTo(3);
        assertThat(requestsOfFirstCall("long", KvOnceOptions.DEFAULT.lease(Duration.ofMinutes(1))))
                .isEqualTo(3);
        cluster.retriesWrites = false;
        assertThat(requestsOfFirstCall("no retries", KvOnceOptions.DEFAULT)).isEqualTo(3);
    }

    private int requestsOfFirstCall(String key, KvOnceOptions options) {
        cluster.requests = 0;
        cluster.await(ada.once(key, Future.succeededFuture("first"), options));
        return cluster.requests;
    }

    @Test
    void of_a_burst_of_duplicates_only_the_first_writes() {
        AtomicInteger writes = new AtomicInteger();
        stored.otherwise(() -> {
            writes.incrementAndGet();
            return Fault.NONE;
        });
        cluster.await(Future.all(ada.once("first"), ada.once("second"), ada.once("third")));
        assertThat(writes).hasValue(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"QUOTA_EXCEEDED", "FORBIDDEN"})
    void where_writes_are_refused_a_replay_works_and_a_new_call_fails_at_once(FailureCode code) {
        cluster.await(ada.once("first"));
        stored.refuseWrites(code);
        assertThat(cluster.await(bob.once("second"))).isEqualTo("first");

        stored.purge();
        Future<String> call = bob.once("second");
        cluster.time.advance(100);
        assertThat(call.cause()).isInstanceOfSatisfying(KvClientException.class, refusal -> assertThat(refusal.code())
                .contains(code));
        assertThat(runs).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"DISK_FULL", "MEMORY_FULL"})
    void on_a_full_cluster_a_replay_works_and_a_new_call_waits_for_room(FailureCode code) {
        cluster.await(ada.once("first"));
        stored.refuseWrites(code);
        assertThat(cluster.await(bob.once("second"))).isEqualTo("first");

        stored.purge();
        Future<String> call = bob.once("second");
        cluster.time.advance(30_000);
        stored.refuseWrites(null);
        assertThat(cluster.await(call)).isEqualTo("second");
    }

    @Test
    void a_function_that_fails_leaves_the_key_to_the_next_caller() {
        Future<String> first = adaIsRunning();
        Exception declined = new TimeoutException("declined");
        slow.fail(declined);

        assertThat(failureOf(first)).isSameAs(declined);
        assertThat(cluster.await(bob.once(Future.succeededFuture("second"), NO_WAIT)))
                .isEqualTo("second");
    }

    @Test
    void a_waiter_takes_over_from_a_killed_runner_after_lease_and_margin() {
        adaIsRunning();
        ada.pause();
        Future<String> waiter = bob.once("second");
        cluster.time.advance(PENDING_MILLIS - 200);
        assertThat(runs).isOne();
        assertThat(cluster.await(waiter)).isEqualTo("second");
    }

    @Test
    void a_paused_runner_that_finishes_late_returns_the_stored_result() {
        Future<String> late = adaIsRunning();
        Promise<Void> resume = ada.pause();
        assertThat(cluster.await(bob.once("second"))).isEqualTo("second");

        resume.complete();
        slow.complete("first");
        assertThat(cluster.await(late)).isEqualTo("second");
        assertThat(cluster.await(bob.once("third"))).isEqualTo("second");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_paused_runner_that_finishes_first_wins_whatever_becomes_of_its_successor(boolean successorFails) {
        Future<String> paused = adaIsRunning();
        Promise<Void> resume = ada.pause();
        Promise<String> slower = Promise.promise();
        Future<String> successor = bob.once(slower.future(), KvOnceOptions.DEFAULT);
        cluster.time.advance(PENDING_MILLIS + 1000);
        assertThat(runs).isEqualTo(2);

        resume.complete();
        slow.complete("first");
        assertThat(cluster.await(paused)).isEqualTo("first");
        slower.handle(successorFails ? Future.failedFuture("declined") : Future.succeededFuture("second"));
        assertThat(cluster.await(successor.otherwise(Throwable::getMessage)))
                .isEqualTo(successorFails ? "declined" : "first");
        assertThat(cluster.await(bob.once("third"))).isEqualTo("first");
    }

    @Test
    void a_late_runner_does_not_return_the_result_of_another_request() {
        Future<String> late = adaIsRunning();
        stored.purge();
        cluster.await(bob.once(Future.succeededFuture("second"), NO_WAIT.fingerprint("other")));

        slow.complete("first");
        assertNotStored(late, "first");
        assertThat(cluster.await(bob.once("third"))).isEqualTo("second");
    }

    @Test
    void a_renewal_does_not_undo_a_result_whose_answer_is_late() {
        adaIsRunning();
        stored.plan(Fault.ANSWER_LATE);
        slow.complete("first");
        cluster.time.advance(PENDING_MILLIS);
        assertThat(cluster.await(bob.once("second"))).isEqualTo("first");
    }

    @Test
    void another_fingerprint_is_refused_in_a_race_while_pending_and_when_done() {
        Future<String> first = ada.once(slow.future(), NO_WAIT.fingerprint("one"));
        KvOnceOptions other = NO_WAIT.fingerprint("other");
        assertThat(failureOf(bob.once(slow.future(), other))).isInstanceOf(KvFingerprintMismatchException.class);
        assertThat(failureOf(ada.once(slow.future(), other))).isInstanceOf(KvFingerprintMismatchException.class);
        slow.complete("first");
        cluster.await(first);
        assertThat(failureOf(bob.once(slow.future(), other))).isInstanceOf(KvFingerprintMismatchException.class);
        assertThat(runs).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"text\"", "7", "null", "[]", "{\"once\":true}"})
    void a_key_with_another_value_is_refused_and_kept(String json) {
        cluster.await(cluster.put("k", Value.json(json), PutOptions.DEFAULT));
        assertThat(failureOf(ada.once("first")))
                .isInstanceOfSatisfying(RejectedException.class, refusal -> assertThat(refusal.codeText())
                        .isEqualTo("not_an_idempotency_key"));
        assertThat(stored.value()).isEqualTo(Value.json(json));
        assertThat(runs).isZero();
    }

    @Test
    void a_result_that_cannot_be_encoded_is_reported_and_not_computed_again() {
        assertNotStored(ada.once("\ud800"), "\ud800");
        assertNotStored(bob.once("second"), null);
        assertThat(runs).isOne();
    }

    @Test
    void an_outage_is_reported_with_the_result_if_the_function_has_run_and_otherwise_runs_nothing() {
        Future<String> call = adaIsRunning();
        stored.otherwise(() -> Fault.REFUSED);
        slow.complete("first");
        cluster.time.advance(PENDING_MILLIS - 1000);
        assertThat(call.isComplete()).isFalse();
        assertNotStored(call, "first");

        assertThat(failureOf(bob.once("second"))).isInstanceOf(UnavailableException.class);
        assertThat(runs).isOne();
    }

    @Test
    void lost_and_late_writes_neither_repeat_a_function_nor_split_its_callers() {
        List<Fault> faults = List.of(Fault.NONE, Fault.NONE, Fault.REFUSED, Fault.ANSWER_LOST, Fault.REQUEST_LATE);
        Seeds.forEach(100, (random, number) -> {
            String key = "k" + number;
            runs = 0;
            cluster.key(key).otherwise(() -> {
                ada.after(random.nextInt(200), cluster.key(key)::deliver);
                return faults.get(random.nextInt(faults.size()));
            });
            List<Future<String>> calls = IntStream.range(0, 4)
                    .mapToObj(i ->
                            (i < 2 ? ada : bob).once(key, Future.succeededFuture("of " + i), KvOnceOptions.DEFAULT))
                    .toList();
            assertThat(calls.stream().map(cluster::await).distinct()).hasSize(1);
            assertThat(runs).isOne();
        });
    }

    @Test
    void waiting_for_many_keys_takes_few_watches_and_a_bounded_rate_of_reads() {
        List<Future<String>> calls = Stream.of(ada, bob)
                .flatMap(program -> IntStream.range(0, 1000)
                        .mapToObj(i -> program.once("k" + i, slow.future(), KvOnceOptions.DEFAULT)))
                .toList();
        cluster.time.advance(1000);
        cluster.requests = 0;
        cluster.time.advance(4000);
        assertThat(cluster.requests).isLessThan(2500);
        assertThat(cluster.streams).hasSize(LockWatches.MAX_OWN_WATCHES);

        slow.complete("first");
        cluster.await(Future.all(calls));
        assertThat(runs).isEqualTo(1000);
    }
}
