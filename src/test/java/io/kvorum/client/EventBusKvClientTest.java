package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class EventBusKvClientTest extends KvClientContract {
    private Vertx vertx;
    private FakeBusNode node;
    private KvClient client;

    @BeforeEach
    void start(Vertx provided) {
        vertx = provided;
        node = new FakeBusNode(vertx, "node1");
        client = KvClient.eventBus(vertx, "node1");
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
        return call.apply(KvClient.eventBus(vertx, "node1", timeout));
    }

    @Override
    FakeStore store() {
        return node.store();
    }

    @Test
    void a_node_that_is_not_here_is_definitely_unavailable() {
        KvClient elsewhere = KvClient.eventBus(vertx, "node2");
        UnavailableException failed = awaitFailure(elsewhere.put("k", "v"), UnavailableException.class);
        assertThat(failed.code()).contains(FailureCode.UNAVAILABLE);
        assertThat(failed).hasMessageContaining("kvorum.node2.kv.put");
        awaitFailure(elsewhere.get("k"), UnavailableException.class);
    }

    @Test
    void a_consumer_that_breaks_leaves_a_write_unknown() {
        vertx.eventBus().consumer("kvorum.broken.kv.put", message -> message.fail(7, "broken"));
        vertx.eventBus().consumer("kvorum.broken.kv.get", message -> message.reply("text"));
        KvClient broken = KvClient.eventBus(vertx, "broken");
        awaitFailure(broken.put("k", "v"), UnknownOutcomeException.class);
        awaitFailure(broken.get("k"), UnavailableException.class);
    }

    @Test
    void messages_are_plain_json_that_any_verticle_can_send() {
        await(client.put("k", "v"));
        assertThat(node.store().lastRequest)
                .isEqualTo(new JsonObject().put("key", "k").put("value", "v"));
    }
}
