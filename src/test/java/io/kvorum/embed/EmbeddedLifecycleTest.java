package io.kvorum.embed;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.Node;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.recipe.KvLock;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.testing.Configs;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.Threads;
import io.kvorum.version.Value;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When an embedded node may start, and when it stops. */
class EmbeddedLifecycleTest {
    private final Vertx vertx = Vertx.vertx();
    private final List<String> saved = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        await(vertx.close().otherwiseEmpty());
    }

    private Future<EmbeddedKvorum> start(Path dataDir) {
        return EmbeddedKvorum.start(vertx, Verticles.config("inside", dataDir));
    }

    /** Writes a key, and notes the acknowledgement. */
    private Future<?> save(String key) {
        return KvClient.eventBus(vertx, "inside").put(key, "v").onSuccess(written -> saved.add(key));
    }

    @Test
    void a_second_node_with_the_same_id_is_refused_before_it_touches_anything() {
        EmbeddedKvorum first = await(start(directory.resolve("first")));

        assertThat(awaitFailure(start(directory.resolve("second")), IllegalStateException.class))
                .hasMessageContainingAll("\"inside\" is already running", "node.id");

        assertThat(directory.resolve("second")).doesNotExist();
        await(first.client().put("k", "v"));
        assertThat(EmbeddedKvorum.find(vertx, "inside")).containsSame(first);
        await(first.stop());
        assertThat(EmbeddedKvorum.find(vertx, "inside")).isEmpty();
        assertThat(await(await(start(directory.resolve("second"))).client().get("k"))
                        .found())
                .isFalse();
    }

    @Test
    void one_of_several_racing_starts_wins() throws InterruptedException {
        List<Future<EmbeddedKvorum>> starts = new CopyOnWriteArrayList<>();
        Threads.runConcurrently(8, number -> starts.add(start(directory.resolve("of" + number))));

        await(Future.join(starts).otherwiseEmpty());

        assertThat(starts).filteredOn(Future::succeeded).hasSize(1);
        assertThat(directory.toFile().list()).hasSize(1);
    }

    @Test
    void a_failed_start_frees_the_id() throws IOException {
        Path noDirectory = Files.createFile(directory.resolve("file"));
        assertThat(awaitFailure(start(noDirectory), Exception.class)).hasMessageContaining(noDirectory.toString());

        await(await(start(directory)).ready());
    }

    @Test
    void a_failed_deployment_stops_the_node_that_it_started() {
        Future<String> twice = vertx.deployVerticle(
                () -> Verticles.of(() -> start(directory), Future::succeededFuture),
                new DeploymentOptions().setInstances(2));
        assertThat(awaitFailure(twice, IllegalStateException.class)).hasMessageContaining("only one instance");
        assertThat(vertx.deploymentIDs()).isEmpty();

        Future<String> failing = vertx.deployVerticle(Verticles.of(
                () -> start(directory).compose(node -> Future.failedFuture("later")), Future::succeededFuture));
        assertThat(awaitFailure(failing, Throwable.class)).hasMessage("later");
        assertThat(vertx.deploymentIDs()).isEmpty();

        await(start(directory));
    }

    @Test
    void a_node_outlives_the_verticle_that_started_it() {
        await(vertx.undeploy(
                await(vertx.deployVerticle(Verticles.of(() -> start(directory), Future::succeededFuture)))));

        await(save("k"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closing_vertx_stops_the_verticles_first_and_they_can_use_the_node(boolean isStartedByVerticle) {
        AtomicReference<EmbeddedKvorum> node = new AtomicReference<>();
        Supplier<Future<?>> start = () -> start(directory).onSuccess(node::set);
        Future<?> started =
                isStartedByVerticle ? vertx.deployVerticle(Verticles.of(start, () -> save("starter"))) : start.get();
        await(started);
        KvSharedData shared = KvSharedData.create(vertx, node.get().client());
        AtomicReference<KvLock> held = new AtomicReference<>();
        await(vertx.deployVerticle(Verticles.of(
                () -> shared.lock("job")
                        .onSuccess(held::set)
                        .compose(lock -> vertx.deployVerticle(Verticles.stoppingWith(() -> save("child")))),
                () -> held.get()
                        .unlock()
                        .compose(free -> shared.lock("job"))
                        .compose(KvLock::unlock)
                        .compose(free -> node.get().client().put("k", "v"))
                        .compose(written -> save("parent")))));

        await(vertx.close());

        assertThat(saved).containsSubsequence("child", "parent").hasSize(isStartedByVerticle ? 3 : 2);
        assertThat(node.get().ready().cause()).hasMessage("The node has stopped");
    }

    @Test
    void verticles_that_stop_still_reach_the_peers_of_their_node() {
        List<Integer> ports = FreePorts.allocate(2);
        String peers = "cluster.peers=a=localhost:" + ports.get(0) + ",b=localhost:" + ports.get(1);
        List<Future<EmbeddedKvorum>> nodes = List.of("a", "b").stream()
                .map(id -> Configs.of(
                        "node.id=" + id,
                        "node.dataDir=" + directory,
                        "http.port=" + ports.get(id.equals("a") ? 0 : 1),
                        "quorum.n=2",
                        "quorum.timeoutMs=20000",
                        "quorum.peerTimeoutMs=10000",
                        peers))
                .map(config -> EmbeddedKvorum.start(vertx, config))
                .toList();
        await(Future.all(nodes));
        Supplier<Future<?>> onBoth =
                () -> nodes.get(0).result().client().put("k", Value.text("v"), PutOptions.DEFAULT.w(2));
        Awaitility.await().ignoreExceptions().until(() -> await(onBoth.get()) != null);
        await(vertx.deployVerticle(Verticles.stoppingWith(() -> onBoth.get().onSuccess(acked -> saved.add("k")))));

        await(vertx.close());

        assertThat(saved).containsExactly("k");
    }

    @Test
    void verticles_in_unusual_states_also_stop_before_the_node() {
        await(start(directory));
        await(vertx.deployVerticle(Verticles.of(
                () -> vertx.deployVerticle(Verticles.stoppingWith(() -> Future.failedFuture("a bug"))),
                () -> save("parent of a failing child"))));
        Promise<String> child = Promise.promise();
        vertx.deployVerticle(Verticles.of(
                () -> vertx.deployVerticle(Verticles.stoppingWith(() -> save("child of a starting parent")))
                        .onComplete(child)
                        .compose(deployed -> Promise.promise().future()),
                Future::succeededFuture));
        await(child.future());
        Promise<Void> stopping = Promise.promise();
        Promise<Void> closing = Promise.promise();
        vertx.undeploy(await(vertx.deployVerticle(Verticles.stoppingWith(() -> {
            stopping.complete();
            return closing.future().compose(now -> save("already stopping"));
        }))));
        await(stopping.future());

        Future<Void> closed = vertx.close();
        Awaitility.await().until(() -> saved.contains("child of a starting parent"));
        closing.complete();
        await(closed);

        assertThat(saved)
                .containsExactlyInAnyOrder(
                        "parent of a failing child", "child of a starting parent", "already stopping");
    }

    /** Deploys verticles that each deploy the next, and note their depth when they stop. The last one deploys the leaves. */
    private Future<?> deployNested(int depth, Supplier<Future<?>> leaves) {
        return vertx.deployVerticle(Verticles.of(
                () -> depth == 5 ? leaves.get() : deployNested(depth + 1, leaves),
                () -> Future.succeededFuture(saved.add("depth " + depth))));
    }

    @Test
    void parents_wait_for_a_slow_child_whose_sibling_failed_to_stop() {
        await(start(directory));
        await(deployNested(
                1,
                () -> Future.all(
                        vertx.deployVerticle(Verticles.stoppingWith(() -> save("slow"))),
                        vertx.deployVerticle(Verticles.stoppingWith(() -> Future.failedFuture("a bug"))))));

        await(vertx.close());

        assertThat(saved).containsExactly("slow", "depth 5", "depth 4", "depth 3", "depth 2", "depth 1");
    }

    private Node startWithShortLimit() {
        KvorumConfig config = Verticles.config("inside", directory);
        return await(Node.start(vertx, config, false, 1, new NodeTimers(100, 50, 400, 0, 100)));
    }

    @Test
    void the_node_stops_without_a_late_verticle_and_vertx_still_waits_for_it() {
        Node node = startWithShortLimit();
        // The timer fires only if the event loops still run.
        Supplier<Future<?>> late =
                () -> node.stopped().compose(stopped -> vertx.timer(200)).onSuccess(fired -> saved.add("late"));
        await(vertx.deployVerticle(Verticles.stoppingWith(late)));

        try (LoggedLines log = LoggedLines.of("io.kvorum.node")) {
            await(vertx.close());

            assertThat(log.all()).anyMatch(line -> line.matches("WARN .*Verticles.* did not stop within 100 ms.*"));
        }
        assertThat(saved).containsExactly("late");
    }

    @Test
    void a_verticle_whose_stop_closes_vertx_and_waits_for_that_causes_no_deadlock() {
        Node node = startWithShortLimit();
        Promise<Void> closed = Promise.promise();

        vertx.undeploy(await(
                vertx.deployVerticle(Verticles.stoppingWith(() -> vertx.close().onComplete(closed)))));

        await(closed.future());
        assertThat(node.stopped().succeeded()).isTrue();
    }
}
