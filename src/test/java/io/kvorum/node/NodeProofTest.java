package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.access.Account;
import io.kvorum.access.Rights;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.RawHttp.Response;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestAuthority.Issued;
import io.kvorum.testing.TestNodes;
import io.kvorum.tls.NodeCredentials;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.CertificateBuilder;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which certificates of the cluster's authority make a node, at nodes that require TLS and accounts. */
class NodeProofTest {
    @TempDir
    Path directory;

    private TestNodes nodes;
    private TestAuthority authority;
    private TestAccounts accounts;
    private Issued ops;

    @BeforeEach
    void prepare() {
        nodes = new TestNodes(directory.resolve("data")).withLongTimeouts();
        authority = new TestAuthority(directory.resolve("authority"));
        accounts = new TestAccounts(directory.resolve("accounts.json"));
        accounts.put(new Account("ops", null, "ops", Rights.ALL, null, false, null));
        ops = authority.client("ops");
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private TestNodes with(Issued own, String... more) {
        List<String> settings = new ArrayList<>(authority.settings("required", own));
        settings.addAll(List.of(accounts.setting(), "quorum.n=2", "quorum.w=2", "quorum.r=1"));
        settings.addAll(List.of(more));
        return nodes.with(settings.toArray(String[]::new));
    }

    private String secret() {
        return "access.clusterSecretFile=" + TestAccounts.write(directory.resolve("secret"), "s".repeat(32));
    }

    private Response ask(Issued shown, String method, String target, String body, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.addAll(List.of("Content-Type", "application/json", InternalHeaders.CLUSTER, "kvorum"));
        all.addAll(List.of(InternalHeaders.LEVEL, new SpokenLevels(99, 99, 1, 1).toString()));
        try (RawHttp http = new RawHttp(
                nodes.node("node1").port(), authority.clientContext(shown).getSocketFactory(), "127.0.0.1")) {
            http.write(RawHttp.request(
                    method, target, body == null ? null : body.getBytes(UTF_8), all.toArray(String[]::new)));
            return http.read();
        }
    }

    private Response look(Issued shown) {
        return ask(shown, "GET", "/internal/topology", null);
    }

    private Response lookAs(String id, Issued shown) {
        return ask(shown, "GET", "/internal/topology", null, InternalHeaders.NODE, id);
    }

    private void assertNoNode(Issued shown, String id, int status, String reason) {
        Response look = look(shown);
        assertThat(look.text()).contains(reason);
        assertThat(List.of(
                        look,
                        ask(shown, "POST", "/cluster/join", "{\"id\":\"" + id + "\",\"address\":\"127.0.0.1:1\"}"),
                        ask(shown, "GET", "/internal/fetch/hr/pay", null)))
                .map(Response::status)
                .containsOnly(status);
    }

    private static void eventually(Callable<Boolean> holds) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(holds);
    }

    private void addByAdmin(Issued second) {
        Future<Node> start = with(second).joinAsync("node2", "node1");
        String member = "{\"id\":\"node2\",\"address\":\"" + nodes.address("node2") + "\"}";
        assertThat(ask(ops, "POST", "/cluster/join", member).status()).isEqualTo(200);
        await(start);
    }

    private void awaitWriteToBoth() {
        eventually(() -> ask(ops, "PUT", "/kv/k", "{\"value\":\"v\"}").status() == 200);
    }

    @Test
    @Tag("medium")
    void a_certificate_proves_only_a_node_that_the_member_list_or_the_peers_name() {
        accounts.put(new Account("till", null, "till", Rights.of(List.of("read:shop/")), null, false, null));
        Issued own = authority.node("node1");
        with(own).startWithoutAwaitingPeers("node1");

        assertNoNode(authority.node("billing"), "billing", 401, "kvorum cluster join billing HOST:PORT");
        assertNoNode(authority.node("till"), "till", 403, "A certificate alone admits no new node");
        assertThat(look(authority.node("node2")).status()).isEqualTo(401);

        // With a record, the node keeps its member list when it gets peers.
        assertThat(ask(ops, "PUT", "/kv/k?w=1", "{\"value\":\"v\"}").status()).isEqualTo(200);
        nodes.stop("node1");
        with(own, "cluster.peers=node2=localhost:" + FreePorts.allocate(1).get(0))
                .startWithoutAwaitingPeers("node1");
        assertThat(look(authority.node("node2")).status()).isEqualTo(200);
    }

    @Test
    @Tag("medium")
    void a_node_without_members_tells_any_certificate_so_but_takes_none_for_proof() {
        with(
                        authority.node("node1"),
                        "cluster.peers=node2=localhost:" + FreePorts.allocate(1).get(0))
                .startWithoutAwaitingPeers("node1");
        Issued stranger = authority.node("billing");

        assertThat(ask(stranger, "GET", "/internal/ping", null).json().getString("code"))
                .isEqualTo("not_ready");
        assertThat(ask(stranger, "GET", "/internal/fetch/k", null).status()).isEqualTo(401);
        assertThat(lookAs("node2", stranger).text()).contains("does not match its certificate");
    }

    @Test
    @Tag("medium")
    void where_the_cluster_has_a_secret_no_certificate_alone_makes_a_new_node_and_refusals_name_their_cause() {
        Issued own = authority.node("node1");
        with(own, secret()).startWithoutAwaitingPeers("node1");

        assertNoNode(authority.node("till"), "till", 401, "Set access.clusterSecretFile on the joining node");
        assertThat(look(own).status()).as("a member").isEqualTo(200);

        Issued two = authority.issue("two", "till,CN=Users,DC=corp", builder -> builder);
        assertThat(ask(two, "GET", "/kv/k", null).text()).contains("CN=till,CN=Users,DC=corp", "exactly one");
        Issued edwards =
                authority.issue("edwards", "ops", builder -> builder.algorithm(CertificateBuilder.Algorithm.ed25519));
        assertThat(ask(edwards, "GET", "/health", null).text())
                .contains(NodeCredentials.bestEngine() == SslProvider.JDK ? "reachable" : "Ed25519");
    }

    @Test
    void only_a_nodes_certificate_with_the_shared_name_may_choose_its_id() {
        Issued shared = authority.node("all");
        TestAuthority clients = new TestAuthority(directory.resolve("clients"));
        with(shared, "tls.nodeCommonName=all", "tls.clientAuthoritiesFile=" + clients.file())
                .startWithoutAwaitingPeers("node1");

        assertThat(lookAs("node1", shared).status()).isEqualTo(200);
        assertThat(lookAs("node2", shared).status()).isEqualTo(200);
        assertThat(lookAs("node1", authority.node("node1")).status()).isEqualTo(200);
        assertThat(lookAs("node2", authority.node("node2")).text()).contains("admits no new node");
        assertThat(lookAs("node1", authority.node("node2")).text()).contains("does not match its certificate");
        assertThat(lookAs("node1", authority.client("all")).text()).contains("is not valid for a node");
        assertThat(lookAs("node1", clients.node("all")).text()).contains("is not valid for a node");
        assertThat(ask(shared, "GET", "/internal/fetch/k", null, InternalHeaders.NODE, "node2")
                        .text())
                .contains("is not in node1's member list");
        assertThat(ask(shared, "GET", "/kv/k", null, InternalHeaders.NODE, "node1")
                        .status())
                .isEqualTo(401);
    }

    @Tag("long")
    @Test
    void nodes_without_a_secret_may_share_the_certificate_that_the_setting_names() {
        with(authority.node("all"), "tls.nodeCommonName=all").startWithoutAwaitingPeers("node1");

        await(nodes.joinAsync("node2", "node1"));

        awaitWriteToBoth();
    }

    @Tag("long")
    @Test
    void without_a_secret_a_node_joins_once_an_admin_adds_it_and_returns_on_an_empty_disk() {
        Issued second = authority.node("node2");
        with(authority.node("node1")).startWithoutAwaitingPeers("node1");
        addByAdmin(second);
        awaitWriteToBoth();

        nodes.stop("node2");
        with(second, "node.dataDir=" + directory.resolve("new-disk")).rejoinWithoutAwaitingPeers("node2", "node1");

        awaitWriteToBoth();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodes_with_a_secret_may_share_one_certificate(boolean hasClientAuth) {
        Issued shared = hasClientAuth ? authority.node("all") : authority.server("all", "*.kv.test");
        with(shared, secret()).startWithoutAwaitingPeers("node1");

        await(nodes.joinAsync("node2", "node1"));

        awaitWriteToBoth();
        assertNoNode(hasClientAuth ? shared : null, "all", 401, "access.clusterSecretFile");
    }

    @Tag("long")
    @Test
    void members_with_certificates_of_their_own_get_the_secret_one_by_one() {
        Issued second = authority.node("node2");
        Issued first = authority.node("node1");
        with(first).startWithoutAwaitingPeers("node1");
        addByAdmin(second);
        nodes.awaitMember("node2");

        nodes.stop("node1");
        with(first, secret()).startWithoutAwaitingPeers("node1");

        awaitWriteToBoth();
    }
}
