package io.kvorum.client.connection;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Names;
import io.kvorum.runtime.dns.AddressCache;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.kvorum.testing.NeedsLoopbackAliases;
import io.kvorum.testing.SystemMessages;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.RequestOptions;
import io.vertx.junit5.VertxExtension;
import java.net.ConnectException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(VertxExtension.class)
@NeedsLoopbackAliases
class ConnectorTest {
    private static Vertx vertx;
    /** The port must also be free at 127.0.0.1, which port 0 does not ensure. */
    private final HttpServer server = await(vertx.createHttpServer()
            .requestHandler(request -> request.response().end(request.getHeader("Host")))
            .listen(FreePorts.allocate(1).get(0), "127.0.0.9"));

    private final ManualClock clock = new ManualClock();
    private AddressCache cache;

    @BeforeAll
    static void shareVertx(Vertx provided) {
        vertx = provided;
    }

    private Future<HttpClientRequest> request(String... addresses) {
        Names names = (name, found, failed) -> found.accept(List.of(addresses));
        cache = AddressCache.forClient(vertx, names, clock::nanoTime, new ManualScheduler(clock));
        Connector connector = new Connector(vertx.createHttpClient()::request, cache, clock::nanoTime);
        return connector.request(new RequestOptions()
                .setHost("localhost")
                .setPort(server.actualPort())
                .setConnectTimeout(30_000));
    }

    @Test
    void a_server_is_found_at_any_address_of_its_name() {
        String host = await(request("127.0.0.1", "0:0:0:0:0:0:0:1", "127.0.0.8", "127.0.0.9")
                        // In one step on the event loop, or the body may pass before anybody asks for it.
                        .compose(request -> request.send().compose(response -> response.body())))
                .toString();
        assertThat(host).isEqualTo("localhost:" + server.actualPort());
    }

    @ParameterizedTest
    @CsvSource({"0, 127.0.0.9", "200, 127.0.0.8"})
    void an_abandoned_request_counts_against_its_address_only_after_a_wait(long waitedMillis, String first) {
        awaitFailure(
                Future.future(abandoned -> vertx.runOnContext(now -> request("127.0.0.9", "127.0.0.8")
                        .compose(request -> {
                            clock.advanceMillis(waitedMillis);
                            request.exceptionHandler(expected -> {}).reset();
                            return request.response();
                        })
                        .onFailure(abandoned::fail))),
                Throwable.class);

        assertThat(await(cache.of(new AddressCache.Target("localhost", server.actualPort()), 1)))
                .startsWith(first);
    }

    @Test
    void a_name_where_nobody_is_says_so() {
        assertThat(awaitFailure(request("127.0.0.1", "0:0:0:0:0:0:0:1"), ConnectException.class))
                .hasMessageContaining(SystemMessages.connectionRefused());
    }
}
