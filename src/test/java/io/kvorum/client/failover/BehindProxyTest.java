package io.kvorum.client.failover;

import static io.kvorum.testing.Futures.assertSucceeded;
import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.FakeStore;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.VirtualClientTime;
import io.kvorum.cluster.Sickness;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client whose only endpoint is a TCP balancer, or a proxy that drops probes, on virtual time. */
@ExtendWith(VertxExtension.class)
class BehindProxyTest {
    private static final String VALUE = "{\"key\":\"k\",\"value\":\"v\"}";
    private static final long DEADLINE_MILLIS = 100;

    private VirtualClientTime time;
    private FakeHttpNode proxy;

    enum Fault {
        SLOW,
        FROZEN,
        GONE,
        SICK
    }

    @BeforeEach
    void start(@ProvidedBy(OneEventLoop.class) Vertx vertx) {
        time = new VirtualClientTime(vertx);
        proxy = FakeHttpNode.start(vertx);
        proxy.reportTime(time::wallMillis);
    }

    @ParameterizedTest
    @EnumSource
    void the_connection_to_a_node_in_trouble_is_replaced(Fault fault) {
        List<HttpConnection> connections = new CopyOnWriteArrayList<>();
        proxy.override(request -> {
            connections.add(request.connection());
            if (request.connection().equals(connections.get(0))) {
                misbehave(fault, request.response());
            } else {
                request.response().end(VALUE);
            }
        });
        KvClient client = time.client(KvClientOptions.of(proxy.endpoint()));
        GetOptions hurried = GetOptions.DEFAULT.timeout(Duration.ofMillis(DEADLINE_MILLIS));
        time.complete(client.get("k", hurried));
        time.pass(5 * DEADLINE_MILLIS);

        Future<?> later = time.complete(client.get("k", hurried));

        assertSucceeded(later);
        assertThat(connections).containsOnlyOnce(connections.get(0));
    }

    /** The pool may have handed the connection to a call on another event loop, which would fail if it were closed meanwhile. */
    @Test
    void a_troubled_connection_stays_open_until_the_next_call_gets_it() {
        Promise<Void> closed = Promise.promise();
        proxy.override(request -> {
            request.connection().closeHandler(closed::tryComplete);
            misbehave(Fault.SICK, request.response());
        });
        KvClient client = time.client(KvClientOptions.of(proxy.endpoint()));
        await(time.complete(client.get("k")));
        time.settle();
        assertThat(closed.future().isComplete()).isFalse();

        await(time.complete(client.get("k")));

        await(closed.future());
    }

    @Test
    void the_only_connection_is_replaced_without_reordering_the_calls() {
        List<HttpConnection> connections = new CopyOnWriteArrayList<>();
        proxy.override(request -> {
            connections.add(request.connection());
            if (connections.size() == 1) {
                request.response()
                        .setStatusCode(507)
                        .end(FakeStore.problem(FailureCode.QUOTA_EXCEEDED).encode());
            } else {
                request.response().end(VALUE);
            }
        });
        KvClient client =
                time.client(KvClientOptions.of(proxy.endpoint()).connections(1).batching(false));

        time.complete(Future.join(client.get("a"), client.get("b"), client.get("c")));

        assertThat(proxy.requests())
                .extracting(line -> line.replaceFirst("\\?.*", ""))
                .containsExactly("GET /kv/a", "GET /kv/b", "GET /kv/c");
        assertThat(connections.get(2)).isNotSameAs(connections.get(0));
    }

    private void misbehave(Fault fault, HttpServerResponse response) {
        switch (fault) {
            case SLOW -> time.after(2 * DEADLINE_MILLIS, () -> response.end(VALUE));
            case GONE -> response.setStatusCode(502).end("<html>");
            case SICK -> response.putHeader(Sickness.HEADER, "isolated").end(VALUE);
            case FROZEN -> {}
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_proxy_that_drops_probes_blocks_no_write(boolean hangsUp) {
        Promise<Void> closed = Promise.promise();
        proxy.healthAnswers(request -> {
            request.connection().closeHandler(closed::tryComplete);
            if (hangsUp) {
                request.connection().close();
            }
        });
        KvClient client = time.client(KvClientOptions.of(proxy.endpoint()));

        await(time.complete(client.put("k", "v")));

        time.settle();
        assertThat(proxy.requests())
                .filteredOn(line -> line.startsWith("PUT /kv/k"))
                .hasSize(1);
        assertSucceeded(closed.future());
    }
}
