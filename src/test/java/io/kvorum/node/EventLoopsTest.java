package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Configs;
import io.kvorum.testing.LoggedLines;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxProvider;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(VertxExtension.class)
class EventLoopsTest {
    private Vertx vertx;

    @TempDir
    Path directory;

    public static final class ThreeEventLoops implements VertxProvider {
        @Override
        public Vertx get() {
            return Vertx.vertx(new VertxOptions().setEventLoopPoolSize(3));
        }
    }

    @BeforeEach
    void start(@ProvidedBy(ThreeEventLoops.class) Vertx provided) {
        vertx = provided;
    }

    @Test
    void a_small_machine_gets_one_loop_and_a_large_one_no_more_than_the_home_loop_can_feed() {
        assertThat(IntStream.of(1, 3, 4, 8, 16, 128).map(processors -> EventLoops.suitedTo(processors, 8L << 30)))
                .containsExactly(1, 1, 3, 5, 9, 9);
    }

    @Test
    void a_small_container_on_a_large_host_gets_only_the_loops_that_its_memory_has_room_for() {
        assertThat(IntStream.of(307, 511, 614, 1228, 2048)
                        .map(heapMib -> EventLoops.suitedTo(64, (long) heapMib << 20)))
                .containsExactly(1, 1, 3, 5, 9);
    }

    private Thread threadOf(EventLoops loops, int loop) {
        AtomicReference<Thread> started = new AtomicReference<>();
        VerticleBase verticle = new VerticleBase() {
            @Override
            public Future<?> start() {
                started.set(Thread.currentThread());
                return Future.succeededFuture();
            }
        };
        await(loops.deploy(verticle, loop));
        return started.get();
    }

    @Test
    void verticles_of_one_loop_share_its_thread_in_whatever_order_they_are_deployed() {
        // A thread's first use of Vert.x takes a loop too.
        vertx.getOrCreateContext();
        EventLoops loops = new EventLoops(vertx, 3);

        List<Thread> threads = Stream.of(0, 1, 2, 0, 0, 2, 1)
                .map(loop -> threadOf(loops, loop))
                .toList();

        assertThat(threads.stream().map(threads::indexOf)).containsExactly(0, 1, 2, 0, 0, 2, 1);
    }

    private Future<Node> start(String id, int port) {
        return Node.start(
                vertx,
                Configs.of("node.id=" + id, "node.dataDir=" + directory, "node.eventLoops=3", "http.port=" + port),
                false);
    }

    /** Each client has a connection of its own, and the front loops take connections in turn. */
    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void both_front_loops_coordinate_plain_requests_for_the_one_store() throws Exception {
        Node node = await(start("node1", 0));
        URI key = URI.create("http://127.0.0.1:" + node.port() + "/kv/key?raw=true");
        send(HttpRequest.newBuilder(key).PUT(HttpRequest.BodyPublishers.ofString("1")));
        Set<String> addresses = ConcurrentHashMap.newKeySet();
        vertx.eventBus().addInboundInterceptor(delivery -> {
            addresses.add(delivery.message().address());
            delivery.next();
        });

        List<String> values = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            values.add(send(HttpRequest.newBuilder(key)).body());
        }

        assertThat(values).containsOnly("1");
        assertThat(addresses)
                .contains("kvorum.node1.requests.1", "kvorum.node1.requests.2", "kvorum.node1.storage")
                .doesNotContain("kvorum.node1.requests");
    }

    @Test
    void another_node_of_the_same_vertx_gets_no_share_of_the_port() {
        Node first = await(start("node1", 0));

        Throwable refusal =
                await(start("node2", first.port()).transform(ended -> Future.succeededFuture(ended.cause())));

        assertThat(refusal).hasMessageContaining("Cannot listen on");
        assertThat(await(start("node3", 0)).port()).isNotEqualTo(first.port());
    }

    @Test
    void more_loops_than_vertx_has_are_reported() {
        try (LoggedLines lines = LoggedLines.of(EventLoops.class.getName())) {
            assertThat(new EventLoops(vertx, 3).count()).isEqualTo(3);
            assertThat(new EventLoops(vertx, 4).count()).isEqualTo(4);

            assertThat(lines.all()).singleElement().asString().contains("node.eventLoops is 4", "only the 3");
        }
    }
}
