package io.kvorum.client.failover;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.PutOptions;
import io.kvorum.client.VirtualClientTime;
import io.kvorum.failure.FailureCode;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** How long one sick node of three delays a whole call, with the default timeouts, on virtual time. */
@ExtendWith(VertxExtension.class)
class CallDelayTest {
    private static final long MAX_DELAY_MILLIS = 500;

    private VirtualClientTime time;
    private List<FakeHttpNode> nodes;

    enum Fault {
        FROZEN,
        /** The node passes health checks, but responds to no call. */
        HUNG,
        KILLED,
        ISOLATED,
        DROPS_CONNECTIONS
    }

    enum Call {
        GET,
        PUT,
        PUT_IF_ABSENT,
        DELETE
    }

    @BeforeEach
    void start(@ProvidedBy(OneEventLoop.class) Vertx vertx) {
        time = new VirtualClientTime(vertx);
        nodes = Stream.generate(() -> FakeHttpNode.start(vertx)).limit(3).toList();
        for (FakeHttpNode node : nodes) {
            node.reportTime(time::wallMillis);
            node.healthAnswers(request -> request.response().end());
        }
    }

    static Stream<Arguments> cases() {
        return Stream.of(Fault.values()).flatMap(fault -> Stream.of(Call.values())
                .flatMap(call -> Stream.of(false, true).map(batching -> Arguments.of(fault, call, batching))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void one_call_is_delayed_briefly_and_the_next_avoids_the_node(Fault fault, Call call, boolean batching) {
        KvClient client = client(batching);
        millisOf(Call.PUT, client);
        FakeHttpNode sick = nodes.stream()
                .filter(node -> !node.requests().isEmpty())
                .findFirst()
                .orElseThrow();
        inject(fault, sick);

        assertThat(millisOf(call, client)).as("%s beside %s", call, fault).isLessThanOrEqualTo(MAX_DELAY_MILLIS);

        sick.requests().clear();
        millisOf(call, client);
        assertThat(sick.requests()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void the_first_write_of_a_client_is_delayed_no_longer(Fault fault) {
        inject(fault, nodes.get(0));

        assertThat(millisOf(Call.PUT, client(false))).isLessThanOrEqualTo(MAX_DELAY_MILLIS);
    }

    private KvClient client(boolean batching) {
        return time.client(
                KvClientOptions.of(nodes.stream().map(FakeHttpNode::endpoint).toList())
                        .batching(batching));
    }

    private long millisOf(Call call, KvClient client) {
        long began = time.wallMillis();
        Future<?> result =
                switch (call) {
                    case GET -> client.get("k");
                    case PUT -> client.put("k", "v");
                    case PUT_IF_ABSENT -> client.put("k", Value.text("v"), PutOptions.DEFAULT.ifAbsent());
                    case DELETE -> client.delete("k");
                };
        await(time.complete(result));
        return time.wallMillis() - began;
    }

    private static void inject(Fault fault, FakeHttpNode node) {
        switch (fault) {
            case FROZEN -> node.fallSilent();
            case HUNG ->
                node.override(request -> {
                    if (request.path().startsWith("/health")) {
                        request.response().end();
                    }
                });
            case KILLED -> node.stop();
            case ISOLATED -> node.failWith(FailureCode.WRITE_QUORUM_UNAVAILABLE);
            case DROPS_CONNECTIONS ->
                node.override(request -> request.connection().close());
        }
    }
}
