package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.client.failover.NodeRanges;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.http.HttpRequests;
import io.kvorum.client.http.Payload;
import io.kvorum.client.http.SinglePayload;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.request.retry.Turn;
import io.kvorum.request.retry.WriteIds;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.junit5.VertxExtension;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A write loses its connection, and may be repeated once its window has closed. The window runs on the cluster's clock,
 * which the test moves, and the deadline runs on the client's. The call's timers never fire.
 */
@ExtendWith(VertxExtension.class)
class RetryingCallTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** An unmeasured network gets more than {@link #TIMEOUT} for so many bytes. */
    private static final int LARGE_BYTES = 2_000_000;

    private final ManualClock clusterClock = new ManualClock();
    private final WriteIds ids = new WriteIds(clusterClock::nanoTime, () -> 1);
    private final Promise<HttpServerRequest> arrived = Promise.promise();
    private HttpTransport transport;
    private Context context;

    @BeforeEach
    void start(Vertx vertx) {
        FakeHttpNode node = FakeHttpNode.start(vertx);
        node.override(request -> {
            if (request.path().equals("/kv/k")) {
                arrived.tryComplete(request);
            } else {
                request.response().end("{}");
            }
        });
        transport = new HttpTransport(vertx, KvClientOptions.of(node.endpoint()).connectTimeout(TIMEOUT));
        context = vertx.getOrCreateContext();
        ids.hear(1_700_000_000_000L, clusterClock.nanoTime());
    }

    @Test
    void a_write_whose_window_ends_at_its_deadline_holds_up_no_later_write_although_the_clocks_differ() {
        assertThat(turnOfNextWriteAfterLosing(LARGE_BYTES)).isEqualTo(Turn.GO);
    }

    @Test
    void a_write_that_has_time_for_a_repeat_holds_up_later_writes() {
        assertThat(turnOfNextWriteAfterLosing(1)).isEqualTo(Turn.WAIT);
    }

    @Test
    void a_call_from_a_blocking_task_begins_on_the_event_loop() {
        Promise<Boolean> isOnLoop = Promise.promise();
        Payload<?> payload = new SinglePayload<>(NodeRanges.REQUEST, Payload.Policy.ONCE);
        InvocationHandler spy = (proxy, method, arguments) -> {
            if (method.getName().equals("takeTurn")) {
                isOnLoop.tryComplete(Context.isOnEventLoopThread());
            }
            return method.invoke(payload, arguments);
        };
        Payload<?> observed =
                (Payload<?>) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Payload.class}, spy);

        await(context.executeBlocking(() -> transport.send(observed, null, TIMEOUT)));

        assertThat(await(isOnLoop.future())).isTrue();
    }

    private Turn turnOfNextWriteAfterLosing(int bytes) {
        KvRequest put = KvRequest.put("k", Value.text("x".repeat(bytes)), PutOptions.DEFAULT);
        Payload<Integer> payload = new SinglePayload<>(HttpRequests.lazily(put, HttpCall.Answer::status), put, ids);
        ManualScheduler timers = new ManualScheduler(new ManualClock());
        RetryingCall<Integer> call = new RetryingCall<>(
                transport,
                payload,
                timers,
                null,
                TIMEOUT,
                null,
                transport.endpoints().inOrder());
        context.runOnContext(now -> call.start());
        HttpServerRequest request = await(arrived.future());

        // A difference of one millisecond is enough to cause the fault. This is the largest that leaves the window
        // open,
        // so the real time that the test takes does not matter.
        clusterClock.advanceMillis(onContext(payload::delayMillis) - 1);
        request.connection().close();
        Awaitility.await().atMost(TIMEOUT).until(() -> onContext(() -> !call.lastSent.open));

        assertThat(onContext(payload::isInDoubt)).isTrue();
        assertThat(call.result().isComplete()).isFalse();
        return ids.begin("k", put.kind()).turn();
    }

    private <T> T onContext(Supplier<T> read) {
        return await(Future.future(result -> context.runOnContext(now -> result.complete(read.get()))));
    }
}
