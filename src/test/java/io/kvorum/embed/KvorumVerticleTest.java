package io.kvorum.embed;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.KvClient;
import io.kvorum.config.DeploymentConfig;
import io.kvorum.testing.Configs;
import io.kvorum.testing.NeedsPosix;
import io.vertx.config.ConfigRetriever;
import io.vertx.config.ConfigRetrieverOptions;
import io.vertx.config.ConfigStoreOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.healthchecks.Status;
import io.vertx.launcher.application.HookContext;
import io.vertx.launcher.application.VertxApplication;
import io.vertx.launcher.application.VertxApplicationHooks;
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

class KvorumVerticleTest {
    private static final String NAME = "io.kvorum.embed.KvorumVerticle";

    private final Vertx vertx = Vertx.vertx();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        await(vertx.close());
    }

    private DeploymentOptions options() {
        return new DeploymentOptions().setConfig(Verticles.settings("inside", directory));
    }

    @Test
    void a_health_check_follows_the_verticle_from_before_its_start_to_after_its_stop() {
        KvorumVerticle kvorum = new KvorumVerticle();
        HealthChecks checks = HealthChecks.create(vertx)
                .register("kvorum", promise -> kvorum.ready().map(Status.OK()).onComplete(promise));
        Supplier<String> health = () -> await(checks.checkStatus()).toJson().encode();
        assertThat(health.get()).contains("DOWN", "The node is starting");
        assertThatThrownBy(kvorum::client).hasMessageContaining("Wait until the KvorumVerticle is deployed");

        String id = await(vertx.deployVerticle(kvorum, options()));
        assertThat(health.get()).contains("UP").doesNotContain("DOWN");
        await(kvorum.client().put("k", "v"));

        await(vertx.undeploy(id));
        assertThat(health.get()).contains("DOWN", "The node has stopped");
        assertThat(vertx.deploymentIDs()).isEmpty();
    }

    @Test
    void several_instances_are_refused_before_any_starts() {
        assertThat(awaitFailure(vertx.deployVerticle(NAME, options().setInstances(2)), IllegalArgumentException.class))
                .hasMessageContainingAll("one instance, got 2", "node.eventLoops");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void a_parent_can_use_the_node_in_its_stop_when_vertx_closes_but_not_when_it_is_undeployed() {
        List<Boolean> reached = new CopyOnWriteArrayList<>();
        Supplier<Future<String>> deployParent = () -> vertx.deployVerticle(Verticles.of(
                () -> vertx.deployVerticle(NAME, options().setThreadingModel(ThreadingModel.WORKER)),
                () -> KvClient.eventBus(vertx, "inside")
                        .put("k", "v")
                        .transform(put -> Future.succeededFuture(reached.add(put.succeeded())))));

        await(vertx.undeploy(await(deployParent.get())));
        await(deployParent.get());
        EmbeddedKvorum node = EmbeddedKvorum.find(vertx, "inside").orElseThrow();
        await(vertx.close());

        assertThat(reached).containsExactly(false, true);
        assertThat(node.ready().cause()).hasMessage("The node has stopped");
    }

    @Test
    void the_launcher_deploys_it_with_a_file() throws IOException {
        Path conf = Files.writeString(
                directory.resolve("conf.json"), "// A comment\n" + Verticles.settings("launched", directory));
        AtomicReference<Vertx> launched = new AtomicReference<>();
        VertxApplicationHooks hooks = new VertxApplicationHooks() {
            @Override
            public void afterVertxStarted(HookContext context) {
                launched.set(context.vertx());
            }
        };

        int status =
                new VertxApplication(new String[] {NAME, "-conf", conf.toString()}, hooks, false, false) {}.launch();

        try {
            assertThat(status).isZero();
            await(KvClient.eventBus(launched.get(), "launched").put("k", "v"));
            assertThat(directory.resolve("launched")).isNotEmptyDirectory();
        } finally {
            await(launched.get().close());
        }
    }

    /** Takes the default id, so that a node with the default settings is refused before it opens port 8080 or ./data. */
    private void occupyDefaultId(Vertx in) {
        await(EmbeddedKvorum.start(in, Verticles.config("node1", directory)));
    }

    @Test
    void a_file_that_the_launcher_cannot_parse_fails_the_deployment() throws IOException {
        Path conf = Files.writeString(directory.resolve("conf.json"), "{\"node\": {\"id\": \"node2\"},}");
        AtomicReference<Throwable> failure = new AtomicReference<>();
        VertxApplicationHooks hooks = new VertxApplicationHooks() {
            @Override
            public void afterVertxStarted(HookContext context) {
                occupyDefaultId(context.vertx());
            }

            @Override
            public void afterFailureToDeployVerticle(HookContext context, Throwable cause) {
                failure.set(cause);
                await(context.vertx().close());
            }
        };

        int status =
                new VertxApplication(new String[] {NAME, "-conf", conf.toString()}, hooks, false, false) {}.launch();

        assertThat(status).isNotZero();
        assertThat(failure.get()).hasMessageContainingAll("empty configuration", "trailing comma", "{\"kvorum\": {}}");
    }

    @Test
    void only_an_empty_section_asks_for_the_defaults() {
        occupyDefaultId(vertx);
        DeploymentOptions defaults = new DeploymentOptions().setConfig(JsonObject.of("kvorum", JsonObject.of()));

        assertThat(awaitFailure(vertx.deployVerticle(NAME), IllegalArgumentException.class))
                .hasMessageContaining("empty configuration");
        assertThat(awaitFailure(vertx.deployVerticle(NAME, defaults), IllegalStateException.class))
                .hasMessageContaining("\"node1\" is already running");
    }

    @Test
    @NeedsPosix
    void it_stops_its_node_after_a_disk_failure() throws IOException {
        DeploymentOptions smallSegments = options();
        smallSegments
                .getConfig()
                .put("wal.segmentBytes", "64KiB")
                .put("limits.batchBytes", "64KiB")
                .put("limits.valueBytes", "8KiB");
        KvorumVerticle kvorum = new KvorumVerticle();
        await(vertx.deployVerticle(kvorum, smallSegments));
        await(kvorum.client().put("before", "v"));

        // A directory has taken the name of a later segment. A new log has up to three, because each rise of the level
        // begins one.
        Path obstacle = Files.createDirectory(directory.resolve("inside").resolve("wal-4.ndjson"));
        for (int i = 0; i < 20 && kvorum.ready().succeeded(); i++) {
            await(kvorum.client().put("k" + i, "v".repeat(8000)).otherwiseEmpty());
        }

        assertThat(kvorum.ready().failed()).isTrue();
        Awaitility.await().until(() -> EmbeddedKvorum.find(vertx, "inside").isEmpty());
        assertThat(kvorum.ready().cause()).hasMessageStartingWith("The node has failed");
        Files.delete(obstacle);
        KvorumVerticle next = new KvorumVerticle();
        await(vertx.deployVerticle(next, smallSegments));
        assertThat(await(next.client().get("before")).found()).isTrue();
    }

    private ConfigStoreOptions file(String format, String text, JsonObject options) throws IOException {
        Path path = Files.writeString(directory.resolve("conf." + format), text);
        return new ConfigStoreOptions()
                .setType("file")
                .setFormat(format)
                .setConfig(options.copy().put("path", path.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"raw-data\": true}", "{\"hierarchical\": true}"})
    void what_vertx_config_merges_from_files_variables_and_system_properties_is_understood(String options)
            throws IOException {
        JsonObject how = new JsonObject(options);
        ConfigRetriever retriever = ConfigRetriever.create(
                vertx,
                new ConfigRetrieverOptions()
                        .setScanPeriod(0)
                        .addStore(file("yaml", """
                                node: {id: 1}
                                http: {port: 1}
                                tls: {mode: off}
                                quorum: {timeoutMs: 3s}
                                """, how))
                        .addStore(file("properties", """
                                http.port=8090
                                http.console=false
                                cluster.peers=2=b:1,3=c:1
                                storage.quotas=logs/=2GB
                                """, how))
                        .addStore(new ConfigStoreOptions().setType("env").setConfig(how))
                        .addStore(new ConfigStoreOptions().setType("sys").setConfig(how)));
        JsonObject merged = await(retriever.getConfig());
        // The machine that runs this test may have settings of its own.
        merged.fieldNames().removeIf(key -> key.startsWith("KVORUM_"));

        assertThat(DeploymentConfig.read(merged))
                .isEqualTo(Configs.of(
                        "node.id=1",
                        "http.port=8090",
                        "http.console=false",
                        "quorum.timeoutMs=3000",
                        "cluster.peers=2=b:1,3=c:1",
                        "storage.quotas=logs/=2000000000"));
        merged.put("KVORUM_NODE_DATA_DIR", directory.toString());
        merged.put("KVORUM_CLUSTER_PEERS", "").put("KVORUM_HTTP_PORT", 0);
        await(vertx.deployVerticle(NAME, new DeploymentOptions().setConfig(merged)));
        await(KvClient.eventBus(vertx, "1").put("k", "v"));
    }
}
