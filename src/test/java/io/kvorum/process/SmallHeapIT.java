package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.FreePorts;
import io.kvorum.testing.Java;
import io.kvorum.testing.NodeApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts after a kill, where the real heap decides whether the records fit. */
@Tag("long")
class SmallHeapIT {
    private static final String VALUE = "x".repeat(100_000);

    @TempDir
    private Path directory;

    private final int port = FreePorts.some(1).get(0);
    private final NodeApi api = NodeApi.onLoopback(port);

    @Test
    void a_node_starts_after_more_values_have_expired_than_its_heap_holds() {
        try (KvorumProcess node = start("-Xmx64m")) {
            node.awaitReady(api);
            put("order", "");
            for (int i = 0; i < 800; i++) {
                put("page" + i, "?ttl=1s");
            }
            node.kill();
        }
        try (KvorumProcess node = start("-Xmx64m")) {
            node.awaitReady(api);
            assertThat(api.get("order", "").value()).isEqualTo(VALUE);
        }
    }

    @Test
    void a_start_that_lacks_heap_names_the_remedy_and_exits_with_3() {
        try (KvorumProcess node = start("-Xmx256m")) {
            node.awaitReady(api);
            for (int i = 0; i < 800; i++) {
                put("page" + i, "");
            }
            node.kill();
        }
        try (KvorumProcess node = start("-Xmx64m")) {
            assertThat(node.awaitExit()).as(node.output()).isEqualTo(3);
            assertThat(node.output()).containsIgnoringCase("increase the container memory limit");
        }
    }

    private void put(String key, String query) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(() -> api.put(key, VALUE, query).status() == 200);
    }

    private KvorumProcess start(String heap) {
        List<String> flags = List.of(
                "server", "--addr=:" + port, "--set=snapshot.intervalSeconds=86400", "--set=clock.maxSkewMs=1000");
        // This variable overrides the command line's heap.
        return KvorumProcess.run(Java.kvorumJar(), directory, flags, Map.of("_JAVA_OPTIONS", heap));
    }
}
