package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.DeleteOptions;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When an outbox sends calls beside those in flight. Time is virtual, and only the probe for batches reaches a server. */
@ExtendWith(VertxExtension.class)
class OutboxPipeliningTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final KvRequest READ = KvRequest.get("key", GetOptions.DEFAULT);
    private static final KvRequest WRITE = KvRequest.delete("key", DeleteOptions.DEFAULT);

    private final VirtualTime time = new VirtualTime();
    private final Linger linger = new Linger(time.scheduler(), () -> false, () -> {});
    private final List<Promise<HttpCall.Answer>> inFlight = new ArrayList<>();
    private Context context;
    private Outbox outbox;

    @BeforeEach
    void learnThatTheEndpointTakesBatches(@ProvidedBy(OneEventLoop.class) Vertx vertx) {
        context = vertx.getOrCreateContext();
        FakeHttpNode node = FakeHttpNode.start(vertx);
        node.overrideWithBody((request, body) -> request.response().end("[{\"item\":1,\"status\":200}]"));
        KvClientOptions options =
                KvClientOptions.of(node.endpoint()).timeout(PATIENCE).connectTimeout(PATIENCE);
        HttpTransport transport =
                new HttpTransport(vertx, options, 1, time.clock(), time.scheduler(), own -> time.scheduler());
        outbox = new Outbox(transport, time.scheduler(), linger, Endpoint.parse(node.endpoint()));
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> onLoop(() -> {
                    boolean queues = sendUntilOneWaits(WRITE) == Outbox.BUSY;
                    while (!inFlight.isEmpty()) {
                        answerOldest(503);
                    }
                    return queues;
                }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void no_call_of_a_light_load_waits_for_a_distant_endpoint(boolean reads) {
        KvRequest request = reads ? READ : WRITE;
        measure(request, 20, 200);

        onLoop(() -> {
            for (int i = 0; i < 400; i++) {
                assertThat(isSentAtOnce(request)).isTrue();
                time.clock().advanceMicros(2_500);
                if (inFlight.size() == 8) {
                    answerOldest(200);
                }
            }
            return null;
        });
    }

    @ParameterizedTest
    @CsvSource({"20, 200, 16", "20, 404, 16", "20, 503, 2", "1, 200, 2"})
    void only_a_distant_endpoint_that_serves_gets_up_to_half_of_the_connections(long millis, int status, int sent) {
        measure(READ, millis, status);

        assertThat(onLoop(() -> sendUntilOneWaits(READ))).isEqualTo(sent);
    }

    @Test
    void calls_wait_again_when_the_endpoint_falls_silent() {
        measure(READ, 20, 200);
        onLoop(() -> isSentAtOnce(READ));
        time.clock().advanceMillis(80);

        assertThat(onLoop(() -> sendUntilOneWaits(READ))).isEqualTo(Outbox.BUSY);
    }

    @ParameterizedTest
    @CsvSource({"3, false", "18, true"})
    void writers_stay_together_if_the_disk_takes_most_of_their_time(long readMillis, boolean isSent) {
        measure(READ, readMillis, 200);
        measure(WRITE, 20, 200);
        linger.batchEnded(8, 20);

        assertThat(onLoop(() -> isSentAtOnce(WRITE))).isEqualTo(isSent);
    }

    private void measure(KvRequest request, long millis, int status) {
        onLoop(() -> {
            for (int i = 0; i < 100; i++) {
                assertThat(isSentAtOnce(request)).isTrue();
                time.clock().advanceMillis(millis);
                answerOldest(status);
            }
            return null;
        });
    }

    /** Returns the number of calls that are then in flight. */
    private int sendUntilOneWaits(KvRequest request) {
        return isSentAtOnce(request) ? sendUntilOneWaits(request) : inFlight.size();
    }

    private boolean isSentAtOnce(KvRequest request) {
        int before = inFlight.size();
        outbox.add(new StubCall(request, () -> Future.future(inFlight::add)));
        time.runDue();
        return inFlight.size() > before;
    }

    private void answerOldest(int status) {
        inFlight.remove(0).complete(new HttpCall.Answer(status, Buffer.buffer(), "id", null, false));
        time.runDue();
    }

    private <T> T onLoop(Supplier<T> task) {
        Promise<Void> begun = Promise.promise();
        Future<T> result = begun.future().map(now -> task.get());
        context.runOnContext(begun::complete);
        return await(result);
    }
}
