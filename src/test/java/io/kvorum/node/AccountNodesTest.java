package io.kvorum.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.access.Audit;
import io.kvorum.access.Rights;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.Http;
import io.kvorum.testing.Http.Response;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Accounts at real nodes: what they see and may do, and what becomes of changes to their file. */
class AccountNodesTest {
    private static final String AUTH = "Authorization";

    @TempDir
    Path directory;

    private TestNodes nodes;
    private TestAccounts accounts;
    private String root;

    @BeforeEach
    void prepare() {
        nodes = new TestNodes(directory.resolve("data")).withLongTimeouts();
        accounts = new TestAccounts(directory.resolve("accounts.json"));
        root = accounts.bearer("root", null, Rights.ALL);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void start(String... more) {
        nodes.with(Stream.concat(Stream.of(accounts.setting()), Stream.of(more)).toArray(String[]::new))
                .startWithoutAwaitingPeers("node1");
    }

    private String url(String path) {
        return nodes.url("node1", path);
    }

    private void put(String... keys) {
        for (String key : keys) {
            assertThat(Http.put(url("/kv/" + key), "hidden", AUTH, root).status())
                    .isEqualTo(200);
        }
    }

    private List<String> listed(String bearer, String query) {
        List<String> keys = new ArrayList<>();
        String next = null;
        for (int pages = 0; pages == 0 || (next != null && pages < 20); pages++) {
            JsonObject page = Http.get(url("/kv?" + query + (next == null ? "" : "&after=" + next)), AUTH, bearer)
                    .json();
            page.getJsonArray("keys").forEach(entry -> keys.add(((JsonObject) entry).getString("key")));
            page.getJsonArray("prefixes", new JsonArray()).forEach(prefix -> keys.add((String) prefix));
            next = page.getString("next");
            assertThat(next == null || keys.contains(next))
                    .as("next names a key that was shown")
                    .isTrue();
        }
        return keys;
    }

    @Test
    void lists_show_and_count_only_what_may_be_read() {
        String some = accounts.bearer("some", "read:d/", "read:b/", "read:b/1", "read:bb", "read:z", "write:c/");
        start();
        put("a/1", "b", "b/1", "b/2", "c/1", "d/1", "d/2", "d/3", "e/1");

        for (String query : List.of("limit=1", "limit=2", "limit=3", "limit=100", "values=true")) {
            assertThat(listed(some, query)).as(query).containsExactly("b/1", "b/2", "d/1", "d/2", "d/3");
        }
        assertThat(listed(some, "prefix=b")).containsExactly("b/1", "b/2");
        assertThat(Http.get(url("/kv?count=true"), AUTH, some).json().getInteger("count"))
                .isEqualTo(5);
        assertThat(Http.get(url("/kv?values=true"), AUTH, some, "Accept", "application/x-ndjson")
                        .body()
                        .lines())
                .hasSize(5);
        assertThat(Http.get(url("/kv?prefix=c/"), AUTH, some).status()).isEqualTo(403);
        assertThat(Http.get(url("/kv"), AUTH, some).header("X-Kvorum-Partial")).isEqualTo("true");
        assertThat(Http.get(url("/kv?prefix=d/"), AUTH, some).header("X-Kvorum-Partial"))
                .isNull();
    }

    @Test
    void a_directory_shows_a_prefix_once_and_only_for_keys_that_may_be_read() {
        String some = accounts.bearer("some", "read:a::1", "read:a::2", "read:b::mine", "read:c:", "read:d");
        start();
        put("a::1", "a::2", "b::theirs", "c::1", "c::2", "c:x", "d", "d::1", "e::1");

        for (String query : List.of("limit=1", "limit=2", "limit=100", "values=true")) {
            assertThat(listed(some, "delimiter=::&" + query))
                    .as(query)
                    .containsExactlyInAnyOrder("a::", "c::", "c:x", "d", "d::");
        }
        assertThat(listed(some, "delimiter=::&prefix=a::")).containsExactly("a::1", "a::2");
        Response counted = Http.get(url("/kv?delimiter=::&count=true"), AUTH, some);
        assertThat(counted.json().getInteger("count")).isEqualTo(5);
        assertThat(counted.header("X-Kvorum-Partial")).isEqualTo("true");
    }

    @Test
    void a_batch_does_only_what_is_allowed_and_ends_with_its_account() {
        String shop = accounts.bearer("shop", "read:shop/", "write:shop/", "write:drop/");
        start();
        put("other", "drop/1");

        Response answer = Http.post(url("/kv"), """
    [{"key":"shop/1","value":"v"}, {"key":"other","value":"v"}, {"op":"get","key":"other"}, {"op":"delete","key":"other"},
     {"op":"patch","key":"other","ttl":"1ms"}, {"op":"patch","key":"drop/1","ttl":"1h","returnBody":true}, {"op":"get","key":"shop/1"}]
    """, AUTH, shop);

        assertThat(new JsonArray(answer.body()))
                .map(item -> ((JsonObject) item).getInteger("status"))
                .containsExactly(200, 403, 403, 403, 403, 403, 200);
        assertThat(Http.get(url("/kv/other"), AUTH, root).json().getString("value"))
                .isEqualTo("hidden");
        try (RawHttp http = new RawHttp(nodes.node("node1").port())) {
            String line = "{\"key\":\"shop/2\",\"value\":\"v\"}\n";
            http.write(RawHttp.request(
                    "POST",
                    "/kv",
                    line.getBytes(UTF_8),
                    AUTH,
                    shop,
                    "Content-Type",
                    "application/x-ndjson",
                    "Content-Length",
                    Integer.toString(2 * line.length())));
            Awaitility.await()
                    .until(() -> Http.get(url("/kv/shop/2"), AUTH, root).status() == 200);
            accounts.revoke("shop");
            Awaitility.await()
                    .until(() -> Http.get(url("/kv/shop/2"), AUTH, shop).status() == 401);
            http.write(line);
            assertThat(http.read().text().lines())
                    .map(item -> new JsonObject(item).getInteger("status"))
                    .containsExactly(200, 401);
        }
    }

    @Test
    void refusals_and_writes_show_nothing_of_a_key_that_may_not_be_read() {
        String drop = accounts.bearer("drop", "write:drop/", "read:shop/");
        start();
        put("drop/1");

        assertThat(Http.get(url("/kv/drop/1"), AUTH, drop, "X-Request-Id", "same")
                        .body())
                .contains("\"right\":\"read\"")
                .isEqualTo(Http.get(url("/kv/drop/2"), AUTH, drop, "X-Request-Id", "same")
                        .body());
        assertThat(Http.get(url("/kv/shop/%2e%2e/drop/1"), AUTH, drop).status()).isEqualTo(404);
        assertThat(Http.patch(url("/kv/drop/1?ttl=1h&returnBody=true"), AUTH, drop)
                        .status())
                .isEqualTo(403);
        assertThat(Http.put(url("/kv/drop/1"), "v", AUTH, drop, "If-None-Match", "*")
                        .status())
                .isEqualTo(403);
        assertThat(List.of(
                        Http.patch(url("/kv/drop/1?add=1"), AUTH, drop),
                        Http.patch(url("/kv/drop/1?rate=1&per=1s"), AUTH, drop),
                        Http.delete(url("/kv/drop/1?take=true"), AUTH, drop),
                        Http.patch(url("/kv/shop/1?add=1"), AUTH, drop),
                        Http.patch(url("/kv/shop/1?rate=1&per=1s&cost=0"), AUTH, drop),
                        Http.delete(url("/kv/shop/1?take=true"), AUTH, drop)))
                .extracting(Response::status)
                .containsOnly(403);
        assertThat(Http.patch(url("/kv/drop/1?ttl=1h"), AUTH, drop.replace("Bearer ", "bearer  "))
                        .body())
                .contains("expires")
                .doesNotContain("hidden");
    }

    @Test
    void where_siblings_are_kept_a_write_needs_the_right_to_read() {
        String drop = accounts.bearer("drop", "write:");
        start("conflicts=siblings");
        put("k");

        assertThat(Http.put(url("/kv/k"), "v", AUTH, drop).json().getString("right"))
                .isEqualTo("read");
    }

    @Test
    void in_the_first_half_of_the_change_over_only_who_names_an_account_is_held_to_it() {
        String shop = accounts.bearer("shop", "read:shop/");
        start("access.required=false");

        assertThat(Http.put(url("/kv/k"), "v").status()).isEqualTo(200);
        assertThat(Http.get(url("/kv/k"), AUTH, shop).status()).isEqualTo(403);
        assertThat(Http.get(url("/kv/k"), AUTH, "Bearer wrong").header("WWW-Authenticate"))
                .startsWith("Bearer");
        assertThat(Http.get(url("/metrics"), AUTH, root).body())
                .contains("kvorum_access_anonymous_total 1.0", "kvorum_access_refused_total{code=\"forbidden\"} 1.0");
    }

    @Test
    void the_trail_says_who_did_what_and_no_log_holds_a_token() {
        try (LoggedLines trail = LoggedLines.of(Audit.LOGGER);
                LoggedLines requests = LoggedLines.of("kvorum.http")) {
            start("log.requests=all");
            Response wrong = Http.get(url("/kv/private"), AUTH, root + "x");
            Http.post(url("/cluster/leave"), new JsonObject().put("id", "node7"), AUTH, root);
            nodes.stop("node1");

            assertThat(trail.all())
                    .map(line -> new JsonObject(line.substring("INFO ".length())))
                    .map(line -> line.getString("event") + " " + line.getString("by"))
                    .containsExactly(
                            "account_set ann",
                            "settings " + System.getProperty("user.name"),
                            "refused nobody",
                            "leave token:root");
            assertThat(trail.all() + " " + requests.all() + wrong.body())
                    .contains(" by=root")
                    .doesNotContain(root.substring(12, 30), "private");
        }
    }

    @Test
    void a_node_does_not_start_with_the_door_other_than_it_was_told() {
        assertThatThrownBy(() -> nodes.with("http.host=0.0.0.0").startWithoutAwaitingPeers("node1"))
                .hasMessageContainingAll("kvorum token create", "access.refuseOpen=false");
        assertThatThrownBy(() -> start("http.host=0.0.0.0", "access.required=false"))
                .hasMessageContainingAll("remove access.required", "access.refuseOpen=false");
        assertThatThrownBy(() -> start("access.accountsFile=" + directory.resolve("missing")))
                .hasMessageContaining("no such file");
        assertThatThrownBy(() -> start(
                        "cluster.peers=node2=localhost:" + FreePorts.allocate(1).get(0)))
                .hasMessageContaining("access.clusterSecretFile");
    }

    private void assertRefusesToOpen(String... settings) {
        assertThatThrownBy(() -> nodes.with(settings).startWithoutAwaitingPeers("node1"))
                .hasMessageContainingAll("has required accounts", "access.required=false");
    }

    private void assertStartsOpen(String... settings) {
        nodes.with(settings).startWithoutAwaitingPeers("node1");
        assertThat(Http.put(url("/kv/k"), "v").status()).isEqualTo(200);
    }

    private String withoutAccounts() {
        TestAccounts.write(directory.resolve("accounts.json"), "{\"accounts\": []}");
        return accounts.setting();
    }

    @Test
    void a_secured_node_needs_accounts_until_it_is_told_not_to_require_them() {
        start();
        nodes.stop("node1");

        assertRefusesToOpen();
        assertRefusesToOpen(withoutAccounts());

        assertStartsOpen("access.required=false");
        nodes.stop("node1");
        assertStartsOpen();
    }

    @Test
    void a_lost_or_emptied_mark_does_not_open_the_node() throws IOException {
        List<Path> marks = List.of(
                directory.resolve("data/node1/secured.json"), directory.resolve("data/node1/secured-copy.json"));
        for (int lost = 0; lost < 2; lost++) {
            start();
            nodes.stop("node1");
            assertThat(marks).allMatch(Files::exists);
            Files.delete(marks.get(lost));
            Files.writeString(marks.get(1 - lost), "");

            assertRefusesToOpen();
        }
    }

    @Test
    void the_first_account_of_a_running_node_secures_it_for_good() {
        assertStartsOpen(withoutAccounts());
        accounts.bearer("shop", "read:");
        await().until(() -> Http.get(url("/kv/k")).status() == 401);
        nodes.stop("node1");

        assertRefusesToOpen();
    }

    @Test
    void accounts_that_were_never_enforced_leave_no_mark() {
        start("access.required=false");
        nodes.stop("node1");
        assertThatThrownBy(() -> start(
                        "cluster.peers=node2=localhost:" + FreePorts.allocate(1).get(0)))
                .hasMessageContaining("access.clusterSecretFile");

        assertStartsOpen();
    }
}
