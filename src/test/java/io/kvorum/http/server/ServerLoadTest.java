package io.kvorum.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.cluster.Sickness;
import io.kvorum.http.ApiFixture;
import io.kvorum.http.health.HealthSource;
import io.kvorum.testing.RawHttp;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;

class ServerLoadTest {
    @Test
    void stopping_node_refuses_new_connections_while_open_ones_still_get_a_definite_refusal() {
        try (ApiFixture api = ApiFixture.serving();
                RawHttp client = api.connect()) {
            client.write(RawHttp.request("GET", "/health/live", null));
            assertThat(client.read().header(Sickness.HEADER)).isNull();

            api.load.stopListening();
            api.status = HealthSource.Status.STOPPING;
            await().untilAsserted(() ->
                    assertThatThrownBy(() -> api.connect().close()).hasCauseInstanceOf(ConnectException.class));

            client.write(RawHttp.request("DELETE", "/kv/k", null));
            RawHttp.Response refusal = client.read();
            assertThat(refusal.status()).isEqualTo(503);
            assertThat(refusal.header(Sickness.HEADER)).isEqualTo("stopping");
        }
    }
}
