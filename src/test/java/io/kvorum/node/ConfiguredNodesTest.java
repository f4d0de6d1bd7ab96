package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.client.KvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes with other settings than the defaults. */
@Tag("long")
class ConfiguredNodesTest extends NodesTest {
    @Test
    void a_read_repairs_the_replica_that_missed_a_write() {
        // No room for redelivery, so only reading can mend.
        nodes.with("limits.hintRecords=0").start(3);
        nodes.stop("node3");
        Http.put(kv("node1", "k"), "v");
        nodes.start("node3");
        assertThat(held("node3", "k")).isNull();
        await().atMost(PATIENCE).until(() -> {
            Http.get(kv("node1", "k"));
            return held("node3", "k") != null;
        });
        assertThat(held("node3", "k")).isEqualTo(held("node1", "k"));
    }

    @Test
    void siblings_are_shown_until_a_write_with_their_context_resolves_them() {
        nodes.with("conflicts=siblings").start(3);
        Http.put(kv("node1", "cart"), "apple");
        Http.put(kv("node2", "cart"), "pear");
        Http.Response both = Http.get(kv("node3", "cart"));
        assertThat(both.status()).isEqualTo(300);
        assertThat(both.json().getJsonArray("siblings")).hasSize(2);
        String context = both.json().getString("context");
        assertThat(Http.put(kv("node3", "cart"), "apple, pear", "X-Kvorum-Context", context)
                        .status())
                .isEqualTo(200);
        Http.Response one = Http.get(kv("node1", "cart"));
        assertThat(one.status()).isEqualTo(200);
        assertThat(one.json().getString("value")).isEqualTo("apple, pear");
    }

    @Test
    void a_node_joins_although_a_member_hangs() throws IOException {
        nodes.with("quorum.n=1", "quorum.peerTimeoutMs=500").start(1);
        // Its backlog takes connections; nobody reads what comes over them.
        try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            JsonObject member =
                    new JsonObject().put("id", "hanging").put("address", "localhost:" + hanging.getLocalPort());
            assertThat(Http.post(nodes.url("node1", "/cluster/join"), member).status())
                    .isEqualTo(200);

            nodes.join("node2", "node1");

            assertThat(members("node2")).containsExactly("hanging", "node1", "node2");
        }
    }

    @Test
    void a_node_that_stops_finishes_first_what_waits_for_another_over_the_event_bus() {
        nodes.with("quorum.peerTimeoutMs=20000").start(3);
        KvClient client = KvClient.eventBus(nodes.vertx("node1"), "node1", Duration.ofSeconds(20));
        CompletableFuture<Void> held = new CompletableFuture<>();
        nodes.vertx("node3").runOnContext(now -> held.join());
        Future<PutResult> put = client.put("k", Value.text("v"), PutOptions.DEFAULT.w("all"));

        Future<Void> stopped = nodes.node("node1").stop();
        try {
            await().atMost(PATIENCE).untilAsserted(() -> assertThatThrownBy(() -> Futures.await(client.get("k")))
                    .hasMessageContaining("No node is listening"));
        } finally {
            held.complete(null);
        }

        assertThat(Futures.await(put).replicas().answered()).isEqualTo(3);
        Futures.await(stopped);
    }
}
