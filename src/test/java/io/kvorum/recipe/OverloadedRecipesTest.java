package io.kvorum.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.UrgentCalls;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks and idempotency keys in virtual time, while ordinary calls are refused and urgent ones get through. */
class OverloadedRecipesTest {
    private final KvClientException shed = Exceptions.unavailable(Failure.of(FailureCode.OVERLOADED, "Not sent"));
    private final KvClientException inBurst = Exceptions.unavailable(Failure.of(FailureCode.UNAVAILABLE, "Not sent"));
    private final KvClientException byNode =
            Exceptions.unavailable(new Failure(FailureCode.OVERLOADED.code(), 503, "Busy", null, null));

    private final WatchedCluster cluster = new WatchedCluster();
    private final Loop loop =
            new Loop(client(), cluster.time.clock(), cluster.time.scheduler(), new Random(1)::nextLong);

    /** The failure of each ordinary call by its number, or null. */
    private IntFunction<Throwable> refusals = number -> null;

    private int calls;

    private KvClient client() {
        Class<?>[] types = {KvClient.class, UrgentCalls.class};
        return (KvClient) Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == UrgentCalls.class) {
                return cluster;
            }
            Throwable refusal = refusals.apply(calls++);
            return refusal != null ? Future.failedFuture(refusal) : method.invoke(cluster, arguments);
        });
    }

    private Future<?> once(Future<String> result) {
        return new Once(loop, new OnceCallers(loop, () -> {}), "k", KvOnceOptions.DEFAULT)
                .call(() -> result.map(text -> new OnceResult(text, OnceCodec::encode)));
    }

    private Future<Lease> lock() {
        LockKey key = new LockKey(loop, "k", LockOptions.DEFAULT.maxWait(Duration.ofSeconds(40)));
        Acquisition acquisition = new Acquisition(loop, key, refusal -> {}, () -> 0);
        acquisition.ask();
        return acquisition.result();
    }

    private Future<?> begin(boolean isLock) {
        return isLock ? lock() : once(Future.succeededFuture("receipt"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_caller_gives_up_if_its_first_request_is_shed(boolean isLock) {
        refusals = number -> shed;

        assertThat(begin(isLock).cause()).isSameAs(shed);
        assertThat(calls).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_caller_goes_on_in_a_burst_and_if_a_later_request_is_shed(boolean isLock) {
        refusals = number -> number == 0 ? inBurst : number < 3 ? shed : null;

        assertThat(cluster.await(begin(isLock))).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_caller_goes_on_after_a_nodes_refusal_with_pauses_of_up_to_a_second(boolean isLock) {
        refusals = number -> byNode;
        Future<?> call = begin(isLock);
        cluster.time.advance(5_000);
        calls = 0;

        cluster.time.advance(30_000);

        assertThat(calls).isBetween(30, 59);
        refusals = number -> null;
        assertThat(cluster.await(call)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_key_that_was_read_as_free_is_claimed_while_new_calls_are_shed(boolean isLock) {
        refusals = number -> number == 0 ? inBurst : number == 1 ? null : shed;

        assertThat(cluster.await(begin(isLock))).isNotNull();
    }

    @Test
    void a_result_is_stored_while_new_calls_are_shed() {
        Promise<String> result = Promise.promise();
        Future<?> call = once(result.future());
        cluster.time.advance(100);
        refusals = number -> shed;

        result.complete("receipt");

        assertThat(cluster.await(call)).isNotNull();
    }

    @Test
    void a_lock_is_renewed_and_released_while_new_calls_are_shed() {
        Lease lease = cluster.await(lock());
        refusals = number -> shed;

        cluster.time.advance(60_000);

        assertThat(lease.isHeld()).isTrue();
        cluster.await(lease.free());
        assertThat(cluster.key("lock:k").value()).isNull();
    }
}
