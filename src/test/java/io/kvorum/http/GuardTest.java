package io.kvorum.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.testing.NeedsLoopbackAliases;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.RawHttp.Response;
import io.kvorum.testing.SignedHeaders;
import io.kvorum.testing.TestAccounts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the matrix does not show: web pages, changed and repeated calls, and sources that keep failing. */
class GuardTest {
    private static final String SECRET = "s".repeat(32);
    private static final String PAGE = "https://shop.example.com";

    @TempDir
    Path directory;

    private static int under(ApiFixture api, String host, String path) {
        try (RawHttp http = api.connect()) {
            http.write("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n");
            return http.read().status();
        }
    }

    @Test
    void answers_only_under_the_names_that_it_was_given() {
        try (ApiFixture api = ApiFixture.serving("http.hosts=KV.example.com", "http.advertised=node1.internal:80")) {
            assertThat(List.of(
                            "kv.example.com",
                            "kv.EXAMPLE.com.:8080",
                            "localhost:1",
                            "a.Kvorum.LOCALHOST.:1",
                            "10.1.2.3",
                            "[::1]:80",
                            "node1.internal"))
                    .allMatch(host -> under(api, host, "/internal/ping") == 200);
            assertThat(List.of(
                            "evil.example",
                            "kv.example.com.evil.example",
                            "127.0.0.1.evil.example",
                            "a.localhost.example",
                            "notlocalhost"))
                    .allMatch(host -> under(api, host, "/internal/ping") == 403 && under(api, host, "/kv/k") == 403);
            assertThat(under(api, "balancer.example", "/health/ready")).isEqualTo(200);
        }
    }

    @Test
    void a_node_on_loopback_without_accounts_refuses_other_names_except_for_probes() {
        try (ApiFixture api = ApiFixture.serving()) {
            assertThat(List.of("/kv/k", "/kv", "/internal/fetch/k", "/cluster/explain/k", "/metrics", "/console/"))
                    .allMatch(path -> under(api, "localhost.page.example:8080", path) == 403);
            assertThat(under(api, "localhost.page.example:8080", "/health/ready"))
                    .isEqualTo(200);
            assertThat(List.of("localhost:8080", "kvorum.localhost:8080", "127.0.0.1:8080", "[::1]:8080"))
                    .allMatch(host -> under(api, host, "/internal/ping") == 200);
        }
    }

    @Test
    void a_node_on_loopback_answers_under_the_names_of_its_seeds_and_its_member_list() {
        try (ApiFixture api = ApiFixture.serving("cluster.peers=node2=laptop:8081", "cluster.join=seed:8082")) {
            api.topology = Topology.initial(List.of(new Member("node1", "KV1.test:8080")));

            assertThat(List.of("laptop:8080", "seed", "kv1.test:8080"))
                    .allMatch(host -> under(api, host, "/internal/ping") == 200);
            assertThat(under(api, "kv2.test:8080", "/internal/ping")).isEqualTo(403);
        }
    }

    @Test
    void only_the_pages_that_are_named_may_call_and_they_need_an_account_too() {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        String shop = accounts.bearer("shop", "read:");
        try (ApiFixture api = ApiFixture.serving("http.origins=https://Shop.example.com:443/", accounts.setting())) {
            Response before = api.send("OPTIONS", "/kv/k", "Origin", PAGE, "Access-Control-Request-Method", "PUT");
            assertThat(before.status()).isEqualTo(204);
            assertThat(before.headers())
                    .containsEntry("access-control-allow-origin", PAGE)
                    .doesNotContainKey("access-control-allow-credentials");
            assertThat(before.header("Access-Control-Allow-Methods")).contains("PUT");
            assertThat(api.send("OPTIONS", "/kv/", "Origin", PAGE).header("Access-Control-Allow-Methods"))
                    .contains("POST");
            Response nobody = api.sendBody("POST", "/kv", "[]", "Origin", PAGE);
            assertThat(nobody.status()).isEqualTo(401);
            assertThat(nobody.header("Access-Control-Allow-Origin")).isEqualTo(PAGE);
            assertThat(api.sendBody("POST", "/kv", "[]", "Origin", PAGE, "Authorization", shop)
                            .status())
                    .isEqualTo(200);

            assertThat(api.sendBody("POST", "/kv", "[]", "Origin", PAGE + ".evil", "Authorization", shop)
                            .json()
                            .getString("code"))
                    .isEqualTo("foreign_origin");
            assertThat(api.send("OPTIONS", "/kv/k", "Origin", "null").header("Access-Control-Allow-Origin"))
                    .isNull();
            assertThat(api.send("OPTIONS", "/internal/topology", "Origin", PAGE).header("Access-Control-Allow-Origin"))
                    .isNull();
        }
    }

    private ApiFixture withSecret() {
        return ApiFixture.serving(
                "access.clusterSecretFile=" + TestAccounts.write(directory.resolve("secret"), SECRET));
    }

    private static String[] signed(String node, long ageMillis, String path, String body) {
        return SignedHeaders.of(
                SECRET,
                System.currentTimeMillis() - ageMillis,
                body == null ? "GET" : "POST",
                path,
                body == null ? null : body.getBytes(UTF_8),
                Map.of(
                        InternalHeaders.NODE,
                        node,
                        InternalHeaders.CLUSTER,
                        "kvorum",
                        "Content-Type",
                        "application/json"));
    }

    @Test
    void a_signature_holds_once_and_for_its_own_call() {
        try (ApiFixture api = withSecret()) {
            String[] ping = signed("node2", 0, "/internal/ping", null);
            assertThat(api.send("GET", "/internal/topology", ping).status()).isEqualTo(401);
            assertThat(api.send(
                                    "GET",
                                    "/internal/ping",
                                    Stream.of(ping)
                                            .map(part -> part.replace("node2", "node1"))
                                            .toArray(String[]::new))
                            .status())
                    .isEqualTo(401);
            assertThat(api.send("GET", "/internal/ping", ping).status()).isEqualTo(200);
            assertThat(api.send("GET", "/internal/ping", ping).text()).contains("already been used");
            assertThat(api.send("GET", "/internal/ping", signed("node2", 3_600_000, "/internal/ping", null))
                            .text())
                    .contains("set the clocks");
            assertThat(api.send("GET", "/internal/ping", InternalHeaders.SIGNATURE, "-1.x..")
                            .status())
                    .isEqualTo(401);
            for (String path : List.of("/internal/topology", "/internal/replicate", "/cluster/join")) {
                assertThat(api.sendBody("POST", path, "{ }", signed("node2", 0, path, "{}"))
                                .text())
                        .contains("does not match its signature");
            }
            assertThat(api.send("GET", "/internal/later", signed("node2", 0, "/internal/later", null))
                            .header(InternalHeaders.SIGNATURE))
                    .isNotNull();
            assertThat(api.asked).isEmpty();
        }
    }

    @Test
    void a_node_asks_only_for_itself_to_be_taken_in() {
        try (ApiFixture api = withSecret()) {
            String body = "{\"id\":\"node8\",\"address\":\"localhost:1\"}";

            assertThat(api.sendBody("POST", "/cluster/join", body, signed("node9", 0, "/cluster/join", body))
                            .json()
                            .getString("right"))
                    .isEqualTo("admin");
        }
    }

    @Test
    void who_looks_at_a_replica_cannot_tell_the_node_of_other_members() {
        try (ApiFixture api = withSecret()) {
            api.send(
                    "GET",
                    "/internal/fetch/k",
                    InternalHeaders.EPOCH,
                    "99",
                    InternalHeaders.TOPOLOGY,
                    "0",
                    InternalHeaders.ADDRESS,
                    "localhost:1");

            assertThat(api.asked).singleElement().isInstanceOf(StorageMessages.Fetch.class);
        }
    }

    @Test
    void each_request_of_a_connection_is_judged_by_its_own_token() {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        String good = accounts.bearer("good", "monitor");
        String other = accounts.bearer("other", "read:");
        try (ApiFixture api = ApiFixture.serving(accounts.setting());
                RawHttp http = api.connect()) {
            List<String> headers =
                    List.of(good, good, good.replaceFirst(".$", "!"), good.substring(0, 20), "Basic YTpi", other, good);
            headers.forEach(header -> http.write(RawHttp.request("GET", "/metrics", null, "Authorization", header)));

            assertThat(headers).map(header -> http.read().status()).containsExactly(200, 200, 401, 401, 401, 403, 200);
        }
    }

    @Test
    @NeedsLoopbackAliases
    void a_source_that_keeps_failing_is_told_so_and_good_tokens_still_get_in() {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        String good = accounts.bearer("good", "monitor");
        byte[] guess = RawHttp.request("GET", "/metrics", null, "Authorization", "Bearer guess");
        try (ApiFixture api = ApiFixture.serving(accounts.setting());
                RawHttp other = new RawHttp(api.port(), SocketFactory.getDefault(), "127.0.0.2")) {
            List<RawHttp> guessers = Stream.generate(api::connect).limit(50).toList();
            guessers.forEach(http -> http.write(guess));

            assertThat(guessers).map(http -> http.read().status()).containsOnly(401, 429);
            assertThat(api.send("GET", "/metrics", "Authorization", good).status())
                    .isEqualTo(200);
            other.write(guess);
            assertThat(other.read().status()).isEqualTo(401);
            guessers.forEach(RawHttp::close);
        }
    }
}
