package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.KvClientOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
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

        Settings settings = Settings.of(null, Settings.collect(environment, properties));

        assertThat(settings.client().endpoints()).containsExactly("kv1:8080", "kv2:8080");
        assertThat(settings.client().discover()).isTrue();
        assertThat(settings.clusterName()).isEqualTo("shop");
        assertThat(settings.host()).isNull();
        assertThat(settings.memberTimeout()).isEqualTo(Duration.ofSeconds(30));
        assertThat(settings.lockLease()).isEqualTo(Duration.ofSeconds(5));
        assertThat(settings.allowedClasses()).containsExactly("com.shop.Cart", "com.shop.model.*");
    }

    @ParameterizedTest
    @CsvSource({
        "clusterName, a/b, 'letters, digits'",
        "memberTimeoutMs, 10, between 1s and 5m",
        "memberTimeoutMs, soon, between 1s and 5m",
        "lockLeaseMs, 1h, between 1s and 5m",
        "clustername, shop, 'also takes [clusterName'"
    })
    void a_wrong_setting_is_named_with_what_was_expected(String name, String value, String expected) {
        JsonObject json = JsonObject.of("endpoints", JsonArray.of("kv1:8080"), name, value);

        assertThatThrownBy(() -> new KvorumClusterManager(json)).hasMessageContainingAll(name, expected);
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
