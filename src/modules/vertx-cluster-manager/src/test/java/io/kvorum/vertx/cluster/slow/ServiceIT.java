package io.kvorum.vertx.cluster.slow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.kvorum.client.KvClient;
import io.kvorum.vertx.cluster.KvorumClusterManager;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code of vertx-cluster.md. */
@Timeout(120)
class ServiceIT {
    private Vertx vertx;

    @BeforeEach
    void start(@TempDir Path data) {
        JsonObject node = JsonObject.of("node.dataDir", data.toString(), "http.port", 0);
        KvorumClusterManager manager = new KvorumClusterManager(JsonObject.of("node", node, "host", "127.0.0.1"));
        vertx = Vertx.builder().withClusterManager(manager).buildClustered().await();
    }

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    @Test
    void stores_a_value() {
        KvClient client = KvorumClusterManager.find(vertx).orElseThrow().client();
        client.put("hello", "world").await();
        assertEquals("world", client.get("hello").await().text());
    }

    @Test
    void the_leader_notices_a_lost_lock_and_acquires_it_again() {
        AtomicLong token = new AtomicLong();
        String leader = vertx.deployVerticle(new Leader(token::set)).await();
        long first = await().forever().until(token::get, seen -> seen > 0);

        KvorumClusterManager.find(vertx)
                .orElseThrow()
                .client()
                .delete("lock:vertx/leader")
                .await();

        await().forever().until(token::get, seen -> seen > first);
        vertx.undeploy(leader).await();
        vertx.sharedData().getLockWithTimeout("leader", 60_000).await();
    }

    @Test
    void the_page_shows_this_code() throws IOException {
        Path sources = Path.of("src/test/java/io/kvorum/vertx/cluster/slow");
        String code =
                Files.readString(sources.resolve("ServiceIT.java")) + Files.readString(sources.resolve("Leader.java"));
        String page = Files.readString(Path.of("../../docs/develop/vertx-cluster.md"));

        assertThat(Pattern.compile("(?s)```java\n(.*?)```").matcher(page).results())
                .isNotEmpty()
                .allSatisfy(block -> assertThat(code).containsIgnoringWhitespaces(block.group(1)));
    }
}
