package io.kvorum.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StorageMessages.Merge;
import io.kvorum.bus.StorageMessages.MergeResults;
import io.kvorum.bus.VertxBus;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.testing.Versions;
import io.kvorum.version.Attributes;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Attributes that no node knows travel with their records, on each way that a record may take. */
class AttributesNodesTest extends NodesTest {
    private static final List<String> ALL = List.of("node1", "node2", "node3");

    /** A record as a later build may write it. */
    private static Record attributed(String key) {
        return Versions.withUnknownAttributes(Versions.first(key, "node9@a", 1_000, "v"), "7");
    }

    /** Gives a node a record as if another one had sent it; refused until the node has heard that all others know its form. */
    private void give(String node, Record record) {
        NodeBus bus = new NodeBus(new VertxBus(nodes.vertx(node)), node);
        await(node + " takes " + record.key())
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> {
                    MergeResults results = Futures.await(bus.ask(new Merge(List.of(record)), PATIENCE.toMillis()));
                    return results.failures().get(0).isEmpty();
                });
    }

    private void awaitHeld(String node, Record record) {
        String line = new String(record.line(), UTF_8);
        await(node + " holds " + record.key())
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> line.equals(held(node, record.key())));
    }

    @Test
    void a_read_brings_them_to_all_replicas_and_shows_nothing_of_them() {
        nodes.start(3);
        Record record = attributed("k");
        give("node1", record);

        Http.Response answer = Http.get(kv("node2", "k?r=all"));

        assertThat(answer.json().getString("value")).isEqualTo("v");
        assertThat(answer.body()).doesNotContain("unheardOf");
        ALL.forEach(node -> awaitHeld(node, record));
    }

    @Test
    @Tag("long")
    void a_comparison_finds_replicas_that_differ_in_an_attribute_of_the_key_alone() {
        nodes.withLongTimeouts().with("limits.hintRecords=0").start(3);
        Record record = attributed("k");
        ALL.forEach(node -> give(node, record));
        Versioned held = record.versioned();
        Record greater =
                Record.of("k", Versioned.of(held.context(), held.siblings(), Attributes.of(Map.of("unheardOf", "10"))));
        give("node1", greater);
        nodes.stop("node3");

        nodes.start("node3");

        nodes.fastForwardUntil(Duration.ofSeconds(10), () -> held("node1", "k").equals(held("node3", "k")));
        ALL.forEach(node -> awaitHeld(node, greater));
    }

    @Test
    void a_node_that_was_away_gets_them_with_the_writes_that_it_missed() {
        nodes.start(3);
        nodes.stop("node3");
        Record record = attributed("k");
        give("node1", record);
        assertThat(Http.put(kv("node1", "k"), "w").status()).isEqualTo(200);
        assertThat(held("node1", "k")).contains("\"unheardOf\":\"7\"");

        nodes.start("node3");

        await("node3 holds the same").atMost(PATIENCE).pollDelay(Duration.ZERO).until(() -> held("node1", "k")
                .equals(held("node3", "k")));
    }

    @Test
    @Tag("long")
    void a_node_that_joins_receives_them_with_its_key_ranges() {
        nodes.start(3);
        List<Record> records =
                IntStream.range(0, 20).mapToObj(i -> attributed("k" + i)).toList();
        records.forEach(record -> ALL.forEach(node -> give(node, record)));

        nodes.join("node4", "node1");

        List<Record> owned = records.stream()
                .filter(record -> owners(record.key()).contains("node4"))
                .toList();
        assertThat(owned).isNotEmpty().allSatisfy(record -> awaitHeld("node4", record));
    }
}
