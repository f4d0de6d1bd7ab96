package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestNodes;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Discovery among real nodes with certificates and accounts. */
@Tag("long")
@ExtendWith(VertxExtension.class)
class SecuredDiscoveryTest {
    private static final List<String> IDS = List.of("node1", "node2", "node3");

    private final ConditionFactory patiently = Awaitility.await().atMost(Duration.ofMinutes(2));

    @Test
    void token_for_one_prefix_finds_the_members_over_tls_and_outlives_its_only_address(
            Vertx vertx, @TempDir Path directory) {
        TestAuthority authority = new TestAuthority(directory.resolve("authority"));
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        String shop = accounts.bearer("shop", "read:shop/");
        try (TestNodes nodes = new TestNodes(directory.resolve("data"))
                .withDefaultTimers()
                .with(accounts.setting())
                .withPerNode(id -> authority.settings("optional", authority.node(id)))) {
            nodes.add(IDS.toArray(String[]::new));
            patiently.until(() -> IDS.stream()
                    .map(id -> Http.get(nodes.url(id, "/cluster/ranges"), "Authorization", shop))
                    .allMatch(ranges -> ranges.body().contains("clusterId")));
            assertThat(Http.get(nodes.url("node1", "/cluster/status"), "Authorization", shop)
                            .status())
                    .isEqualTo(403);
            HttpTransport transport = new HttpTransport(
                    vertx,
                    KvClientOptions.of(nodes.address("node1"))
                            .authorities(authority.file())
                            .token(shop.substring("Bearer ".length()))
                            .timeout(Duration.ofMinutes(1))
                            .discover(true));

            patiently.until(() -> transport.choice().anyNode().size() == IDS.size());
            nodes.stop("node1");

            assertThat(transport.endpoints().all()).allMatch(Endpoint::ssl);
            KvRequest get = KvRequest.get("shop/key", GetOptions.DEFAULT);
            patiently.until(() -> await(transport
                            .sendKeyRequest(get, false, HttpCall.Answer::status)
                            .otherwise(0))
                    == 404);
            await(transport.close());
        }
    }
}
