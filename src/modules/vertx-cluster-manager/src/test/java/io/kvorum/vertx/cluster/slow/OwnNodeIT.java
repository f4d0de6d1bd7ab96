package io.kvorum.vertx.cluster.slow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.vertx.cluster.KvorumClusterManager;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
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
        Vertx vertx = Vertx.builder()
                .with(new VertxOptions().setHAEnabled(true))
                .withClusterManager(new KvorumClusterManager(settings.put("host", "127.0.0.1")))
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
