package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.testing.Http;
import io.kvorum.testing.LoggedLines;
import io.kvorum.version.ContextToken;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.VectorClock;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node starts on files that it wrote while the clocks were ahead. */
class FuturePromisesTest extends NodesTest {
    private static final Instant FUTURE = Instant.parse("2200-01-01T00:00:00Z");

    private String warnings(String node) {
        return String.valueOf(
                Http.get(nodes.url(node, "/cluster/status")).json().getJsonArray("warnings"));
    }

    private void stopWithFuturePromise(String node, String file) throws IOException {
        nodes.stop(node);
        Files.write(
                directory.resolve(node).resolve(file),
                new SealedJson().put("millis", FUTURE.toEpochMilli()).seal());
    }

    @Test
    void a_write_with_an_id_that_fails_names_the_floor_and_no_concurrent_change() throws IOException {
        nodes.start(1);
        stopWithFuturePromise("node1", "floor.json");
        nodes.start("node1");
        String url = nodes.url("node1", "/kv/k?id=" + System.currentTimeMillis() + "-client");

        for (String attempt : List.of(url + "&first=true", url)) {
            assertThat(Http.put(attempt, "v", "If-None-Match", "*").body())
                    .contains("because the promise floor lies in the future");
        }
    }

    @Test
    void a_write_with_an_id_names_the_clock_if_its_key_was_written_in_the_future() {
        nodes.with("clock.maxSkewMs=1d").start(1);
        HybridTimestamp later = HybridTimestamp.ofMillis(
                Instant.now().plus(Duration.ofHours(12)).toEpochMilli());
        // A write's timestamp exceeds that of its context.
        String context = new ContextToken(VectorClock.empty(), later).encode("k");
        assertThat(Http.put(kv("node1", "k"), "old", "X-Kvorum-Context", context)
                        .status())
                .isEqualTo(200);
        long now = System.currentTimeMillis();
        String url = kv("node1", "k?id=" + now + "-client&done=" + (now - 1));

        for (String attempt : List.of(url + "&first=true", url)) {
            assertThat(Http.put(attempt, "new", "If-Match", "*").body()).contains("a node's clock is or was ahead");
        }
    }

    @ParameterizedTest
    @CsvSource({"floor.json, promise floor", "promises.json, restart promise"})
    void status_and_log_name_the_promise_and_its_time(String file, String name) throws IOException {
        nodes.start(2);
        assertThat(warnings("node1")).doesNotContain("future");
        stopWithFuturePromise("node2", file);
        String warning = "The " + name + " of node2 lies in the future, at " + FUTURE;

        try (LoggedLines lines = LoggedLines.of("kvorum.health")) {
            nodes.start("node2");

            await().atMost(PATIENCE).until(() -> warnings("node1").contains(warning));
            await().atMost(PATIENCE).until(() -> lines.all().toString().contains(warning));
            assertThat(lines.all()).filteredOn(line -> line.contains(warning)).hasSize(1);
        }
    }
}
