package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@ExtendWith(VertxExtension.class)
class DiscoveryNodesTest {
    private static final int PUTS = 400;
    private static final List<String> IDS =
            IntStream.rangeClosed(1, 12).mapToObj(i -> "node" + i).toList();

    private TestNodes nodes;

    @Test
    void a_client_with_3_of_12_addresses_sends_its_writes_to_replicas_and_spreads_its_lists(
            Vertx vertx, @TempDir Path directory) {
        // With siblings the nodes elect no voters, which would take most of the time.
        try (TestNodes started =
                new TestNodes(directory).withDefaultTimers().with("conflicts=siblings", "cluster.vnodes=16")) {
            nodes = started;
            nodes.start(IDS.size());
            KvClientOptions three = KvClientOptions.of(
                            IDS.stream().limit(3).map(nodes::address).toList())
                    .timeout(Duration.ofSeconds(20))
                    .routeByKey(true);

            KvClient without = KvClient.http(vertx, three);
            assertThat(forwardedOf(without, "without", 100)).isGreaterThan(20);
            assertThat(nodesThatList(without)).isBetween(2L, 3L);

            KvClient client = KvClient.http(vertx, three.discover(true));
            await(client.get("any"));
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> IDS.stream()
                    .allMatch(id -> sum(id, line -> line.contains("/cluster/ranges") && line.contains("_count")) > 0));

            long forwarded = forwardedOf(client, "with", PUTS);
            System.out.println(forwarded + " of " + PUTS + " PUTs were forwarded");
            assertThat(forwarded).isLessThanOrEqualTo(PUTS / 50);
            assertThat(nodesThatList(client)).isGreaterThan(3);
        }
    }

    private long forwardedOf(KvClient client, String prefix, int puts) {
        long before = forwards();
        IntStream.range(0, puts).forEach(i -> await(client.put(prefix + i, "v")));
        return forwards() - before;
    }

    private long forwards() {
        return IDS.stream()
                .mapToLong(id -> sum(id, line -> line.startsWith("kvorum_forwards_total")))
                .sum();
    }

    private long nodesThatList(KvClient client) {
        IntStream.range(0, 30).forEach(i -> await(client.list(ListOptions.of("none"))));
        return IDS.stream()
                .filter(id -> sum(id, line -> line.contains("\"/kv\"") && line.contains("_count")) > 0)
                .count();
    }

    private long sum(String id, Predicate<String> samples) {
        return (long) Http.get(nodes.url(id, "/metrics"))
                .body()
                .lines()
                .filter(samples)
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
