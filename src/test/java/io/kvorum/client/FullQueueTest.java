package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.client.http.HttpCall;
import io.kvorum.client.http.HttpRequests;
import io.kvorum.client.http.Payload;
import io.kvorum.client.http.SinglePayload;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.transport.HttpTransport;
import io.kvorum.client.transport.RetryingCall;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A silent node holds the client's only connection, and one call fills its queue. */
@ExtendWith(VertxExtension.class)
class FullQueueTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private HttpTransport transport;

    /** Returns the refusal of the call that was one too many. */
    private Throwable overfill(Vertx vertx, boolean batching) {
        FakeHttpNode node = FakeHttpNode.start(vertx);
        node.fallSilent();
        transport = new HttpTransport(
                vertx,
                KvClientOptions.of(node.endpoint())
                        .timeout(LONG)
                        .connectTimeout(LONG)
                        .connections(1)
                        .waitQueue(1)
                        .batching(batching));
        KvClient client = new HttpKvClient(transport);
        client.put("sent", "1");
        await().until(() -> !node.requests().isEmpty());
        client.put("queued", "1");
        Future<PutResult> refused = client.put("refused", "1");
        await().until(refused::isComplete);
        return refused.cause();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_refusal_says_what_to_change_and_does_not_count_against_the_node(boolean batching, Vertx vertx) {
        Throwable refusal = overfill(vertx, batching);

        assertThat(refusal).isInstanceOf(UnavailableException.class).hasMessageContaining("increase waitQueue");
        assertThat(refusal.getMessage().contains("Enable batching")).isEqualTo(!batching);
        assertThat(transport.endpoints().inOrder()).noneMatch(transport.endpoints()::isInTrouble);
    }

    @Test
    void a_refusal_waits_for_a_timer_so_that_its_caller_cannot_spin(Vertx vertx) {
        overfill(vertx, true);
        ManualClock clock = new ManualClock();
        ManualScheduler timers = new ManualScheduler(clock);
        KvRequest get = KvRequest.get("refused", GetOptions.DEFAULT);
        Payload<Integer> call = new SinglePayload<>(HttpRequests.lazily(get, HttpCall.Answer::status), get, null);
        RetryingCall<Integer> exchange = new RetryingCall<>(
                transport, call, timers, null, LONG, null, transport.endpoints().inOrder());

        Future<Void> started =
                Future.future(done -> transport.outboxes().scheduler().soon(() -> {
                    exchange.startInOutboxes(get, true, false);
                    done.complete();
                }));
        await().until(started::isComplete);

        assertThat(exchange.result().isComplete()).isFalse();
        clock.advanceMillis(1_000);
        timers.runOne();
        assertThat(exchange.result().cause()).hasMessageContaining("waitQueue");
    }
}
