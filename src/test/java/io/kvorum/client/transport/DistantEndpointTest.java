package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.failover.Endpoints;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.http.Payload;
import io.kvorum.client.http.SinglePayload;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class DistantEndpointTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** A restore sends nothing but such calls. */
    @Test
    void an_endpoint_that_seemed_distant_is_measured_again_although_no_call_may_be_repeated(Vertx vertx) {
        FakeHttpNode busy = FakeHttpNode.start(vertx);
        FakeHttpNode other = FakeHttpNode.start(vertx);
        busy.override(request -> request.response().end("{}"));
        other.override(request -> request.response().end("{}"));
        HttpTransport transport = new HttpTransport(vertx, KvClientOptions.of(busy.endpoint(), other.endpoint()));
        Endpoints endpoints = transport.endpoints();
        for (int probe = 0; probe < 2; probe++) {
            endpoints.probed(endpoints.all().get(0), TIMEOUT.toNanos());
            endpoints.probed(endpoints.all().get(1), Duration.ofMillis(1).toNanos());
        }
        assertThat(endpoints.inOrder()).endsWith(endpoints.all().get(0));

        HttpCall<Integer> batch =
                HttpCall.ofBatch("application/json", Buffer.buffer("[]"), true, HttpCall.Answer::status);
        Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(1)).until(() -> {
            await(transport.send(new SinglePayload<>(batch, Payload.Policy.ONCE), null, TIMEOUT));
            return endpoints.inOrder().equals(endpoints.all());
        });
        assertThat(busy.healthAsked()).isPositive();
    }
}
