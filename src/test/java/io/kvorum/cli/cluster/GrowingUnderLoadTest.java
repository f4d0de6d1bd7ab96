package io.kvorum.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.access.Rights;
import io.kvorum.cli.CliTest;
import io.kvorum.client.KvClientOptions;
import io.kvorum.failure.Outcome;
import io.kvorum.testing.Futures;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.MixedLoad;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes come and go while clients work, and no request may fail. */
@Tag("long")
class GrowingUnderLoadTest extends CliTest {
    private static final int OLD_KEYS = 500;

    @TempDir
    Path directory;

    private final Map<String, NodeApi> apis = new HashMap<>();
    private TestNodes nodes;
    private MixedLoad load;
    /** Null without TLS and accounts. */
    private TestAuthority authority;

    private String token;

    @BeforeEach
    void prepare() {
        // All nodes share this machine's processors, and a slow one must not count as down.
        nodes = new TestNodes(directory.resolve("data"))
                .withDefaultTimers()
                .with("quorum.timeoutMs=10000", "quorum.peerTimeoutMs=5000");
    }

    @AfterEach
    void stop() {
        if (load != null) {
            load.close();
        }
        nodes.close();
    }

    @Test
    @Tag("full")
    void one_node_becomes_three_then_five_and_three_again() throws IOException {
        growFromOneToThree();

        join(4, 5);
        awaitLayout(3, 1, 2, 3, 4, 5);
        kvorum(1, "cluster", "set", "--n", "5", "--wait");
        awaitLayout(5, 1, 2, 3, 4, 5);
        assertEachHoldsTheOldKeys(4, 5);

        kvorum(3, "cluster", "set", "--n", "3", "--members", "node3,node4,node5", "--wait");
        retire(List.of(1, 2), 3, 4, 5);
        awaitLayout(3, 3, 4, 5);
        assertEachHoldsTheOldKeys(3, 4, 5);
        assertOldKeysAreRead(5);
        load.assertNothingFailedOrLost(api(4));
    }

    @Test
    void with_tls_and_accounts_one_node_becomes_three_and_the_first_leaves() throws IOException {
        authority = new TestAuthority(directory.resolve("tls"));
        String secret = "access.clusterSecretFile=" + TestAccounts.write(directory.resolve("secret"), "s".repeat(32));
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        token = accounts.bearer("all", null, Rights.ALL).substring("Bearer ".length());
        nodes.withPerNode(id -> Stream.concat(
                        authority.settings("required", authority.node(id)).stream(),
                        Stream.of(accounts.setting(), secret))
                .toList());
        growFromOneToThree();

        kvorum(3, "cluster", "set", "--n", "2", "--members", "node2,node3", "--wait");
        // A load balancer needs some seconds to learn that a node has left.
        Awaitility.await()
                .during(Duration.ofSeconds(10))
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    load.awaitProgress();
                    return true;
                });
        retire(List.of(1), 2, 3);
        awaitLayout(2, 2, 3);
        assertOldKeysAreRead(3);
        load.assertNothingFailedOrLost(api(2));
    }

    @Test
    void six_nodes_in_three_zones_lose_one_zone() throws IOException {
        nodes.withPerNode(id -> List.of("node.zone=zone" + Integer.parseInt(id.substring("node".length())) % 3))
                .start(6);
        await("zones", () -> layout(1).at("/present/zones").asBoolean());
        awaitLayout(3, 1, 2, 3, 4, 5, 6);
        startLoad(1, 2, 3, 4, 5, 6);

        load.routeTo(apis(2, 3, 5, 6));
        nodes.stop("node1");
        nodes.stop("node4");
        load.awaitProgress();

        Path backup = directory.resolve("backup");
        kvorum(2, "backup", backup.toString());
        assertThat(Files.readAllLines(backup))
                .filteredOn(line -> line.startsWith("{\"key\":\"old/"))
                .hasSize(OLD_KEYS);
        assertThat(apis(2, 3, 5, 6)).allMatch(GrowingUnderLoadTest::serves);
        load.assertNothingFailedOrLost(api(2));

        nodes.stop("node5");
        assertThat(api(2).getPath("/kv?prefix=old/").code()).isEqualTo("read_quorum_unavailable");
        JsonNode rest =
                api(2).getPath("/kv?prefix=items/&count=true&partial=true").body();
        assertThat(rest.path("incomplete").asBoolean()).isTrue();
        assertThat(rest.path("count").asInt()).isPositive();
    }

    @Test
    void a_rolling_restart_that_waits_until_each_node_serves_fails_no_request() throws IOException {
        growFromOneToThree();
        load.watchAt(clientOf(1, 2, 3));
        nodes.withPerNode(id -> List.of("quorum.n=1"));
        try (LoggedLines log = LoggedLines.of("io.kvorum.node.Node")) {
            for (int number = 1; number <= 3; number++) {
                int restarted = number;
                int[] others = IntStream.of(1, 2, 3).filter(n -> n != restarted).toArray();
                load.routeTo(apis(others));
                nodes.stop("node" + number);
                load.awaitProgress();
                assertOldKeysAreRead(others[0]);
                nodes.startWithoutAwaitingPeers("node" + number);
                await("serving", () -> serves(api(restarted)));
                assertThat(apis(others)).allMatch(other -> other.reaches(3));
            }
            assertThat(log.all())
                    .as("warnings of a setting that the move has outdated")
                    .noneMatch(line -> line.contains("quorum.n is 1"));
        }
        load.assertNothingFailedOrLost(api(3));
    }

    private void growFromOneToThree() throws IOException {
        nodes.startWithoutAwaitingPeers("node1");
        awaitLayout(1, 1);
        startLoad(1);
        join(2);
        await("the joining node", () -> serves(api(2)));
        assertThat(api(2).health().body().path("transferring").asBoolean()).isTrue();
        load.routeTo(apis(1, 2));
        load.awaitProgress();
        join(3);
        awaitLayout(3, 1, 2, 3);
        assertEachHoldsTheOldKeys(2, 3);
    }

    private void startLoad(int... numbers) throws IOException {
        String keys = IntStream.range(0, OLD_KEYS)
                .mapToObj(i -> "{\"key\":\"old/" + i + "\",\"value\":\"kept\"}\n")
                .collect(Collectors.joining());
        kvorum(1, "import", Files.writeString(directory.resolve("keys"), keys).toString());
        // Conditions wait until a new cluster's voters have found each other.
        await("voters", () -> api(1).get("old/0", "?r=linearizable").status() == 200);
        load = new MixedLoad(apis(numbers), clientOf(numbers));
        load.awaitProgress();
    }

    private KvClientOptions clientOf(int... numbers) {
        KvClientOptions plain =
                KvClientOptions.of(IntStream.of(numbers).mapToObj(this::server).toList());
        return authority == null ? plain : plain.authorities(authority.file()).token(token);
    }

    /** All at the same moment. */
    private void join(int... numbers) {
        IntStream.of(numbers)
                .mapToObj(number -> nodes.joinAsync("node" + number, "node1"))
                .toList()
                .forEach(Futures::await);
    }

    /** Nodes that were let go answer clients until the load balancer has seen their probe fail. */
    private void retire(List<Integer> leaving, int... staying) {
        for (int number : leaving) {
            // In plain HTTP and without an account, as a kubelet asks.
            NodeApi probe = NodeApi.onLoopback(nodes.node("node" + number).port());
            await("left", () -> probe.getPath("/health/serving")
                    .body()
                    .path("stage")
                    .asText()
                    .equals("left"));
        }
        load.awaitProgress();
        load.routeTo(apis(staying));
        load.watchAt(clientOf(staying));
        leaving.forEach(number -> nodes.stop("node" + number));
    }

    /** Waits until these are the members, at rest and with this N, and then sends the load to them. */
    private void awaitLayout(int n, int... members) {
        for (NodeApi member : apis(members)) {
            await("n=" + n + " with " + members.length + " members", () -> {
                JsonNode health = member.health().body();
                return health.at("/quorum/n").asInt() == n
                        && health.path("members").asInt() == members.length
                        && !health.path("transferring").asBoolean(true)
                        && serves(member);
            });
        }
        if (load != null) {
            load.routeTo(apis(members));
            load.awaitProgress();
        }
    }

    /** By what each has in its own store: a read would ask the others, and repair. */
    private void assertEachHoldsTheOldKeys(int... numbers) {
        assertThat(apis(numbers))
                .allSatisfy(node ->
                        assertThat(node.health().body().path("keys").asInt()).isGreaterThan(OLD_KEYS));
    }

    private void assertOldKeysAreRead(int number) {
        JsonNode page = api(number)
                .getPath("/kv?prefix=old/&values=true&limit=" + OLD_KEYS)
                .body();
        assertThat(page.findValuesAsText("value")).hasSize(OLD_KEYS).containsOnly("kept");
    }

    private static boolean serves(NodeApi node) {
        return node.getPath("/health/serving").status() == 200;
    }

    private JsonNode layout(int number) {
        return api(number).getPath("/cluster/layout").body();
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(Duration.ofMinutes(1)).until(condition);
    }

    private void kvorum(int number, String... args) {
        Map<String, String> environment = new HashMap<>(Map.of("KVORUM_SERVER", server(number)));
        List<String> line = new ArrayList<>(List.of(args));
        if (authority != null) {
            environment.put("KVORUM_TOKEN", token);
            line.addAll(List.of("--cacert", authority.file().toString()));
        }
        Outcome outcome = run(environment, line.toArray(String[]::new));
        assertThat(outcome.exit()).as(outcome.err()).isZero();
    }

    private String server(int number) {
        return (authority == null ? "http://" : "https://") + nodes.address("node" + number);
    }

    private List<NodeApi> apis(int... numbers) {
        return IntStream.of(numbers).mapToObj(this::api).toList();
    }

    private NodeApi api(int number) {
        return apis.computeIfAbsent("node" + number, id -> {
            NodeApi plain = NodeApi.onLoopback(nodes.node(id).port());
            return authority == null
                    ? plain
                    : plain.overTls(authority.clientContext(null)).withToken(token);
        });
    }
}
