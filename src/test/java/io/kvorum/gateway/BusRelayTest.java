package io.kvorum.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.Addresses;
import io.kvorum.cluster.Member;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.NodesTest;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.peer.MemberApi;
import io.kvorum.peer.Wire;
import io.kvorum.port.Clock;
import io.kvorum.runtime.SystemClock;
import io.kvorum.runtime.VertxScheduler;
import io.kvorum.runtime.dns.SystemNames;
import io.kvorum.testing.Configs;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.Futures;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Sends each message to a node's own addresses, and to routes that relay it to the same node. */
class BusRelayTest extends NodesTest {
    private Vertx vertx;

    private JsonObject ask(String node, String operation, JsonObject message) {
        return Futures.await(vertx.eventBus().<JsonObject>request(new Addresses(node).kv(operation), message))
                .body();
    }

    private JsonObject sameReply(String operation, JsonObject message) {
        JsonObject relayed = ask("healing", operation, message);
        assertThat(relayed).isEqualTo(ask("node1", operation, message));
        return relayed;
    }

    private Future<Void> startRelay(Context context) {
        KvorumConfig config = Configs.of("node.id=healing");
        Clock clock = new SystemClock();
        VertxScheduler scheduler = new VertxScheduler(vertx, context, clock);
        Wire wire = NodeOptions.wire(vertx, config, null, new SystemNames("names", scheduler::soon), clock, scheduler);
        List<Member> members = List.of(
                new Member("down", "localhost:" + FreePorts.allocate(1).get(0)),
                new Member("node1", nodes.address("node1")));
        BusRelay.Slot slot = new BusRelay.Slot();
        slot.set(new BusRelay(new MemberApi(wire, members, PATIENCE.toMillis()), scheduler::soon, scheduler, clock));
        new KvBusRoutes(vertx, config, clock, new FollowerLimit(0), slot).startWithoutWatches();
        return Future.succeededFuture();
    }

    @Test
    void relayed_requests_get_the_replies_of_a_node() {
        nodes.start(1);
        vertx = nodes.vertx("node1");
        Futures.await(vertx.deployVerticle(this::startRelay));
        JsonObject key = JsonObject.of("key", "a +&ü/1");
        assertThat(sameReply("get", key).getBoolean("found")).isFalse();

        for (Object value : List.of(
                "te\"xt",
                7,
                Buffer.buffer(new byte[] {-1, -2}),
                JsonObject.of("price", new BigDecimal("0.12345678901234567890123")))) {
            JsonObject put = key.copy()
                    .put("value", value)
                    .put("ttl", "none")
                    .put("w", 1)
                    .put("returnBody", true);
            JsonObject own = ask("node1", "put", put);
            JsonObject relayed = ask("healing", "put", put);
            assertThat(relayed.fieldNames()).isEqualTo(own.fieldNames()).doesNotContain("error");
            Stream.of("value", "valueBase64")
                    .forEach(field -> assertThat(relayed.getValue(field)).isEqualTo(own.getValue(field)));
            sameReply("get", key);
        }
        assertThat(sameReply("list", JsonObject.of("prefix", "a +&ü", "values", true))
                        .encode())
                .contains("price");
        sameReply("list", JsonObject.of());
        assertThat(sameReply("put", key.copy().put("value", "v").put("ifNoneMatch", "*"))
                        .fieldNames())
                .containsExactly("error");
        sameReply("batch", JsonObject.of("items", JsonArray.of(key.copy().put("op", "get"))));
        sameReply("batch", JsonObject.of("items", JsonArray.of()));
        ask("healing", "delete", key);
        assertThat(sameReply("get", key.copy().put("wait", "1ms")).getBoolean("found"))
                .isFalse();
    }
}
