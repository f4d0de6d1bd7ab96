package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts after a kill, where the real heap decides whether the records fit. */
@Tag("long")
class SmallHeapIT {
    private static final String VALUE = "x".repeat(100_000);

    @TempDir
    private Path directory;

    private LocalNode node;

    @BeforeEach
    void configure() {
        node = new LocalNode(directory, 1).set("snapshot.intervalSeconds=86400", "clock.maxSkewMs=1000");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void a_node_starts_after_more_values_have_expired_than_its_heap_holds() {
        start("-Xmx64m");
        node.awaitReady();
        put("order", "");
        for (int i = 0; i < 800; i++) {
            put("page" + i, "?ttl=1s");
        }
        node.kill();
        start("-Xmx64m");
        node.awaitReady();
        assertThat(node.api().get("order", "").value()).isEqualTo(VALUE);
    }

    @Test
    void a_start_that_lacks_heap_names_the_remedy_and_exits_with_3() {
        start("-Xmx256m");
        node.awaitReady();
        for (int i = 0; i < 800; i++) {
            put("page" + i, "");
        }
        node.kill();
        start("-Xmx64m");
        node.process().assertExitsWith(3);
        assertThat(node.process().output()).containsIgnoringCase("increase the container memory limit");
    }

    private void put(String key, String query) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(() -> node.api().put(key, VALUE, query).status() == 200);
    }

    private void start(String heap) {
        node.use(Jvm.current().withG1().withFlags(heap)).start();
    }
}
