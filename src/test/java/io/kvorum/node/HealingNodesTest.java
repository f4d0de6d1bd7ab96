package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.bus.Addresses;
import io.kvorum.client.AddResult;
import io.kvorum.client.KvClient;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.StorageException;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.Pipes;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import io.vertx.core.Future;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.math.BigInteger;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes with damaged files, which no operator helps. */
class HealingNodesTest extends NodesTest {
    private static final String HEALED = "kvorum_storage_last_healed_timestamp_seconds";
    /** So large that a member would stream its response, were it not signed. */
    private static final String LARGE = "v".repeat(100_000);

    private void damageSnapshot(String node) throws IOException {
        Path snapshot = directory.resolve(node).resolve("snapshot.json");
        Files.writeString(snapshot, Files.readString(snapshot).replace("sound", "wound"));
    }

    /** Writes enough that the middle of the table's file holds records, and restarts the node with a bit flipped there. */
    private void fillAndDamageTable(String node) throws IOException {
        Random random = new Random(1);
        JsonArray items = new JsonArray();
        for (int i = 0; i < 100; i++) {
            items.add(JsonObject.of("key", "fill" + i, "value", new BigInteger(20_000, random).toString(32)));
        }
        assertThat(Http.post(nodes.url(node, "/kv?w=all"), items.encode()).body())
                .doesNotContain("\"code\"");
        nodes.stop(node);
        try (Stream<Path> files = Files.list(directory.resolve(node).resolve("table-1"));
                RandomAccessFile file = new RandomAccessFile(
                        files.map(Path::toFile)
                                .filter(one -> one.getName().endsWith(".sst"))
                                .max(Comparator.comparingLong(File::length))
                                .orElseThrow(),
                        "rw")) {
            file.seek(file.length() / 2);
            int flipped = file.read() ^ 4;
            file.seek(file.length() / 2);
            file.write(flipped);
        }
        nodes.start(node);
    }

    private double metric(String node, String name) {
        return Http.get(nodes.url(node, "/metrics"))
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private String warnings() {
        return Http.get(nodes.url("node1", "/cluster/status"))
                .json()
                .getJsonArray("warnings")
                .encode();
    }

    @Test
    void a_start_heals_and_tells_the_operator() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
        nodes.with("access.clusterSecretFile=" + secret).start(3);
        assertThat(Http.put(kv("node1", "k?w=all"), "sound").status()).isEqualTo(200);
        nodes.stop("node3");
        damageSnapshot("node3");

        try (LoggedLines lines = LoggedLines.of("io.kvorum.storage")) {
            nodes.start("node3");
            assertThat(lines.all())
                    .filteredOn(line -> line.contains("is healing itself"))
                    .singleElement()
                    .asString()
                    .contains("snapshot.json is corrupt", "node1 and node2");
        }

        await().atMost(PATIENCE)
                .until(() -> Http.get(kv("node3", "k?r=all")).body().contains("sound"));
        assertThat(metric("node3", HEALED)).isPositive();
        assertThat(warnings()).contains("node3 found damaged files and healed itself");
        assertThat(directory.resolve("node3")).isDirectoryContaining("glob:**snapshot.json.damaged-*");
    }

    @Test
    @Tag("long")
    void a_start_that_waits_is_live_but_not_ready_and_ends_with_its_vertx() throws IOException {
        nodes.withLongTimeouts().start(3);
        assertThat(Http.put(kv("node1", "k?w=all"), "sound").status()).isEqualTo(200);
        nodes.stop("node2");
        nodes.stop("node3");
        damageSnapshot("node3");

        try (LoggedLines lines = LoggedLines.of("io.kvorum.storage")) {
            Future<Node> start = nodes.joinAsync("node3", "node1");
            await().atMost(PATIENCE).until(() -> lines.all().toString().contains("because node2 is not serving"));
            assertThat(Http.get(nodes.url("node3", "/health/live")).status()).isEqualTo(200);
            assertThat(Http.get(nodes.url("node3", "/health/ready")).status()).isEqualTo(503);
            assertThat(metric("node3", "kvorum_storage_damaged")).isEqualTo(1);

            Futures.await(nodes.vertx("node3").close());

            assertThatThrownBy(() -> Futures.await(start)).hasMessageContaining("shutdown");
        }
        assertThat(directory.resolve("node3")).isDirectoryNotContaining("glob:**.damaged-*");
    }

    @Test
    @Tag("long")
    void counters_work_when_the_next_node_is_stopped_as_soon_as_the_healed_one_serves() throws IOException {
        nodes.withLongTimeouts().start(3);
        assertThat(Http.put(kv("node1", "k?w=all"), "sound").status()).isEqualTo(200);
        JsonArray claims = new JsonArray();
        IntStream.range(0, 500)
                .forEach(i -> claims.add(JsonObject.of("key", "once" + i, "value", "x", "ifNoneMatch", "*")));
        await().atMost(PATIENCE)
                .until(() -> Http.patch(kv("node1", "first?add=1")).status() == 200);
        assertThat(Http.post(nodes.url("node1", "/kv"), claims.encode()).status())
                .isEqualTo(200);
        nodes.stop("node3");
        damageSnapshot("node3");
        nodes.startWithoutAwaitingPeers("node3");

        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> Http.get(nodes.url("node3", "/health/serving")).status() == 200);
        nodes.stop("node2");

        await().atMost(PATIENCE)
                .until(() -> Http.patch(kv("node1", "counter?add=1")).status() == 200);
    }

    @Test
    @Tag("long")
    void a_start_that_only_lacks_a_member_fails_with_a_cause_that_is_worth_a_retry() throws IOException {
        nodes.withLongTimeouts().start(3);
        assertThat(Http.put(kv("node1", "k?w=all"), "sound").status()).isEqualTo(200);
        nodes.stop("node2");
        nodes.stop("node3");
        damageSnapshot("node3");

        Future<Node> start = nodes.joinAsync("node3", "node1");
        nodes.fastForwardUntil(Duration.ofSeconds(90), start::isComplete);

        assertThat(start.cause())
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("snapshot.json is corrupt", "node2 is not serving")
                .cause()
                .isInstanceOfSatisfying(
                        KvorumException.class,
                        cause -> assertThat(cause.code().retryable()).isTrue());
    }

    @Test
    @Tag("long")
    void damaged_nodes_count_as_lost_in_the_status_and_their_log_says_what_comes_next() throws IOException {
        nodes.withLongTimeouts()
                .with("storage.engine=disk", "storage.heal=false")
                .start(3);
        try (LoggedLines lines = LoggedLines.of("io.kvorum.storage")) {
            fillAndDamageTable("node2");
            nodes.fastForwardUntil(
                    Duration.ofSeconds(30), () -> lines.all().toString().contains("storage.heal is false"));

            assertThat(lines.all())
                    .filteredOn(line -> line.contains("--salvage"))
                    .singleElement()
                    .asString()
                    .contains("cannot heal itself");
        }

        JsonObject tolerates =
                Http.get(nodes.url("node1", "/cluster/status")).json().getJsonObject("tolerates");
        assertThat(List.of("read", "write", "conditional"))
                .map(kind -> tolerates.getJsonObject(kind).getInteger("nodes"))
                .containsOnly(0);
    }

    @Test
    void a_secret_from_a_pipe_outlasts_the_restart_for_a_salvage() throws Exception {
        Path pipe = directory.resolve("secret");
        Pipes.pipeAt(pipe);
        nodes.start(1);
        assertThat(Http.put(kv("node1", "k"), "sound").status()).isEqualTo(200);
        nodes.stop("node1");
        damageSnapshot("node1");
        Pipes.feed(pipe, "0123456789abcdef".repeat(4));

        nodes.with("access.clusterSecretFile=" + pipe, "storage.salvage=node1").start("node1");

        assertThat(metric("node1", "kvorum_data_losses_total")).isEqualTo(1);
    }

    @Test
    void a_lone_node_salvages_only_if_the_setting_names_it_and_counts_its_loss() throws IOException {
        nodes.with("storage.salvage=node2").start(1);
        assertThat(Http.put(kv("node1", "k"), "sound").status()).isEqualTo(200);
        nodes.stop("node1");
        damageSnapshot("node1");
        assertThatThrownBy(() -> nodes.start("node1")).isInstanceOf(StorageException.class);

        nodes.with("storage.salvage=node1").start("node1");

        assertThat(metric("node1", "kvorum_data_losses_total")).isEqualTo(1);
        assertThat(metric("node1", HEALED)).isZero();
    }

    @Test
    @Tag("long")
    void a_lone_node_serves_on_a_damaged_table_until_the_setting_asks_for_a_salvage() throws IOException {
        nodes.withLongTimeouts().with("storage.engine=disk").start(1);
        fillAndDamageTable("node1");
        nodes.fastForwardUntil(Duration.ofSeconds(30), () -> warnings().contains("because keys have fewer than 3"));
        assertThat(metric("node1", "kvorum_storage_damaged")).isEqualTo(1);
        nodes.stop("node1");

        nodes.with("storage.engine=disk", "storage.salvage=node1").start("node1");

        assertThat(directory.resolve("node1")).isDirectoryContaining("glob:**table-1.damaged-*");
    }

    @Test
    @Tag("long")
    void no_call_of_an_event_bus_client_fails_while_its_node_heals() throws IOException {
        nodes.withLongTimeouts().with("storage.engine=disk").start(3);
        fillAndDamageTable("node2");
        KvClient client = KvClient.eventBus(nodes.vertx("node2"), "node2", PATIENCE);
        Future<Message<JsonObject>> longPoll = nodes.vertx("node2")
                .eventBus()
                .request(
                        new Addresses("node2").kv("get"),
                        JsonObject.of("key", "awaited", "wait", "60s"),
                        new DeliveryOptions().setSendTimeout(2 * PATIENCE.toMillis()));
        IntStream.range(0, 100).forEach(i -> client.get("fill" + i));

        AtomicLong rounds = new AtomicLong();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(1)).until(() -> {
            long round = rounds.incrementAndGet();
            List<Future<AddResult>> adds = IntStream.range(0, 30)
                    .mapToObj(i -> client.add("counter" + i, 1))
                    .toList();
            assertThat(adds).map(add -> Futures.await(add).value()).containsOnly(round);
            Futures.await(client.put("round " + round, "v"));
            assertThat(Futures.await(client.count("round "))).isEqualTo(round);
            assertThat(Futures.await(client.get("fill" + round % 100)).found()).isTrue();
            return hasHealed();
        });

        Futures.await(client.put("awaited", "now"));
        assertThat(Futures.await(longPoll).body().getString("value")).isEqualTo("now");
        assertThat(nodes.node("node2").failure().isComplete()).isFalse();
        assertThat(IntStream.range(0, 100)).allMatch(i -> held("node2", "fill" + i) != null);
    }

    /** Restarts a new cluster with required accounts, and with a secret or a TLS mode by which its members prove themselves. */
    private void startSecured(String proof) throws IOException {
        nodes.withLongTimeouts().with("storage.engine=disk").start(3);
        assertThat(Http.put(kv("node1", "large?w=all"), LARGE).status()).isEqualTo(200);
        await().atMost(PATIENCE)
                .until(() -> Http.patch(kv("node1", "first?add=1")).status() == 200);
        List<String> ids = List.of("node1", "node2", "node3");
        ids.forEach(nodes::stop);
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        accounts.bearer("shop", "read:shop/");
        TestAuthority authority = new TestAuthority(directory.resolve("certificates"));
        Path secret = Files.writeString(directory.resolve("secret"), "s".repeat(32));
        nodes.with("storage.engine=disk", accounts.setting())
                .withPerNode(id -> proof.equals("secret")
                        ? List.of("access.clusterSecretFile=" + secret)
                        : authority.settings(proof, authority.node(id)));
        ids.forEach(nodes::startWithoutAwaitingPeers);
    }

    private void deleteTableFiles(String node) throws IOException {
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(directory.resolve(node).resolve("table-1"), "*.sst")) {
            for (Path file : files) {
                // On Windows, a deleted file can keep its name while it is open.
                Files.move(file, directory.resolve(node + file.getFileName()));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "required", "optional"})
    @Tag("long")
    void secured_nodes_heal_missing_table_files_while_running_and_at_a_start(String proof) throws IOException {
        startSecured(proof);
        KvClient client = KvClient.eventBus(nodes.vertx("node2"), "node2", PATIENCE);
        await().atMost(PATIENCE).ignoreExceptions().until(() -> Futures.await(client.add("first", 1)) != null);
        AtomicLong rounds = new AtomicLong();

        deleteTableFiles("node2");

        Path mark = directory.resolve("node2").resolve("healed.json");
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(() -> {
            assertThat(Futures.await(client.add("counter", 1)).value()).isEqualTo(rounds.incrementAndGet());
            assertThat(Futures.await(client.count("large"))).isEqualTo(1);
            JsonObject read = JsonObject.of("op", "get", "key", "large");
            Message<JsonObject> batch = Futures.await(nodes.vertx("node2")
                    .eventBus()
                    .request(new Addresses("node2").kv("batch"), JsonObject.of("items", JsonArray.of(read, read))));
            assertThat(batch.body().getJsonArray("answers"))
                    .map(answer -> ((JsonObject) answer).getString("value"))
                    .containsExactly(LARGE, LARGE);
            return Files.exists(mark) && Files.readString(mark).contains("\"attempts\":0");
        });

        nodes.stop("node2");
        // The daily limit would forbid a second healing.
        Files.delete(mark);
        Files.writeString(directory.resolve("node2").resolve("table-2").resolve("CURRENT"), "");
        nodes.startWithoutAwaitingPeers("node2");

        assertThat(directory.resolve("node2")).isDirectoryContaining("glob:**table-2.damaged-*");
    }

    private boolean hasHealed() {
        JsonObject node = Http.get(nodes.url("node1", "/cluster/status"))
                .json()
                .getJsonArray("nodes")
                .getJsonObject(1);
        return node.getString("state").equals("up")
                && node.getJsonObject("healing").getLong("healedMs") > 0
                && node.getJsonObject("voting").getString("state").equals("ready");
    }
}
