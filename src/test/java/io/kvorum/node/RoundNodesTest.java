package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rounds between real nodes, of which one is no replica of each key. */
class RoundNodesTest {
    private static final List<String> IDS = List.of("node1", "node2", "node3", "node4");
    private static TestNodes nodes;

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(directory)
                .with("quorum.n=3", "quorum.w=2", "quorum.r=2", "quorum.timeoutMs=20000", "quorum.peerTimeoutMs=10000");
        nodes.start(IDS.size());
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static Http.Response create(String id, String key, String value) {
        return Http.put(nodes.url(id, "/kv/" + key), value, "If-None-Match", "*");
    }

    @Test
    void of_many_who_create_a_key_at_once_one_wins_and_all_others_know() throws Exception {
        List<Callable<Integer>> creates = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            String id = IDS.get(i % IDS.size());
            creates.add(() -> create(id, "raced", id).status());
        }
        ExecutorService clients = Executors.newCachedThreadPool();
        List<Integer> statuses = new ArrayList<>();
        for (var status : clients.invokeAll(creates)) {
            statuses.add(status.get());
        }
        clients.shutdown();

        assertThat(statuses).containsOnly(200, 412).containsOnlyOnce(200);
    }

    @Test
    void plain_requests_of_a_reserved_key_work_through_every_node() {
        for (String id : IDS) {
            String url = nodes.url(id, "/kv/reserved");
            assertThat(create(id, "reserved?w=all", "created")
                            .json()
                            .getJsonObject("replicas")
                            .getInteger("acked"))
                    .isEqualTo(3);
            assertThat(Http.put(url, id).status()).isEqualTo(200);
            String expires = Http.patch(url + "?ttl=1h").json().getString("expires");

            assertThat(Http.get(url).json().getMap()).containsEntry("value", id).containsEntry("expires", expires);
            assertThat(Http.delete(url).status()).isEqualTo(200);
            assertThat(Http.patch(url + "?ttl=1h").status()).isEqualTo(404);
        }
    }

    @Test
    void the_largest_value_is_created_replaced_and_read() {
        String large = "x".repeat(1 << 20);
        String etag = create("node1", "large", large).header("ETag");

        assertThat(Http.put(nodes.url("node2", "/kv/large"), large.replace('x', 'y'), "If-Match", etag)
                        .status())
                .isEqualTo(200);
        assertThat(Http.get(nodes.url("node3", "/kv/large?raw")).body())
                .hasSize(1 << 20)
                .startsWith("y");
    }
}
