package io.kvorum.client.failover;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.OneEventLoop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Two nodes, and a client that knows how soon they usually answer. Without {@link HealthChecks}, its calls would wait for half a day. */
@ExtendWith(VertxExtension.class)
class FrozenEndpointTest {
    /** One loop, so that a busy machine cannot stall a healthy node without stalling the client too. */
    private Vertx vertx;

    private FakeHttpNode first;
    private FakeHttpNode second;
    private KvClient client;
    private final List<String> keys =
            IntStream.range(0, 100).mapToObj(i -> "k" + i).toList();

    @BeforeEach
    void meet(@ProvidedBy(OneEventLoop.class) Vertx provided) {
        vertx = provided;
        first = FakeHttpNode.start(vertx);
        second = FakeHttpNode.start(vertx);
        client = KvClient.http(
                vertx,
                KvClientOptions.of(first.endpoint(), second.endpoint())
                        .timeout(Duration.ofDays(1))
                        .backoff(Duration.ofDays(1))
                        .routeByKey(true)
                        .batching(true));
        keys.forEach(key -> await(client.get(key)));
    }

    @Test
    void reads_leave_a_frozen_endpoint_and_later_writes_avoid_it() {
        second.fallSilent();

        keys.forEach(key -> await(client.get(key)));
        await(Future.all(keys.stream().map(key -> client.put(key, "v")).toList()));

        assertThat(second.healthAsked()).isPositive();
    }

    @Test
    @Tag("medium")
    void a_read_waits_at_its_last_endpoint_although_that_is_silent_too() {
        BlockingDeque<HttpServerRequest> reads = new LinkedBlockingDeque<>();
        Promise<Void> givenUp = Promise.promise();
        Consumer<HttpServerRequest> silent = request -> {
            if (request.path().startsWith("/kv")) {
                reads.add(request);
            } else if (reads.size() == 2) {
                // The client closes the connection when it gives up its question for the health.
                request.response().closeHandler(givenUp::tryComplete);
            }
        };
        first.override(silent);
        second.override(silent);

        Future<GetResult> read = client.get("k");
        await(givenUp.future());
        reads.getLast().response().end("{\"key\":\"k\",\"value\":\"v\"}");

        assertThat(await(read).text()).isEqualTo("v");
    }
}
