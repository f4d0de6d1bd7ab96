package io.kvorum.embed;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.BatchRequest;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvMirror;
import io.kvorum.client.ListOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.version.Value;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.ClusterManager;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The event bus is the application's, with its cluster manager and its interceptors. */
class SharedEventBusTest {
    private Vertx vertx;

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        await(vertx.close());
    }

    private EmbeddedKvorum start() {
        JsonObject loops = JsonObject.of("node", JsonObject.of("eventLoops", 3));
        return await(EmbeddedKvorum.start(
                vertx, Verticles.config("inside", directory).with(loops)));
    }

    private static void useInEveryWay(KvClient client) {
        KvMirror mirror = client.mirror("k");
        await(mirror.ready());
        await(client.put("bytes", Buffer.buffer(new byte[] {-1, 0})));
        await(client.put("document", JsonObject.of("a", 1.5)));
        await(Future.all(
                IntStream.range(0, 50).mapToObj(i -> client.add("count", 1)).toList()));
        await(client.batch(List.of(BatchRequest.put("k", "v"))));

        assertThat(await(client.get("count")).text()).isEqualTo("50");
        assertThat(await(client.list(ListOptions.of(""))).entries()).hasSize(4);
        Awaitility.await().until(() -> "v".equals(mirror.text("k")));
        mirror.close();
    }

    /** Lets Vert.x join and leave, and answers nothing else. */
    private static Object silentManager(String method, Object[] arguments) {
        if (Set.of("join", "setNodeInfo", "leave").contains(method)) {
            ((Completable<?>) arguments[arguments.length - 1]).succeed();
        }
        return method.equals("getNodeId") ? "only" : null;
    }

    @Test
    void a_node_starts_serves_and_stops_while_the_cluster_manager_is_silent() {
        ClusterManager manager = (ClusterManager) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterManager.class},
                (proxy, method, arguments) -> silentManager(method.getName(), arguments));
        VertxOptions options = new VertxOptions();
        options.getEventBusOptions().setHost("127.0.0.1");
        vertx = await(Vertx.builder().with(options).withClusterManager(manager).buildClustered());

        EmbeddedKvorum node = start();
        useInEveryWay(node.client());
        await(node.stop());

        EmbeddedKvorum again = start();
        assertThat(await(again.client().get("k")).text()).isEqualTo("v");
        await(vertx.close());
        assertThat(again.ready().cause()).hasMessage("The node has stopped");
    }

    @Test
    void a_document_is_stored_as_an_interceptor_has_left_it() {
        vertx = Vertx.vertx();
        vertx.eventBus().<JsonObject>addInboundInterceptor(delivery -> {
            JsonObject body = delivery.message().body();
            if (delivery.message().address().endsWith(".put")) {
                body.getJsonObject("value").getJsonObject("user").remove("password");
                if (body.getString("key").equals("replaced")) {
                    body.put("value", JsonObject.of("sealed", true));
                }
            }
            delivery.next();
        });
        EmbeddedKvorum node = start();
        KvClient client = node.client();
        String spaced = "{\"user\": {\"owes\": [19.90, 1e2, 1e99999999999, null, {}]}}";

        await(client.put("edited", JsonObject.of("user", JsonObject.of("password", "secret"))));
        await(client.put("replaced", JsonObject.of("user", JsonObject.of())));
        await(client.put("untouched", Value.json(spaced), PutOptions.DEFAULT));

        assertThat(await(client.get("edited")).text()).isEqualTo("{\"user\":{}}");
        assertThat(await(client.get("replaced")).text()).isEqualTo("{\"sealed\":true}");
        // A reply on the event bus is parsed, so only HTTP shows the stored spelling.
        KvClient http = KvClient.http(vertx, KvClientOptions.of("localhost:" + node.port()));
        assertThat(await(http.get("untouched")).text()).isEqualTo(spaced);
    }

    @Test
    void interceptors_that_log_and_change_threads_do_no_harm_and_see_nothing_of_http_clients() {
        vertx = Vertx.vertx();
        Queue<Throwable> thrown = new ConcurrentLinkedQueue<>();
        vertx.exceptionHandler(thrown::add);
        Queue<String> logged = new ConcurrentLinkedQueue<>();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        Handler<DeliveryContext<JsonObject>> interceptor = delivery -> {
            JsonObject body = delivery.message().body();
            logged.add(delivery.message().address()
                    + delivery.message().headers()
                    + delivery.body()
                    + Json.encode(delivery.body())
                    + body.copy().encodePrettily());
            threads.execute(delivery::next);
        };
        vertx.eventBus().addInboundInterceptor(interceptor).addOutboundInterceptor(interceptor);
        try {
            EmbeddedKvorum node = start();
            useInEveryWay(node.client());
            KvClient http = KvClient.http(vertx, KvClientOptions.of("localhost:" + node.port()));
            await(http.put("private key", "private value"));
            assertThat(await(http.get("private key")).text()).isEqualTo("private value");
            await(http.close());
            await(node.stop());
        } finally {
            threads.shutdown();
        }

        assertThat(thrown).isEmpty();
        assertThat(logged)
                .anyMatch(line -> line.startsWith("kvorum.inside.storage"))
                .noneMatch(line -> line.contains("private"));
    }
}
