package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.DeleteOptions;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.port.Scheduler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * How long an outbox lets calls wait. Calls that travel alone never end here and the outbox's timer never fires, so only
 * full batches leave.
 */
@ExtendWith(VertxExtension.class)
class OutboxTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Context context;
    private Outbox outbox;
    private int calls;
    private volatile long lingerMillis;
    private volatile Promise<Void> batchEnded;
    private volatile int status = 200;
    private volatile long delayMillis = 1;

    @BeforeEach
    void queueOneCall(@ProvidedBy(OneEventLoop.class) Vertx vertx) {
        context = vertx.getOrCreateContext();
        FakeHttpNode node = FakeHttpNode.start(vertx);
        node.overrideWithBody((request, body) -> vertx.setTimer(
                delayMillis, due -> request.response().setStatusCode(status).end("[{\"item\":1,\"status\":200}]")));
        KvClientOptions options = KvClientOptions.of(node.endpoint())
                .timeout(PATIENCE)
                .connectTimeout(PATIENCE)
                .connections(1_000);
        outbox = new Outbox(
                new HttpTransport(vertx, options),
                this::schedule,
                new Linger(this::endLinger, () -> false, () -> {}),
                Endpoint.parse(node.endpoint()));
        // The first calls make the outbox probe the endpoint, and travel alone until it has answered.
        Awaitility.await().atMost(PATIENCE).until(() -> add(1) > 0);
    }

    @Test
    void calls_wait_longer_after_a_batch_was_answered_slowly() {
        assertThat(lingerAfterSlowBatch(200)).isGreaterThan(QueueingDelay.MIN_LINGER_MILLIS);
    }

    @Test
    void batch_without_results_is_not_timed() {
        assertThat(lingerAfterSlowBatch(503)).isEqualTo(QueueingDelay.MIN_LINGER_MILLIS);
    }

    /** The second batch is slower than the first by the longest wait, however long the first one took. */
    private long lingerAfterSlowBatch(int slowStatus) {
        long beganNanos = System.nanoTime();
        assertThat(lingerAfterBatch()).isEqualTo(QueueingDelay.MIN_LINGER_MILLIS);
        delayMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos) + QueueingDelay.MAX_LINGER_MILLIS;
        status = slowStatus;
        return lingerAfterBatch();
    }

    private long lingerAfterBatch() {
        batchEnded = Promise.promise();
        add(Outbox.MAX_CALLS - 1);
        await(batchEnded.future());
        return add(1);
    }

    /** Returns the latest wait that the outbox has begun, or 0 if it has begun none. */
    private long add(int count) {
        Promise<Long> added = Promise.promise();
        context.runOnContext(now -> {
            for (int i = 0; i < count; i++) {
                outbox.add(new StubCall(
                        KvRequest.delete("key" + calls++, DeleteOptions.DEFAULT), () -> Future.future(never -> {})));
            }
            outbox.flush();
            added.complete(lingerMillis);
        });
        return await(added.future());
    }

    private Scheduler.Cancellable schedule(long millis, Runnable neverRun) {
        if (millis > 0) {
            lingerMillis = millis;
        }
        return () -> {};
    }

    private Scheduler.Cancellable endLinger(long millis, Runnable end) {
        context.runOnContext(now -> {
            end.run();
            batchEnded.complete();
        });
        return () -> {};
    }
}
