package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.UrgentCalls;
import io.kvorum.client.VirtualClientTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Which calls pass the writes that a limiter holds. Two connections allow 128 in flight, and no time passes. */
@ExtendWith(VertxExtension.class)
class HeldCallsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int WRITES = 200;

    private final List<String> arrived = new CopyOnWriteArrayList<>();
    private final Promise<Void> awake = Promise.promise();
    private VirtualClientTime time;
    private KvClient client;

    @BeforeEach
    void connect(@ProvidedBy(OneEventLoop.class) Vertx vertx) {
        FakeHttpNode node = FakeHttpNode.start(vertx);
        node.override(request -> {
            arrived.add(request.path());
            awake.future()
                    .onSuccess(now -> request.response().setStatusCode(400).end());
        });
        time = new VirtualClientTime(vertx);
        client = time.client(KvClientOptions.of(node.endpoint())
                .timeout(PATIENCE)
                .connectTimeout(PATIENCE)
                .retryWrites(false)
                .batching(true)
                .connections(2));
    }

    @Test
    void an_urgent_write_passes() {
        assertThat(passes(kv -> ((UrgentCalls) kv).urgent().delete("last"))).isTrue();
    }

    @Test
    void a_read_passes() {
        assertThat(passes(kv -> kv.get("last"))).isTrue();
    }

    @Test
    void another_write_waits_for_its_turn() {
        assertThat(passes(kv -> kv.delete("last"))).isFalse();
    }

    private boolean passes(Function<KvClient, Future<?>> last) {
        List<Future<?>> calls = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            calls.add(client.delete("key" + i));
        }
        calls.add(last.apply(client));
        time.settle();
        awake.complete();
        await(Future.join(calls).otherwiseEmpty());
        assertThat(arrived).contains("/kv/last", "/kv/key0", "/kv/key160");
        return arrived.indexOf("/kv/last") < arrived.indexOf("/kv/key160");
    }
}
