package io.kvorum.embed;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.Http;
import io.kvorum.testing.SystemMessages;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@ExtendWith(VertxExtension.class)
class EmbeddedKvorumTest {
    @TempDir
    Path directory;

    private KvorumConfig configOf(String id) {
        return ConfigLoader.fromJson(new JsonObject()
                .put("node", new JsonObject().put("id", id).put("dataDir", directory.toString()))
                .put("http", new JsonObject().put("port", 0)));
    }

    private EmbeddedKvorum start(Vertx vertx, String id) {
        return await(EmbeddedKvorum.start(vertx, configOf(id)));
    }

    @Test
    void what_is_put_over_the_event_bus_is_read_over_http(Vertx vertx) {
        EmbeddedKvorum kvorum = start(vertx, "inside");
        await(kvorum.client().put("hello", "world"));
        assertThat(Http.get("http://localhost:" + kvorum.port() + "/kv/hello")
                        .json()
                        .getString("value"))
                .isEqualTo("world");
        await(kvorum.stop());
    }

    private static JsonObject port(int port) {
        return new JsonObject().put("http", new JsonObject().put("port", port));
    }

    @Test
    void a_node_without_a_port_is_used_over_the_event_bus_and_may_get_one_later(Vertx vertx) {
        EmbeddedKvorum silent =
                await(EmbeddedKvorum.start(vertx, configOf("inside").with(port(-1))));
        assertThat(silent.port()).isEqualTo(-1);
        await(silent.client().put("hello", new JsonObject().put("a", 1)));
        assertThat(await(silent.client().get("hello")).json().getInteger("a")).isEqualTo(1);
        await(silent.stop());

        EmbeddedKvorum heard = start(vertx, "inside");
        assertThat(Http.get("http://localhost:" + heard.port() + "/kv/hello?raw")
                        .body())
                .isEqualTo("{\"a\":1}");
        await(heard.stop());
    }

    @Test
    void a_member_of_a_cluster_does_not_start_without_a_port(Vertx vertx) {
        EmbeddedKvorum kvorum = start(vertx, "inside");
        JsonObject other = new JsonObject().put("id", "other").put("address", "localhost:1");
        assertThat(Http.post("http://localhost:" + kvorum.port() + "/cluster/join", other)
                        .status())
                .isEqualTo(200);
        await(kvorum.stop());

        assertThatThrownBy(() ->
                        await(EmbeddedKvorum.start(vertx, configOf("inside").with(port(-1)))))
                .hasStackTraceContaining("this node belongs to a cluster (members: inside, other)")
                .hasStackTraceContaining("Set a port");
        await(start(vertx, "inside").stop());
    }

    @Test
    void a_node_that_keeps_one_copy_although_it_has_peers_says_so_in_the_log(Vertx vertx) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.kvorum.node");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        JsonObject peer = new JsonObject().put("id", "other").put("address", "localhost:1");
        JsonObject peers = new JsonObject().put("cluster", new JsonObject().put("peers", new JsonArray().add(peer)));
        JsonObject oneCopy = JsonObject.of("quorum", JsonObject.of("n", 1));
        try {
            await(await(EmbeddedKvorum.start(
                            vertx, configOf("inside").with(oneCopy).with(peers)))
                    .stop());
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .filteredOn(event -> event.getLevel().equals(Level.WARN))
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.startsWith("quorum.n is 1 in a multi-node cluster"));
    }

    @Test
    void any_verticle_may_speak_plain_json_to_the_documented_addresses(Vertx vertx) {
        EmbeddedKvorum kvorum = start(vertx, "inside");
        JsonObject put = new JsonObject().put("key", "k").put("value", "v");
        JsonObject written = await(vertx.eventBus().<JsonObject>request("kvorum.inside.kv.put", put))
                .body();
        assertThat(written.getJsonObject("replicas").getInteger("acked")).isEqualTo(1);
        JsonObject read = await(
                        vertx.eventBus().<JsonObject>request("kvorum.inside.kv.get", new JsonObject().put("key", "k")))
                .body();
        assertThat(read.getString("value")).isEqualTo("v");
        JsonObject wrong = await(
                        vertx.eventBus().<JsonObject>request("kvorum.inside.kv.get", new JsonObject().put("kay", "k")))
                .body();
        assertThat(wrong.getJsonObject("error").getString("code")).isEqualTo("invalid_request");
        await(kvorum.stop());
    }

    /** JsonObject.decode takes texts of up to 20 million characters. */
    @Test
    @Tag("medium")
    void a_text_as_long_as_the_limits_allow_is_read_over_the_event_bus_and_over_http(Vertx vertx) {
        int longest = 21_000_000;
        JsonObject larger = new JsonObject()
                .put("quorum", JsonObject.of("timeoutMs", 30_000))
                .put("limits", new JsonObject().put("valueBytes", longest).put("batchBytes", 8 * longest))
                .put("wal", new JsonObject().put("segmentBytes", 8 * longest));
        EmbeddedKvorum kvorum =
                await(EmbeddedKvorum.start(vertx, configOf("inside").with(larger)));
        String text = "x".repeat(longest);
        KvClient http = KvClient.http(vertx, KvClientOptions.of("http://localhost:" + kvorum.port()));
        Duration patience = Duration.ofSeconds(30);
        await(http.put("k", Value.text(text), PutOptions.DEFAULT.timeout(patience)));
        for (KvClient client : List.of(http, kvorum.client())) {
            assertThat(await(client.get("k", GetOptions.DEFAULT.timeout(patience)))
                            .text()
                            .equals(text))
                    .isTrue();
        }
        await(http.close());
        await(kvorum.stop());
    }

    /** Of curl it would be taken for JSON or refused. */
    @Test
    void a_form_that_the_client_stores_stays_as_it_is(Vertx vertx) {
        EmbeddedKvorum kvorum = start(vertx, "inside");
        KvClient http = KvClient.http(vertx, KvClientOptions.of("http://localhost:" + kvorum.port()));
        byte[] body = "{\"value\":\"world\"}".getBytes(StandardCharsets.UTF_8);
        for (String type : List.of("application/x-www-form-urlencoded", "multipart/form-data; boundary=x")) {
            Value form = new Value(body, type);
            await(http.put("k", form, PutOptions.DEFAULT));
            assertThat(await(http.get("k")).value()).isEqualTo(form);
        }
        await(http.close());
        await(kvorum.stop());
    }

    @Test
    void two_nodes_live_in_one_vertx_and_stop_without_closing_it(Vertx vertx) {
        EmbeddedKvorum first = start(vertx, "first");
        EmbeddedKvorum second = start(vertx, "second");
        await(first.client().put("k", "of first"));
        assertThat(await(second.client().get("k")).found()).isFalse();
        await(first.stop());
        await(second.client().put("k", "of second"));
        assertThat(await(second.client().get("k")).text()).isEqualTo("of second");
        await(second.stop());
    }

    @Test
    void a_node_and_another_server_of_its_vertx_do_not_share_a_port(Vertx vertx) {
        int port = FreePorts.allocate(1).get(0);
        KvorumConfig config = configOf("inside").with(new JsonObject().put("http", new JsonObject().put("port", port)));
        HttpServer other = await(serverAt(vertx, port));
        assertThatThrownBy(() -> await(EmbeddedKvorum.start(vertx, config)))
                .hasMessageContaining("127.0.0.1:" + port)
                .hasMessageContaining(SystemMessages.addressInUse());

        await(other.close());
        EmbeddedKvorum kvorum = await(EmbeddedKvorum.start(vertx, config));
        assertThatThrownBy(() -> await(serverAt(vertx, port))).hasMessageContaining(SystemMessages.addressInUse());
        await(kvorum.stop());
    }

    private static Future<HttpServer> serverAt(Vertx vertx, int port) {
        return vertx.createHttpServer()
                .requestHandler(request -> request.response().end())
                .listen(port, "127.0.0.1");
    }

    /** The node begins and ends with a verticle of the application. */
    private final class Application extends VerticleBase {
        private EmbeddedKvorum kvorum;

        @Override
        public Future<?> start() {
            return EmbeddedKvorum.start(vertx, configOf("inside"))
                    .onSuccess(started -> kvorum = started)
                    .compose(started -> started.client().put("k", "v"));
        }

        @Override
        public Future<?> stop() {
            // It still answers: its own verticles do not end before.
            return kvorum.client().put("k", "last word").compose(written -> kvorum.stop());
        }
    }

    @Test
    void a_verticle_that_started_a_node_can_stop_it_in_its_own_end(Vertx vertx) {
        for (int time = 0; time < 2; time++) {
            await(vertx.undeploy(await(vertx.deployVerticle(new Application()))));
        }
        EmbeddedKvorum again = start(vertx, "inside");
        assertThat(await(again.client().get("k")).text()).isEqualTo("last word");
        await(again.stop());
    }

    @Test
    void a_vertx_that_is_closed_while_its_node_starts_leaves_the_directory_to_the_next(Vertx vertx) {
        for (int i = 0; i < 5; i++) {
            Vertx own = Vertx.vertx();
            Future<EmbeddedKvorum> starting = EmbeddedKvorum.start(own, configOf("inside"));
            await(own.close());
            assertThat(starting.isComplete()).isTrue();
        }

        EmbeddedKvorum next = start(vertx, "inside");
        await(next.client().put("k", "v"));
        await(next.stop());
    }

    @Test
    void a_vertx_that_is_closed_before_its_node_leaves_the_directory_to_the_next(Vertx vertx) {
        Vertx closed = Vertx.vertx();
        EmbeddedKvorum first = start(closed, "inside");
        await(first.client().put("k", "v"));
        await(closed.close());
        await(first.stop());

        Vertx ofApplication = Vertx.vertx();
        await(ofApplication.deployVerticle(new Application()));
        await(ofApplication.close());

        EmbeddedKvorum last = start(vertx, "inside");
        assertThat(await(last.client().get("k")).found()).isTrue();
        await(last.stop());
    }
}
