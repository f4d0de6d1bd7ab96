package io.kvorum.client.failover;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.PutOptions;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.VirtualClientTime;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers that give up long before a node counts as slow, on virtual time. */
@ExtendWith(VertxExtension.class)
class ShortDeadlineTest {
    private static final long STEP_MILLIS = 20;
    private static final int CALLS_PER_SECOND = 50;

    private VirtualClientTime time;
    private List<FakeHttpNode> nodes;

    @BeforeEach
    void start(@ProvidedBy(OneEventLoop.class) Vertx vertx) {
        time = new VirtualClientTime(vertx);
        nodes = Stream.generate(() -> FakeHttpNode.start(vertx)).limit(3).toList();
        for (FakeHttpNode node : nodes) {
            node.reportTime(time::wallMillis);
            node.healthAnswers(request -> request.response().end());
        }
    }

    /** A caller that is interrupted or cancels leaves its call running, which is the case with the default timeout. */
    @ParameterizedTest
    @CsvSource({
        "20,true,true,true",
        "20,true,false,false",
        "20,false,true,false",
        "80,true,true,true",
        "5000,true,true,true"
    })
    void a_frozen_node_is_left_within_a_second(long timeoutMillis, boolean writes, boolean batching, boolean wasUsed) {
        KvClient client = client(batching);
        if (wasUsed) {
            await(time.complete(client.put("k", "v")));
        }
        nodes.get(0).fallSilent();
        callForASecond(client, timeoutMillis, writes);
        nodes.get(0).requests().clear();

        assertThat(callForASecond(client, timeoutMillis, writes)).allMatch(Future::succeeded);
        assertThat(nodes.get(0).requests()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void a_deadline_too_short_for_healthy_nodes_causes_few_probes_and_connections(boolean writes, boolean batching) {
        Set<HttpConnection> connections = ConcurrentHashMap.newKeySet();
        for (FakeHttpNode node : nodes) {
            node.override(request -> {
                connections.add(request.connection());
                if (request.path().startsWith("/health")) {
                    request.response().end();
                } else {
                    time.after(3 * STEP_MILLIS, () -> request.response().end("{}"));
                }
            });
        }
        KvClient client = client(batching);
        callForASecond(client, STEP_MILLIS, writes);
        int opened = connections.size();
        int probed = probes();

        assertThat(callForASecond(client, STEP_MILLIS, writes)).noneMatch(Future::succeeded);
        assertThat(connections.size() - opened).as("new connections").isLessThanOrEqualTo(6);
        assertThat(probes() - probed).as("probes").isLessThanOrEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_write_without_an_id_is_aborted_at_its_deadline(boolean batching) {
        Promise<Void> received = Promise.promise();
        Promise<Void> closed = Promise.promise();
        nodes.get(0).override(request -> {
            request.response().closeHandler(closed::tryComplete);
            received.tryComplete();
        });
        KvClient client = time.client(
                KvClientOptions.of(nodes.get(0).endpoint()).batching(batching).retryWrites(false));

        Future<?> put = client.put("k", Value.text("v"), PutOptions.DEFAULT.timeout(Duration.ofMillis(STEP_MILLIS)));
        await(received.future());
        time.pass(STEP_MILLIS);

        awaitFailure(put, UnknownOutcomeException.class);
        await(closed.future());
    }

    private int probes() {
        return nodes.stream().mapToInt(FakeHttpNode::healthAsked).sum();
    }

    private KvClient client(boolean batching) {
        return time.client(
                KvClientOptions.of(nodes.stream().map(FakeHttpNode::endpoint).toList())
                        .batching(batching));
    }

    private List<Future<?>> callForASecond(KvClient client, long timeoutMillis, boolean writes) {
        Duration timeout = Duration.ofMillis(timeoutMillis);
        List<Future<?>> calls = new ArrayList<>();
        for (int i = 0; i < CALLS_PER_SECOND; i++) {
            calls.add(
                    writes
                            ? client.put(
                                    "k",
                                    Value.text("v"),
                                    PutOptions.DEFAULT.ifAbsent().timeout(timeout))
                            : client.get("k", GetOptions.DEFAULT.timeout(timeout)));
            time.settle();
            time.pass(STEP_MILLIS);
        }
        return calls;
    }
}
