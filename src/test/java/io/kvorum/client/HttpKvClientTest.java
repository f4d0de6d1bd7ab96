package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.transport.HttpTransport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class HttpKvClientTest extends KvClientContract {
    private static Vertx vertx;
    private FakeHttpNode node;
    private KvClient client;

    @BeforeAll
    static void shareVertx(@ProvidedBy(OneEventLoop.class) Vertx provided) {
        vertx = provided;
    }

    @BeforeEach
    void start() {
        node = FakeHttpNode.start(vertx);
        // The refusals of this node never pass, and further rounds would only take time.
        client = new HttpKvClient(new HttpTransport(vertx, KvClientOptions.of(node.endpoint()), 1));
    }

    @AfterEach
    void stop() {
        await(client.close());
    }

    @Override
    KvClient client() {
        return client;
    }

    @Override
    <T> Future<T> timingOut(Duration timeout, Function<KvClient, Future<T>> call) {
        VirtualClientTime time = new VirtualClientTime(vertx);
        KvClient timed = time.client(KvClientOptions.of(node.endpoint()).timeout(timeout));
        // Connecting times out on real time, so a patient read does it.
        await(timed.get("a", GetOptions.DEFAULT.timeout(Duration.ofSeconds(30))));
        return time.complete(call.apply(timed)).eventually(timed::close);
    }

    @Override
    FakeStore store() {
        return node.store();
    }

    @Test
    void the_request_line_carries_the_key_encoded_to_the_last_dot() {
        await(client.get("a/../b.c é"));
        assertThat(node.requests()).containsExactly("GET /kv/a%2F%2E%2E%2Fb%2Ec%20%C3%A9");
    }

    @Test
    void a_prefix_of_the_endpoint_comes_before_the_route() {
        KvClient behindProxy = KvClient.http(vertx, KvClientOptions.of("http://" + node.endpoint() + "/store/"));
        awaitFailure(behindProxy.get("k"), RejectedException.class);
        assertThat(node.requests()).containsExactly("GET /store/kv/k");
        await(behindProxy.close());
    }

    @Test
    void a_request_id_is_sent_and_known_when_the_answer_has_none() {
        AtomicReference<String> sent = new AtomicReference<>();
        node.override(request -> {
            sent.set(request.getHeader("X-Request-Id"));
            request.response().setStatusCode(400).end();
        });
        UnavailableException failed = awaitFailure(client.get("k"), UnavailableException.class);
        assertThat(failed.requestId()).contains(sent.get());
        assertThat(sent.get()).matches("[0-9a-f]{16}");
        assertThat(failed.codeText()).isEmpty();
    }

    @Test
    void a_bare_server_error_of_a_proxy_leaves_a_write_unknown() {
        node.override(HttpKvClientTest::badGateway);
        assertThat(awaitFailure(client.put("k", "v"), UnknownOutcomeException.class)
                        .status())
                .isEqualTo(503);
        assertThat(node.requests()).hasSize(1);
        awaitFailure(client.get("k"), UnavailableException.class);
    }

    private static void badGateway(HttpServerRequest request) {
        request.response()
                .setStatusCode(503)
                .putHeader("Content-Type", "text/html")
                .end("<h1>no</h1>");
    }

    @Test
    void a_redirect_is_not_followed() {
        node.override(request -> request.response()
                .setStatusCode(307)
                .putHeader("Location", "/elsewhere")
                .end());
        assertThat(awaitFailure(client.put("k", "v"), UnavailableException.class)
                        .status())
                .isEqualTo(307);
        assertThat(node.requests()).hasSize(1);
    }

    @Test
    void an_answer_beyond_the_limit_is_not_taken_in() {
        KvClient careful =
                KvClient.http(vertx, KvClientOptions.of(node.endpoint()).maxAnswerBytes(1000));
        await(client.put("k", "x".repeat(2000)));
        assertThat(awaitFailure(careful.get("k"), UnavailableException.class))
                .hasMessageContaining("limit of 1000 bytes");
        await(careful.close());
    }

    @Test
    void a_closed_client_fails_at_once_and_definitely() {
        await(client.close());
        awaitFailure(client.put("k", "v"), UnavailableException.class);
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void requests_beyond_pool_and_queue_are_refused_definitely() {
        node.fallSilent();
        KvClient small = KvClient.http(
                vertx, KvClientOptions.of(node.endpoint()).connections(1).waitQueue(1));
        var first = small.put("k", "1");
        var second = small.put("k", "2");
        var third = small.put("k", "3");
        awaitFailure(third, UnavailableException.class);
        await(small.close());
        awaitFailure(first, KvClientException.class);
        awaitFailure(second, KvClientException.class);
    }
}
