package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.access.Rights;
import io.kvorum.config.ConfigLoader;
import io.kvorum.node.settings.ConfigFile;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestAccounts;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node with accounts and the disk engine, whose configuration file changes. */
class QuotaFileTest {
    private static final String AUTH = "Authorization";

    @TempDir
    Path directory;

    private final Vertx vertx = Vertx.vertx();
    private Node node;

    @AfterEach
    void stop() {
        Futures.await(vertx.close());
    }

    private String url(String path) {
        return "http://localhost:" + node.port() + path;
    }

    private List<String> prefixesShownTo(String bearer) {
        return Http.get(url("/cluster/quotas"), AUTH, bearer).json().getJsonArray("quotas").stream()
                .map(quota -> ((JsonObject) quota).getString("prefix"))
                .toList();
    }

    private JsonArray warnings(String bearer) {
        return Http.get(url("/cluster/status"), AUTH, bearer).json().getJsonArray("warnings");
    }

    private Path write(String quotas) {
        return TestAccounts.write(directory.resolve("node.json"), "{\"storage\": {\"quotas\": " + quotas + "}}");
    }

    @Test
    @Tag("medium")
    void quotas_follow_the_file_and_accounts_see_only_their_own() {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        String shop = accounts.bearer("shop", null, new Rights(List.of("shop/"), List.of("shop/"), false, false));
        String monitor = accounts.bearer("prometheus", "monitor");
        Map<String, String> flags = Map.of(
                "http.port",
                "0",
                "storage.engine",
                "disk",
                "node.dataDir",
                directory.resolve("data").toString(),
                "access.accountsFile",
                directory.resolve("accounts.json").toString());
        Path path = write("{\"shop/\": 0, \"\": \"1GiB\"}");
        ConfigFile file = new ConfigFile(path, () -> ConfigLoader.load(Optional.of(path), Map.of(), flags));
        node = Futures.await(Node.start(vertx, file.loader().get(), false, 1, NodeTimers.DEFAULT, file));

        assertThat(Http.put(url("/kv/shop/1"), "v", AUTH, shop).status()).isEqualTo(507);
        assertThat(prefixesShownTo(shop)).containsExactly("shop/");
        assertThat(prefixesShownTo(monitor)).containsExactly("shop/", "");
        assertThat(Http.get(url("/metrics"), AUTH, monitor).body())
                .contains("kvorum_quota_full{prefix=\"shop/\"} 1", "kvorum_quota_full{prefix=\"\"} 0");

        write("{\"shop/a\": \"1MiB\"}");
        await().untilAsserted(() -> assertThat(
                        Http.get(url("/metrics"), AUTH, monitor).body())
                .contains(
                        "kvorum_quota_limit_bytes{prefix=\"shop/a\"} 1048576",
                        "kvorum_account_requests_total{account=\"shop\"} 1")
                .doesNotContain("prefix=\"shop/\""));
        assertThat(Http.put(url("/kv/shop/1"), "v", AUTH, shop).status()).isEqualTo(200);
        assertThat(warnings(monitor)).isEmpty();

        write("{\"shop/a\": \"plenty\"}");
        await().untilAsserted(() ->
                assertThat(warnings(monitor)).singleElement().asString().contains("failed to reload"));
        write("{}");
        await().until(() -> warnings(monitor).isEmpty());
    }
}
