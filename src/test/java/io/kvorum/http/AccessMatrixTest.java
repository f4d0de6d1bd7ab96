package io.kvorum.http;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.access.Account;
import io.kvorum.access.Rights;
import io.kvorum.access.Tokens;
import io.kvorum.bus.Addresses;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.PeerCall;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.request.Operation;
import io.kvorum.runtime.SecureEntropy;
import io.kvorum.testing.Http;
import io.kvorum.testing.NeedsLoopbackAliases;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.RawHttp.Response;
import io.kvorum.testing.SignedHeaders;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestNodes;
import io.vertx.core.Future;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocketFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every route and every kind of caller, at real nodes that know each other in either way; see {@code access-matrix.txt}. */
class AccessMatrixTest {
    private static final String SECRET = "s".repeat(32);
    private static final Map<String, String> NODES =
            Map.of("member", "node2", "newcomer", "node9", "former", "node3", "foreign", "node2");
    /** So few from one address that no failed login is slowed down. */
    private static final int REQUESTS_OF_A_SOURCE = 10;

    @TempDir
    Path directory;

    private final Map<String, String> bearers = new HashMap<>();
    private int sources;

    /** @param receiver the node to which the request is relayed; null if it is no relay */
    private record Row(String method, String target, Map<String, Integer> statuses, String receiver) {
        Row(String method, String target, Map<String, Integer> statuses) {
            this(method, target, statuses, null);
        }

        String route() {
            return method + " " + target.replaceFirst("\\?.*", "");
        }
    }

    private static List<Row> rows() throws IOException {
        List<List<String>> lines = Files.readAllLines(Path.of("src/test/resources/access-matrix.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.strip().split(" +", -1)))
                .toList();
        List<Row> rows = new ArrayList<>();
        for (List<String> line : lines.subList(1, lines.size())) {
            Map<String, Integer> statuses = new LinkedHashMap<>();
            lines.get(0).forEach(caller -> statuses.put(caller, Integer.valueOf(line.get(2 + statuses.size()))));
            rows.add(new Row(line.get(0), line.get(1), statuses));
            if (line.get(0).equals("GET")) {
                rows.add(new Row("HEAD", line.get(1), statuses));
            }
        }
        return rows;
    }

    /** Only a member gains by relaying, only for lists and batches, and only at the node that it has addressed. */
    private static List<Row> relays() throws IOException {
        List<Row> relays = new ArrayList<>();
        for (Row row : rows()) {
            if (List.of("GET /kv", "POST /kv").contains(row.route())) {
                Map<String, Integer> statuses = new HashMap<>(row.statuses());
                statuses.put("member", 200);
                relays.add(new Row(row.method(), row.target(), statuses, "node1"));
                relays.add(new Row(row.method(), row.target(), row.statuses(), "node2"));
            } else if (List.of("PUT /kv/:key", "POST /cluster/leave").contains(row.route())) {
                relays.add(new Row(row.method(), row.target(), row.statuses(), "node1"));
            }
        }
        return relays;
    }

    @Test
    void every_route_and_every_call_between_nodes_has_a_row() throws IOException {
        try (ApiFixture fixture = ApiFixture.serving()) {
            List<String> routes = fixture.api.paths().stream()
                    .flatMap(path ->
                            Stream.of(path.methods().split(", ", -1)).map(method -> method + " " + path.pattern()))
                    .toList();

            assertThat(rows())
                    .map(Row::route)
                    .containsExactlyInAnyOrderElementsOf(routes)
                    .containsAll(PeerCalls.all().stream()
                            .map(call ->
                                    call.route().method() + " " + call.route().path())
                            .toList());
        }
    }

    @Test
    @NeedsLoopbackAliases
    @Tag("medium")
    void with_a_secret_of_the_cluster() throws IOException {
        String secret = "access.clusterSecretFile=" + TestAccounts.write(directory.resolve("secret"), SECRET);
        try (TestNodes nodes = guarded(id -> List.of(secret))) {
            for (String caller : rows().get(0).statuses().keySet()) {
                assertColumn(nodes, caller, caller, SocketFactory.getDefault());
            }
        }
    }

    @Tag("long")
    @Test
    @NeedsLoopbackAliases
    void with_mutual_tls() throws IOException {
        TestAuthority own = new TestAuthority(directory.resolve("own"));
        // Trusted for clients, so that its certificates get as far as the guard.
        TestAuthority other = new TestAuthority(directory.resolve("other"));
        try (TestNodes nodes = guarded(id -> Stream.concat(
                        own.settings("required", own.node(id)).stream(),
                        Stream.of("tls.clientAuthoritiesFile=" + other.file()))
                .toList())) {
            for (String caller : rows().get(0).statuses().keySet()) {
                TestAuthority.Issued shown = NODES.containsKey(caller)
                        ? (caller.equals("foreign") ? other : own)
                                .issue(caller, NODES.get(caller), builder -> builder.addExtendedKeyUsageServerAuth()
                                        .addSanDnsName("localhost"))
                        : null;
                String column = caller.equals("newcomer") ? "nobody" : caller;
                assertColumn(nodes, caller, column, own.clientContext(shown).getSocketFactory());
            }
            assertColumn(
                    nodes,
                    "a client under a member's name",
                    "nobody",
                    own.clientContext(own.client("node2")).getSocketFactory());
            assertColumn(
                    nodes,
                    "an account by certificate",
                    "read",
                    own.clientContext(other.client("till")).getSocketFactory());
            for (Row row : rows()) {
                Response plain = RawHttp.send(
                        nodes.node("node1").port(),
                        row.method(),
                        row.target(),
                        null,
                        "Authorization",
                        bearers.get("admin"));
                // The console asks for a token, which must not travel in the clear.
                boolean isOpen =
                        row.statuses().get("nobody") == 200 && !row.target().equals("/console/");
                assertThat(plain.status()).as("without TLS: " + row.route()).isEqualTo(isOpen ? 200 : 400);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_event_bus_is_trusted_or_not_served(boolean served) {
        try (TestNodes nodes = new TestNodes(directory).with(accounts().setting(), "access.bus=" + served)) {
            nodes.startWithoutAwaitingPeers("node1");
            for (String address : Stream.concat(
                            Stream.of(Operation.values()).map(Operation::wireName), Stream.of("batch"))
                    .toList()) {
                Future<Object> reply = bus(nodes, address, new JsonObject())
                        .<Object>map("a reply")
                        .otherwise(failure -> ((ReplyException) failure).failureType());
                assertThat(await(reply)).as(address).isEqualTo(served ? "a reply" : ReplyFailure.NO_HANDLERS);
            }
            assertThat(Http.put(nodes.url("node1", "/kv/shop/1"), "v", "Authorization", bearers.get("write"))
                            .status())
                    .isEqualTo(200);
        }
    }

    private static Future<JsonObject> bus(TestNodes nodes, String address, JsonObject message) {
        return nodes.vertx("node1")
                .eventBus()
                .<JsonObject>request(new Addresses("node1").kv(address), message)
                .map(reply -> reply.body());
    }

    private TestAccounts accounts() {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        bearers.put("wrong", "Bearer " + Tokens.create(new SecureEntropy()));
        bearers.put("expired", accounts.bearer("expired", Instant.EPOCH, Rights.ALL));
        bearers.put("revoked", accounts.bearer("revoked", null, Rights.ALL));
        accounts.revoke("revoked");
        bearers.put("read", accounts.bearer("read", "read:shop/"));
        bearers.put("write", accounts.bearer("write", "write:shop/"));
        bearers.put("elsewhere", accounts.bearer("elsewhere", "read:other/", "write:other/"));
        bearers.put("monitor", accounts.bearer("monitor", "monitor"));
        bearers.put("admin", accounts.bearer("admin", "admin"));
        accounts.put(new Account("till", null, "till", Rights.of(List.of("read:shop/")), null, false, null));
        return accounts;
    }

    /** Two members of a cluster that node3 has left for good. */
    private TestNodes guarded(Function<String, List<String>> proof) {
        TestNodes nodes = new TestNodes(directory.resolve("data")).withLongTimeouts();
        nodes.start(3);
        Awaitility.await()
                .until(() -> Http.put(nodes.url("node1", "/kv/first"), "v", "If-None-Match", "*")
                                .status()
                        < 500);
        Http.post(nodes.url("node1", "/cluster/leave"), new JsonObject().put("id", "node3"));
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> Http.get(nodes.url("node1", "/cluster/status")).json().getJsonArray("nodes").stream()
                        .map(JsonObject.class::cast)
                        .allMatch(node -> node.getString("state").equals("up")
                                && node.getJsonObject("voting").getString("detail") == null));
        List.of("node1", "node2", "node3").forEach(nodes::stop);
        String accounts = accounts().setting();
        for (String id : List.of("node2", "node1")) {
            nodes.with(Stream.concat(proof.apply(id).stream(), Stream.of(accounts))
                            .toArray(String[]::new))
                    .startWithoutAwaitingPeers(id);
        }
        Awaitility.await().until(() -> !await(bus(nodes, "get", new JsonObject().put("key", "first")))
                .containsKey("error"));
        return nodes;
    }

    private void assertColumn(TestNodes nodes, String caller, String column, SocketFactory sockets) throws IOException {
        assertThat(await(bus(nodes, "put", new JsonObject().put("key", "shop/1").put("value", "v")))
                        .fieldNames())
                .doesNotContain("error");
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .until(() -> Http.get(nodes.url("node1", "/health/serving")).status() == 200);
        List<Row> rows = rows();
        rows.addAll(relays());
        List<String> wrong = new ArrayList<>();
        int together = bearers.containsKey(caller) ? REQUESTS_OF_A_SOURCE : rows.size();
        for (int first = 0; first < rows.size(); first += together) {
            try (RawHttp http = new RawHttp(nodes.node("node1").port(), sockets, "127.0.1." + ++sources)) {
                for (Row row : rows.subList(first, Math.min(rows.size(), first + together))) {
                    Response answer = ask(http, row, caller, sockets instanceof SSLSocketFactory);
                    boolean mustSayRight = (answer.status() == 401 || answer.status() == 403)
                            && !row.method().equals("HEAD");
                    if (answer.status() != row.statuses().get(column)
                            || (mustSayRight && !answer.json().containsKey("right"))) {
                        wrong.add(row.route() + ": " + answer.status() + " " + answer.text());
                    }
                }
            }
        }
        assertThat(wrong).as(caller).isEmpty();
    }

    private Response ask(RawHttp http, Row row, String caller, boolean isTls) {
        String target = row.target().replace(ApiRouter.KEY, "shop/1");
        byte[] body = List.of("PUT", "POST").contains(row.method()) ? "{\"value\":\"v\"}".getBytes(UTF_8) : null;
        Map<String, String> headers = new LinkedHashMap<>(Map.of(InternalHeaders.CLUSTER, "kvorum"));
        PeerCalls.all().stream()
                .map(PeerCall::route)
                .filter(route -> body != null && row.route().equals(route.method() + " " + route.path()))
                .forEach(route -> headers.put("Content-Type", route.type()));
        if (row.receiver() != null) {
            headers.put(InternalHeaders.RECEIVER, row.receiver());
        }
        // Everybody claims to be a member; only some can prove it.
        headers.put(InternalHeaders.NODE, NODES.getOrDefault(caller, "node2"));
        headers.put(InternalHeaders.LEVEL, new SpokenLevels(99, 99, 1, 1).toString());
        if (bearers.containsKey(caller)) {
            headers.put("Authorization", bearers.get(caller));
        }
        String[] sent = NODES.containsKey(caller) && !isTls
                ? SignedHeaders.of(
                        caller.equals("foreign") ? "f".repeat(32) : SECRET,
                        System.currentTimeMillis(),
                        row.method(),
                        target,
                        body,
                        headers)
                : SignedHeaders.flatten(headers);
        http.write(RawHttp.request(row.method(), target, body, sent));
        return http.read(row.method().equals("HEAD"));
    }
}
