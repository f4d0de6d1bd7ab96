package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.KvClientOptions;
import io.kvorum.config.KvorumConfig;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManagerSettingsTest {
    @Test
    void properties_win_over_variables_and_both_are_read_as_typed() {
        Properties properties = new Properties();
        properties.setProperty("vertx.kvorum.clusterName", "shop");
        properties.setProperty("vertx.kvorum.lockLeaseMs", "5000");
        Map<String, String> environment = Map.of(
                "VERTX_KVORUM_ENDPOINTS", "kv1:8080, kv2:8080",
                "VERTX_KVORUM_CLUSTER_NAME", "other",
                "VERTX_KVORUM_MEMBER_TIMEOUT_MS", "30s",
                "VERTX_KVORUM_ALLOWED_CLASSES", "com.shop.Cart, com.shop.model.*",
                "VERTX_KVORUM_DISCOVER", "true",
                "VERTX_KVORUM_HOST", "",
                "PATH", "/bin");

        ManagerSettings settings = ManagerSettings.of(null, ManagerSettings.collect(environment, properties));

        assertThat(settings.client().endpoints()).containsExactly("kv1:8080", "kv2:8080");
        assertThat(settings.client().discover()).isTrue();
        assertThat(settings.clusterName()).isEqualTo("shop");
        assertThat(settings.host()).isNull();
        assertThat(settings.memberTimeout()).isEqualTo(Duration.ofSeconds(30));
        assertThat(settings.lockTerms()).isEqualTo(LockTerms.explicit(5_000));
        assertThat(settings.allowedClasses()).containsExactly("com.shop.Cart", "com.shop.model.*");
    }

    @ParameterizedTest
    @CsvSource({
        "clusterName, a/b, 'letters, digits'",
        "memberTimeoutMs, 10, between 1s and 5m",
        "memberTimeoutMs, soon, between 1s and 5m",
        "lockLeaseMs, 1h, between 1s and 5m",
        "joinTimeoutMs, 2h, between 1s and 60m",
        "node, missing.json, Cannot read",
        "clustername, shop, 'also takes [clusterName'"
    })
    void a_wrong_setting_is_named_with_what_was_expected(String name, String value, String expected) {
        JsonObject json = JsonObject.of("endpoints", JsonArray.of("kv1:8080"), name, value);

        assertThatThrownBy(() -> new KvorumClusterManager(json)).hasMessageContainingAll(name, expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"VERTX_KVORUM_", "VERTX_KVORUM_HEADLESS_", "VERTX_KVORUM_NODE_"})
    void the_variables_of_a_kubernetes_service_are_no_settings(String service) {
        Map<String, String> environment = Map.of(
                service + "SERVICE_HOST",
                "10.0.0.1",
                service + "SERVICE_PORT",
                "8080",
                service + "SERVICE_PORT_HTTP",
                "8080",
                service + "PORT",
                "tcp://10.0.0.1:8080",
                service + "PORT_8080_TCP",
                "tcp://10.0.0.1:8080",
                service + "PORT_8080_TCP_PORT",
                "8080",
                "VERTX_KVORUM_HOST",
                "10.0.0.2");

        assertThat(ManagerSettings.collect(environment, new Properties()).fieldNames())
                .containsExactly("host");
    }

    @Test
    void variables_override_the_file_of_a_node(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("node.json"), "{\"node\": {\"id\": \"a\", \"dataDir\": \"orders\"}} // shared");

        KvorumConfig config = EmbeddedNode.config(file.toString(), Map.of("KVORUM_NODE_ID", "b", "PATH", "/bin"));

        assertThat(config.node().id()).isEqualTo("b");
        assertThat(config.node().dataDir()).isEqualTo("orders");
    }

    @Test
    void the_file_of_a_node_may_begin_with_a_byte_order_mark(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("node.json"), "\uFEFF{\"node.id\": \"a\"}\r\n");

        assertThat(EmbeddedNode.config(file.toString(), Map.of()).node().id()).isEqualTo("a");
    }

    @Test
    void a_node_supplies_the_endpoints_unless_they_are_set() {
        JsonObject json = JsonObject.of("node", new JsonObject(), "timeoutMs", "1h", "token", "secret");
        ManagerSettings open = ManagerSettings.of(null, json);
        ManagerSettings given = ManagerSettings.of(null, json.put("endpoints", "kv1:8080"));

        assertThat(open.withDefaultEndpoints(List.of("kv1:8080")).client()).isEqualTo(given.client());
        assertThat(given.withDefaultEndpoints(List.of("kv2:8080"))).isEqualTo(given);
    }

    @Test
    void without_endpoints_the_message_says_where_to_set_them() {
        assertThatThrownBy(() -> new KvorumClusterManager(new JsonObject()))
                .hasMessageContainingAll("-Dvertx.kvorum.endpoints=", "VERTX_KVORUM_ENDPOINTS");
    }

    @Test
    void client_settings_beside_client_options_are_not_ignored() {
        assertThatThrownBy(() ->
                        new KvorumClusterManager(KvClientOptions.of("kv1:8080"), JsonObject.of("token", "secret")))
                .hasMessageContaining("[token]")
                .hasMessageNotContaining("secret");
    }
}
