package io.kvorum.vertx.cluster.slow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.GetResult;
import io.kvorum.vertx.cluster.KvorumClusterManager;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members whose manager runs a node. The example's check does so with three processes. */
@Timeout(180)
class OwnNodeIT {
    private final List<Vertx> started = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        started.forEach(vertx -> vertx.close().await());
    }

    private JsonObject withNode(int port) {
        return JsonObject.of(
                "node",
                JsonObject.of("node.dataDir", directory.toString(), "http.port", port, "quorum.timeoutMs", "20s"),
                "timeoutMs",
                "30s");
    }

    private Vertx join(JsonObject settings) {
        return join(new KvorumClusterManager(settings.put("host", "127.0.0.1")));
    }

    private Vertx join(KvorumClusterManager manager) {
        Vertx vertx = Vertx.builder()
                .with(new VertxOptions().setHAEnabled(true))
                .withClusterManager(manager)
                .buildClustered()
                .await();
        started.add(vertx);
        return vertx;
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @Test
    void a_burst_of_puts_succeeds_and_outlives_the_member() {
        Vertx first = join(withNode(0));
        AsyncMap<Integer, String> prices =
                first.sharedData().<Integer, String>getAsyncMap("prices").await();

        Future.all(IntStream.range(0, 20_000)
                        .mapToObj(i -> prices.put(i, "9.99"))
                        .toList())
                .await();
        first.close().await();

        assertThat(join(withNode(0))
                        .sharedData()
                        .getAsyncMap("prices")
                        .compose(AsyncMap::size)
                        .await())
                .isEqualTo(20_000);
    }

    @Test
    void the_application_starts_on_a_full_store_and_can_empty_it() {
        JsonObject settings = withNode(0);
        Vertx first = join(settings);
        AsyncMap<Object, Object> filling =
                first.sharedData().getAsyncMap("cache").await();
        IntStream.range(0, 30).forEach(i -> filling.put(i, "x".repeat(100_000)).await());
        first.close().await();
        settings.getJsonObject("node").put("storage.memoryBytes", "1Mi");

        Vertx second = join(settings);

        second.eventBus().consumer("orders", message -> {}).completion().await();
        second.sharedData().getLock("leader").await();
        AsyncMap<Object, Object> cache =
                second.sharedData().getAsyncMap("cache").await();
        assertThatThrownBy(() -> cache.put("new", "v").await()).hasMessageContaining("storage.memoryBytes");
        assertThat(cache.remove(0).await()).isNotNull();
        cache.clear().await();
        cache.put("new", "v").await();
    }

    @Test
    void the_application_sees_the_client_the_readiness_and_the_meters() {
        MeterRegistry meters = new SimpleMeterRegistry();
        KvorumClusterManager manager = new KvorumClusterManager(withNode(0).put("host", "127.0.0.1")).meters(meters);
        assertThatThrownBy(manager::client).hasMessageContaining("not a member");
        Vertx vertx = join(manager);
        Promise<String> readInStop = Promise.promise();
        vertx.deployVerticle(new VerticleBase() {
                    @Override
                    public Future<?> start() {
                        return manager.client()
                                .put("hello", "world")
                                .expecting(put -> context.equals(Vertx.currentContext()));
                    }

                    @Override
                    public Future<?> stop() {
                        return manager.client()
                                .get("hello")
                                .map(GetResult::text)
                                .andThen(readInStop);
                    }
                })
                .await();

        assertThat(KvorumClusterManager.find(vertx)).containsSame(manager);
        assertThat(manager.client()).isSameAs(manager.client());
        assertThat(manager.client().get("hello").await().found()).isTrue();
        manager.ready().await();
        assertThat(meters.get("kvorum.keys").gauge().value()).isPositive();

        vertx.close().await();

        assertThat(readInStop.future().await()).isEqualTo("world");
        assertThat(manager.ready().failed()).isTrue();
        assertThat(manager.failure().isComplete()).isFalse();
        assertThat(meters.getMeters()).isEmpty();
    }

    @Test
    void the_application_learns_why_its_node_has_failed() throws IOException {
        JsonObject settings = withNode(0);
        settings.getJsonObject("node")
                .put("wal.segmentBytes", 100_000)
                .put("limits.batchBytes", 100_000)
                .put("limits.valueBytes", 10_000);
        KvorumClusterManager manager = KvorumClusterManager.find(join(settings)).orElseThrow();

        // A directory has taken the name of a later segment. A new log has up to three, because each rise of the level
        // begins one.
        Files.createDirectory(directory.resolve("node1").resolve("wal-4.ndjson"));
        IntStream.range(0, 40).forEach(i -> manager.client().put("k" + i, "x".repeat(9_000)));

        assertThatThrownBy(() -> manager.failure().await()).isInstanceOf(IOException.class);
        assertThat(manager.ready().cause())
                .hasMessageContaining(manager.failure().cause().getMessage());
    }

    @Test
    void a_start_that_fails_names_the_cause_and_frees_the_directory() throws IOException {
        try (ServerSocket taken = listen()) {
            int port = taken.getLocalPort();
            assertThatThrownBy(() -> join(withNode(port))).hasMessageContainingAll("did not start", "" + port);
        }
        assertThatThrownBy(() -> join(withNode(0).put("allowedClasses", "no class")))
                .hasMessageContaining("no class");

        assertThat(join(withNode(0)).isClustered()).isTrue();
    }

    /** Each call would wait for longer than the test may take. */
    @Test
    void a_client_member_closes_without_waiting_for_a_frozen_store() throws IOException {
        int port;
        try (ServerSocket free = listen()) {
            port = free.getLocalPort();
        }
        Vertx store = join(withNode(port));
        Vertx client =
                join(JsonObject.of("endpoints", "127.0.0.1:" + port, "timeoutMs", "10m", "memberTimeoutMs", "5m"));
        client.deployVerticle(context ->
                        client.eventBus().consumer("orders", message -> {}).completion())
                .await();
        client.sharedData().getLock("leader").await();
        store.close().await();

        try (ServerSocket frozen = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            assertThatCode(() -> client.close().await(1, TimeUnit.MINUTES))
                    .as("beside %s", frozen)
                    .doesNotThrowAnyException();
        }
    }
}
