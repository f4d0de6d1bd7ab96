package io.kvorum.vertx.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.embedded.KvorumNode;
import io.kvorum.recipe.KvLock;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.recipe.LockHeldException;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.impl.VertxImpl;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.ext.web.Session;
import io.vertx.ext.web.sstore.ClusteredSessionStore;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real Vert.x instances on a node that demands TLS and a token. Public for the verticle that Vert.x has to construct. */
@Timeout(120)
public class ClusterManagerIT {
    private static final String TOKEN = "kvt_" + "a".repeat(43);

    private static Path directory;
    private static KvorumNode node;

    private final List<Vertx> started = new ArrayList<>();
    private final JsonObject settings = JsonObject.of(
            "endpoints",
            JsonArray.of("127.0.0.1:" + node.port()),
            "tlsAuthoritiesFile",
            directory.resolve("ca.pem").toString(),
            "token",
            TOKEN,
            "host",
            "127.0.0.1",
            "clusterName",
            "it-" + UUID.randomUUID());

    @BeforeAll
    static void startNode(@TempDir Path temporary) throws Exception {
        directory = temporary;
        X509Bundle authority = valid("CA").setIsCertificateAuthority(true).buildSelfSigned();
        X509Bundle server = valid("node1")
                .addExtendedKeyUsageServerAuth()
                .addExtendedKeyUsageClientAuth()
                .addSanIpAddress("127.0.0.1")
                .buildIssuedBy(authority);
        Files.writeString(directory.resolve("ca.pem"), authority.getCertificatePEM());
        Files.writeString(directory.resolve("node.pem"), server.getCertificatePEM());
        Files.writeString(directory.resolve("node-key.pem"), server.getPrivateKeyPEM());
        String hash =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(TOKEN.getBytes(UTF_8)));
        JsonArray rights = new JsonArray();
        List.of("vertx/it-", "map:it-", "counter:it-", "lock:it-")
                .forEach(prefix -> rights.add("read:" + prefix).add("write:" + prefix));
        JsonObject account = JsonObject.of("name", "shop", "sha256", hash, "rights", rights);
        Files.writeString(
                directory.resolve("accounts.json"),
                JsonObject.of("accounts", JsonArray.of(account)).encode());
        node = node(0);
    }

    private static KvorumNode node(int port) {
        return KvorumNode.builder()
                .port(port)
                .dataDir(directory.resolve("data"))
                .set("tls.mode", "required")
                .set("tls.authoritiesFile", directory.resolve("ca.pem").toString())
                .set("tls.certificateFile", directory.resolve("node.pem").toString())
                .set("tls.keyFile", directory.resolve("node-key.pem").toString())
                .set("access.accountsFile", directory.resolve("accounts.json").toString())
                .start();
    }

    private static CertificateBuilder valid(String name) {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .notBefore(Instant.now().minus(Duration.ofDays(1)))
                .notAfter(Instant.now().plus(Duration.ofDays(365)));
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @AfterEach
    void close() {
        Future.join(started.stream().map(Vertx::close).toList()).await();
    }

    private Vertx join(KvorumClusterManager manager, boolean ha) {
        Vertx vertx = Vertx.builder()
                .with(new VertxOptions().setHAEnabled(ha))
                .withClusterManager(manager)
                .buildClustered()
                .await();
        started.add(vertx);
        return vertx;
    }

    private Vertx join() {
        return join(new KvorumClusterManager(settings), false);
    }

    private static Future<Void> echo(Vertx vertx, String address) {
        return vertx.eventBus()
                .consumer(address, message -> message.reply(message.body()))
                .completion();
    }

    @Test
    void vertx_finds_the_manager_and_its_settings() {
        echo(join(), "echo").await();
        settings.put("endpoints", "127.0.0.1:" + node.port());
        settings.forEach(one -> System.setProperty(
                "vertx.kvorum." + one.getKey(), one.getValue().toString()));
        try {
            started.add(Vertx.clusteredVertx(new VertxOptions()).await());
        } finally {
            settings.fieldNames().forEach(name -> System.clearProperty("vertx.kvorum." + name));
        }

        assertThat(started.get(1).eventBus().request("echo", "hello").await().body())
                .isEqualTo("hello");
    }

    @Test
    void a_manager_takes_client_options_and_serves_only_one_vertx() {
        echo(join(), "echo").await();
        KvClientOptions client = KvClientOptions.of("127.0.0.1:" + node.port())
                .authorities(directory.resolve("ca.pem"))
                .tokenSupplier(() -> TOKEN);
        KvorumClusterManager manager = new KvorumClusterManager(
                client, JsonObject.of("clusterName", settings.getString("clusterName"), "host", "127.0.0.1"));

        Vertx joined = join(manager, false);

        assertThat(joined.eventBus().request("echo", "hello").await().body()).isEqualTo("hello");
        assertThat(manager.getNodeInfo().host()).isEqualTo("127.0.0.1");
        assertThatThrownBy(() -> manager.init(started.get(0))).hasMessageContaining("Create one for each");
    }

    @Test
    void a_join_without_settings_or_rights_says_what_is_missing() {
        assertThatThrownBy(() -> Vertx.clusteredVertx(new VertxOptions()).await())
                .hasMessageContaining("vertx.kvorum.endpoints");
        settings.put("clusterName", "other");

        assertThatThrownBy(this::join).hasMessageContainingAll("Cannot join", "vertx/other/");
    }

    @Test
    void clusters_with_other_names_share_nothing() {
        Vertx one = join();
        echo(one, "echo").await();
        one.sharedData().getCounter("orders").compose(Counter::incrementAndGet).await();
        settings.put("clusterName", settings.getString("clusterName") + "2");
        Vertx other = join();

        assertThatThrownBy(() -> other.eventBus().request("echo", "hello").await())
                .hasMessageContaining("No handlers");
        assertThat(other.sharedData().getCounter("orders").compose(Counter::get).await())
                .isZero();
    }

    @Test
    void a_session_outlives_the_whole_cluster() {
        Vertx first = join();
        ClusteredSessionStore store = ClusteredSessionStore.create(first);
        Session session = store.createSession(600_000).put("cart", JsonArray.of("tea"));
        store.put(session).await();
        first.close().await();

        Session found = ClusteredSessionStore.create(join()).get(session.id()).await();

        assertThat(found.<JsonArray>get("cart")).containsExactly("tea");
    }

    @Test
    void a_verticle_uses_shared_data_on_its_own_context_even_while_vertx_closes() {
        Vertx closing = join();
        Promise<Boolean> onOwnContext = Promise.promise();
        closing.deployVerticle(new VerticleBase() {
                    @Override
                    public Future<?> start() {
                        return vertx.sharedData().getLock("job");
                    }

                    @Override
                    public Future<?> stop() {
                        Context own = context;
                        return vertx.sharedData().getAsyncMap("jobs").compose(jobs -> jobs.put("job", "saved")
                                .onComplete(put -> onOwnContext.complete(own.equals(Vertx.currentContext()))));
                    }
                })
                .await();

        closing.close().await();

        Vertx next = join();
        assertThat(onOwnContext.future().result()).isTrue();
        assertThat(next.sharedData()
                        .getAsyncMap("jobs")
                        .compose(jobs -> jobs.get("job"))
                        .await())
                .isEqualTo("saved");
        assertThat(((KvLock) next.sharedData().getLockWithTimeout("job", 0).await()).token())
                .isPositive();
    }

    @Test
    void members_and_other_clients_exclude_each_other_and_share_one_order_of_tokens() {
        Vertx member = join();
        KvClientOptions options = KvClientOptions.of("127.0.0.1:" + node.port())
                .authorities(directory.resolve("ca.pem"))
                .token(TOKEN);
        KvSharedData client = KvSharedData.create(member, KvClient.http(member, options));
        String name = settings.getString("clusterName") + "/job";

        KvLock first = client.lock(name).await();
        assertThatThrownBy(
                        () -> member.sharedData().getLockWithTimeout("job", 0).await())
                .isInstanceOf(LockHeldException.class);
        first.unlock().await();
        KvLock second = (KvLock) member.sharedData().getLock("job").await();
        assertThat(second.extend(Duration.ofMinutes(5), Duration.ZERO).await()).isTrue();
        assertThatThrownBy(() -> client.getLockWithTimeout(name, 0).await()).hasMessageContaining("held by process");
        second.unlock().await();

        assertThat(second.token())
                .isStrictlyBetween(first.token(), client.lock(name).await().token());
    }

    @Test
    void one_caller_wins_each_key_of_a_sync_map() {
        KvorumClusterManager manager = new KvorumClusterManager(settings);
        join(manager, false);
        Map<Integer, Integer> seats = manager.getSyncMap("seats");

        assertThat(IntStream.range(0, 8).parallel().filter(guest -> seats.putIfAbsent(1, guest) == null))
                .hasSize(1);
        seats.clear();

        assertThat(seats).isEmpty();
    }

    record Cart(String owner) implements Serializable {}

    @Test
    void java_serialization_is_off_until_a_class_is_allowed() {
        AsyncMap<String, Cart> strict =
                join().sharedData().<String, Cart>getAsyncMap("carts").await();
        settings.put("allowedClasses", JsonArray.of(Cart.class.getName()));
        AsyncMap<String, Cart> allowing =
                join().sharedData().<String, Cart>getAsyncMap("carts").await();

        allowing.put("ada", new Cart("Ada")).await();

        assertThat(allowing.get("ada").await()).isEqualTo(new Cart("Ada"));
        assertThatThrownBy(() -> strict.get("ada").await()).hasMessageContaining("allowedClasses");
        assertThatThrownBy(() -> strict.put("eve", new Cart("Eve"))).hasMessageContaining("allowedClasses");
    }

    @Test
    void messages_flow_while_the_store_is_down_and_changes_are_stored_afterwards() {
        KvorumClusterManager manager = new KvorumClusterManager(settings);
        Vertx consumer = join(manager, true);
        echo(consumer, "echo").await();
        Vertx sender = join();
        // A lookup reads the members, so the consumer then knows where to send its reply.
        assertThatThrownBy(() -> consumer.eventBus().request("nobody", "hello").await())
                .hasMessageContaining("No handlers");
        int port = node.port();
        Future<String> deployed;
        node.close();
        try {
            deployed = consumer.deployVerticle(Job.class.getName(), new DeploymentOptions().setHa(true));
            assertThat(sender.eventBus().request("echo", "hello").await().body())
                    .isEqualTo("hello");
            assertThatThrownBy(() -> echo(consumer, "late").await()).hasMessageContaining("127.0.0.1:" + port);
        } finally {
            node = node(port);
        }

        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> sender.eventBus().request("late", "hello").await() != null);
        String deployment = deployed.await();
        assertThat(manager.<String, String>getSyncMap(SyncMap.HA).get(manager.getNodeId()))
                .contains(deployment);
    }

    /** Does nothing but be deployed. */
    public static final class Job extends VerticleBase {}

    @Test
    void a_new_cluster_inherits_no_deployments() {
        Vertx old = join(new KvorumClusterManager(settings), true);
        old.deployVerticle(Job.class.getName(), new DeploymentOptions().setHa(true))
                .await();
        ((VertxImpl) old).haManager().simulateKill();
        KvorumClusterManager founder = new KvorumClusterManager(settings);

        join(founder, true);

        assertThat(founder.getSyncMap(SyncMap.HA)).containsOnlyKeys(founder.getNodeId());
    }

    @Test
    void a_member_that_is_listed_keeps_its_deployments_when_an_heir_removes_them() {
        KvorumClusterManager heir = new KvorumClusterManager(settings);
        KvorumClusterManager returned = new KvorumClusterManager(settings);
        join(heir, true);
        join(returned, true);

        heir.getSyncMap(SyncMap.HA).remove(returned.getNodeId());

        assertThat(heir.getSyncMap(SyncMap.HA).get(returned.getNodeId())).isNotNull();
    }

    @Test
    void a_member_whose_join_is_still_to_be_reported_does_not_look_dead() throws Exception {
        KvorumClusterManager slow = new KvorumClusterManager(settings);
        join(slow, true);
        Vertx leaving = join();
        CompletableFuture<Void> hasJoined = new CompletableFuture<>();
        CompletableFuture<Set<Object>> seen = new CompletableFuture<>();
        slow.nodeListener(new NodeListener() {
            @Override
            public void nodeAdded(String id) {}

            @Override
            public void nodeLeft(String id) {
                hasJoined.join();
                seen.complete(Map.copyOf(slow.getSyncMap(SyncMap.HA)).keySet());
            }
        });

        leaving.close().await();
        join(new KvorumClusterManager(settings), true);
        hasJoined.complete(null);

        assertThat(seen.get()).containsExactly(slow.getNodeId());
    }
}
