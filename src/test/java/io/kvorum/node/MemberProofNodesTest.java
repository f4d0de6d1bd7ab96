package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.access.Audit;
import io.kvorum.access.Rights;
import io.kvorum.testing.Http;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestNodes;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters whose nodes must prove who they are, while members come and go. */
@Tag("long")
class MemberProofNodesTest {
    private static final String AUTH = "Authorization";
    private static final int KEYS = 40;

    @TempDir
    Path directory;

    private TestNodes nodes;
    private TestAccounts accounts;
    private TestAuthority authority;
    private String root;

    @BeforeEach
    void prepare() {
        nodes = new TestNodes(directory.resolve("data"));
        accounts = new TestAccounts(directory.resolve("accounts.json"));
        root = accounts.bearer("root", null, Rights.ALL);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    /** With one copy of each key: what is not handed over is missing. */
    private TestNodes as(String id, String secret) {
        List<String> settings = new ArrayList<>(List.of(accounts.setting(), "quorum.n=1", "quorum.maxTimeoutMs=5000"));
        if (authority == null) {
            settings.add("access.clusterSecretFile=" + secret(id, secret));
        } else {
            settings.addAll(authority.settings("optional", authority.node(id)));
        }
        return nodes.with(settings.toArray(String[]::new));
    }

    private Path secret(String id, String letters) {
        return TestAccounts.write(directory.resolve(id), letters.replaceAll("(.)", "$1".repeat(32) + "\r\n"));
    }

    private Http.Response get(String id, String path) {
        return Http.get(nodes.url(id, path), AUTH, root);
    }

    private static void eventually(Callable<Boolean> holds) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .until(holds);
    }

    private boolean readsAll(String id) {
        return IntStream.range(0, KEYS).allMatch(key -> get(id, "/kv/k" + key).status() == 200);
    }

    private void addSecondAsAdmin() {
        JsonObject member = JsonObject.of("id", "node2", "address", nodes.address("node2"));
        Http.post(nodes.url("node1", "/cluster/join"), member, AUTH, root);
    }

    private void startTwoWithKeys() {
        as("node1", "a").startWithoutAwaitingPeers("node1");
        IntStream.range(0, KEYS).forEach(key -> Http.put(nodes.url("node1", "/kv/k" + key), "v", AUTH, root));
        Future<Node> start = as("node2", "a").joinAsync("node2", "node1");
        if (authority != null) {
            addSecondAsAdmin();
        }
        await(start);
        nodes.awaitMember("node2");
        eventually(() -> readsAll("node2"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_node_that_was_let_go_hands_over_and_is_refused_until_an_admin_takes_it_in(boolean byTls) {
        authority = byTls ? new TestAuthority(directory.resolve("authority")) : null;
        startTwoWithKeys();
        IntStream.range(0, KEYS).forEach(key -> Http.put(nodes.url("node2", "/kv/k" + key), "later", AUTH, root));

        Http.post(nodes.url("node1", "/cluster/leave"), new JsonObject().put("id", "node2"), AUTH, root);

        eventually(() -> readsAll("node1"));
        assertThat(IntStream.range(0, KEYS)
                        .mapToObj(key -> get("node1", "/kv/k" + key).json().getString("value")))
                .containsOnly("later");
        nodes.fastForwardUntil(
                Duration.ofSeconds(4),
                () -> get("node2", "/cluster/status").body().contains("removed from the cluster. Stop node2"));
        assertThat(Http.put(nodes.url("node2", "/kv/k0"), "v", AUTH, root).status())
                .isEqualTo(503);
        eventually(() -> get("node1", "/kv/k0?r=linearizable").status() == 200);

        addSecondAsAdmin();
        eventually(() -> readsAll("node2"));
    }

    @Test
    void a_member_that_was_down_hears_of_a_new_one_from_that_one_alone() {
        startTwoWithKeys();
        nodes.stop("node1");
        await(as("node3", "a").joinAsync("node3", "node2"));
        nodes.stop("node2");

        as("node1", "a").startWithoutAwaitingPeers("node1");

        eventually(() -> get("node1", "/cluster/nodes").body().contains("node3"));
    }

    @Test
    void the_secret_is_exchanged_while_the_nodes_run_and_a_wrong_one_is_named() {
        startTwoWithKeys();
        for (String step : List.of("ab", "ba", "b")) {
            for (String id : List.of("node1", "node2")) {
                try (LoggedLines trail = LoggedLines.of(Audit.LOGGER)) {
                    secret(id, step);
                    eventually(() -> trail.all().toString().contains("cluster_secret_read"));
                }
                assertThat(readsAll("node1") && readsAll("node2"))
                        .as(id + " has " + step)
                        .isTrue();
            }
        }

        secret("node2", "a");

        eventually(() -> get("node1", "/cluster/status").body().contains("access.clusterSecretFile must be the same"));
    }

    @Test
    void the_status_tells_whose_accounts_differ() {
        startTwoWithKeys();
        assertThat(digests()).hasSize(1).doesNotContainNull();
        nodes.stop("node2");
        accounts = new TestAccounts(directory.resolve("other.json"));
        accounts.bearer("another", "monitor");

        as("node2", "a").startWithoutAwaitingPeers("node2");

        eventually(() -> digests().size() == 2 && !digests().contains(null));
    }

    private Set<String> digests() {
        return get("node1", "/cluster/status").json().getJsonArray("nodes").stream()
                .map(node -> ((JsonObject) node).getString("accounts"))
                .collect(Collectors.toSet());
    }

    @Test
    void an_open_cluster_gets_a_secret_and_accounts_by_rolling_restarts_and_goes_back() {
        List<String> required = List.of(accounts.setting(), "access.clusterSecretFile=" + secret("all", "a"));
        List<String> optional = Stream.concat(required.stream(), Stream.of("access.required=false"))
                .toList();
        nodes.withLongTimeouts().with("quorum.n=2").start(2);

        restartInTurn(id -> optional);
        restartInTurn(id -> required);
        assertThat(Http.get(nodes.url("node1", "/kv/node1")).status()).isEqualTo(401);

        restartInTurn(id -> optional);
        restartInTurn(id -> List.of());
        assertThat(Http.get(nodes.url("node1", "/kv/node1")).status()).isEqualTo(200);
    }

    @Test
    void tls_is_turned_off_by_a_rolling_restart() {
        authority = new TestAuthority(directory.resolve("authority"));
        nodes.withLongTimeouts()
                .with("quorum.n=2")
                .withPerNode(id -> authority.settings("optional", authority.node(id)))
                .start(2);

        restartInTurn(id -> List.of());
    }

    /** After each restart, both nodes must be able to write to each other, although their settings may differ. */
    private void restartInTurn(Function<String, List<String>> settings) {
        List<String> ids = List.of("node1", "node2");
        for (String restarted : ids) {
            nodes.stop(restarted);
            nodes.withPerNode(settings).startWithoutAwaitingPeers(restarted);
            for (String id : ids) {
                eventually(() -> Http.put(nodes.url(id, "/kv/" + id + "?w=all"), "v", AUTH, root)
                                .status()
                        == 200);
            }
        }
    }
}
