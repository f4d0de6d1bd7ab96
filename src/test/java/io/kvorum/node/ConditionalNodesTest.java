package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import io.kvorum.testing.Timeouts;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Conditional writes on three whole nodes, by every way in. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConditionalNodesTest {
    private static final List<String> ALL = List.of("node1", "node2", "node3");

    private static TestNodes nodes;
    private static Map<String, KvClient> clients;

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(directory).withLongTimeouts();
        nodes.start(3);
        KvClientOptions options = KvClientOptions.of(nodes.address("node3"), nodes.address("node2"));
        clients = Map.of(
                "http", KvClient.http(nodes.vertx("node1"), options.timeout(NodesTest.PATIENCE)),
                "bus", KvClient.eventBus(nodes.vertx("node1"), "node1", NodesTest.PATIENCE));
        Awaitility.await().atMost(NodesTest.PATIENCE).until(() -> ALL.stream()
                .allMatch(node ->
                        Http.get(nodes.url(node, "/kv/none?r=linearizable")).status() == 404));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void every_node_answers_a_failed_condition_with_the_etag_and_context_that_stand() {
        Http.Response created = Http.put(nodes.url("node1", "/kv/taken"), "one", "If-None-Match", "*");
        assertThat(created.header("ETag")).matches("\"node\\d@\\p{XDigit}{16}:\\d+\"");
        for (String node : ALL) {
            String url = nodes.url(node, "/kv/taken");
            Http.Response refused = Http.put(url, "two", "If-None-Match", "*");
            assertThat(refused.status()).isEqualTo(412);
            assertThat(refused.json().getString("outcome")).isEqualTo("not_applied");
            assertThat(refused.header("ETag"))
                    .isEqualTo(created.header("ETag"))
                    .isEqualTo(Http.get(url).header("ETag"))
                    .isEqualTo("\"" + refused.json().getString("etag") + "\"");
            assertThat(refused.header("X-Kvorum-Context"))
                    .isNotNull()
                    .isEqualTo(refused.json().getString("context"));
        }
    }

    @Test
    void plain_and_conditional_writes_see_each_other() {
        String url = nodes.url("node2", "/kv/mixed");
        assertThat(Http.put(url, "none", "If-Match", "*").status()).isEqualTo(412);
        String plain = Http.put(url, "one").header("ETag");
        Http.Response replaced = Http.put(url, "two", "If-Match", "\"other\", W/" + plain);
        assertThat(replaced.status()).isEqualTo(200);
        String again = Http.put(url, "two").header("ETag");
        assertThat(Http.delete(url, "If-Match", replaced.header("ETag")).status())
                .isEqualTo(412);
        assertThat(Http.delete(url, "If-None-Match", again).status()).isEqualTo(412);
        assertThat(Http.delete(url, "If-Match", "*").status()).isEqualTo(200);
        assertThat(Http.get(url + "?r=linearizable").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "bus"})
    void a_client_creates_replaces_prolongs_and_removes(String way) {
        createToRemove(clients.get(way), way);
    }

    private static void createToRemove(KvClient client, String key) {
        String first = await(client.putIfAbsent(key, "one")).etag();
        assertThat(refused(client.putIfAbsent(key, "two")).etag()).isEqualTo(first);
        String second = await(client.replace(key, first, "two")).etag();
        assertThat(refused(client.replace(key, first, "three")).context()).isNotNull();

        PutOptions anHour = PutOptions.DEFAULT.ttl(Duration.ofHours(1));
        assertThat(refused(client.expire(key, anHour.ifMatch(first))).etag()).isEqualTo(second);
        String third = await(client.expire(key, anHour.ifMatch(second))).etag();
        GetResult read = await(client.get(key, GetOptions.DEFAULT.linearizable()));
        assertThat(List.of(read.text(), read.etag())).containsExactly("two", third);

        assertThat(refused(client.remove(key, second)).etag()).isEqualTo(third);
        await(client.remove(key, third));
        assertThat(refused(client.remove(key, third)).etag()).isNull();
        assertThat(await(client.get(key)).etag()).isNull();
    }

    private static ConditionFailedException refused(Future<?> write) {
        return awaitFailure(write, ConditionFailedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "bus"})
    void each_item_of_a_batch_has_its_own_condition(String way) {
        String key = "batch-" + way;
        List<BatchOutcome> outcomes = await(clients.get(way)
                .batch(List.of(
                        BatchRequest.put(key, Value.text("one"), PutOptions.DEFAULT.ifAbsent()),
                        BatchRequest.put(key, Value.text("two"), PutOptions.DEFAULT.ifAbsent()),
                        BatchRequest.delete(key, DeleteOptions.DEFAULT.ifMatch("other")),
                        BatchRequest.get(key, GetOptions.DEFAULT.linearizable()))));
        String etag = outcomes.get(0).put().etag();
        assertThat(outcomes.subList(1, 3))
                .extracting(outcome -> ((ConditionFailedException) outcome.failure()).etag())
                .containsOnly(etag);
        assertThat(outcomes.get(3).got().etag()).isNotNull().isEqualTo(etag);
    }

    @Test
    void updates_at_the_same_moment_lose_nothing_and_repeat_nothing() {
        List<Future<Value>> updates = IntStream.range(0, 10)
                .mapToObj(digit -> clients.get(digit % 2 == 0 ? "http" : "bus")
                        .update("digits", value -> Value.text((value == null ? "" : value.asText()) + digit)))
                .toList();
        await(Future.join(updates).otherwiseEmpty());
        String digits = await(clients.get("bus").get("digits")).text();
        assertThat(digits.chars()).doesNotHaveDuplicates();
        assertThat(updates)
                .filteredOn(update -> !(update.cause() instanceof UnknownOutcomeException))
                .isNotEmpty()
                .allSatisfy(
                        update -> assertThat(digits).startsWith(await(update).asText()));
    }

    @Test
    void a_crowd_of_updates_of_one_key_all_succeed_and_each_runs_on_another_value() {
        PutOptions patient = PutOptions.DEFAULT.timeout(Duration.ofMinutes(1));
        UnaryOperator<Value> next =
                value -> Value.json(Long.toString(value == null ? 1 : Long.parseLong(value.asText()) + 1));
        List<Future<Value>> updates = IntStream.range(0, 60)
                .mapToObj(i -> clients.get("http").update("crowd", next, patient))
                .toList();

        assertThat(updates).map(update -> await(update).asText()).doesNotHaveDuplicates();
        assertThat(await(clients.get("bus").get("crowd")).value()).isEqualTo(Value.json("60"));
    }

    @Test
    void an_update_keeps_the_end_unless_it_names_one_and_deletes_by_null() {
        KvClient client = clients.get("http");
        PutResult put = await(client.put("ends", Value.text("1"), PutOptions.DEFAULT.ttl(Duration.ofHours(1))));
        await(client.update("ends", value -> Value.text("2")));
        assertThat(await(client.get("ends")).expires()).isEqualTo(put.expires());
        await(client.update("ends", value -> Value.text("3"), PutOptions.DEFAULT.ttl(Duration.ofDays(1))));
        assertThat(await(client.get("ends")).expires()).isAfter(put.expires());
        assertThat(await(client.update("ends", value -> null))).isNull();
        assertThat(await(client.get("ends")).found()).isFalse();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void two_of_three_go_on_and_one_alone_applies_nothing() {
        stop("node3");
        for (int i = 0; i < 4; i++) {
            createToRemove(clients.get(i % 2 == 0 ? "bus" : "http"), "one-dead-" + i);
        }
        stop("node2");
        Http.Response alone = Timeouts.doubleUntil(
                millis -> Http.put(nodes.url("node1", "/kv/alone?timeoutMs=" + millis), "v", "If-None-Match", "*"),
                answer -> answer.status() != 504);
        assertThat(alone.status()).as(alone.body()).isEqualTo(503);
        assertThat(Http.get(nodes.url("node1", "/internal/fetch/alone")).body()).doesNotContain("\"value\"");
    }

    /** A write that is forwarded into a connection which is just closing has an unknown outcome. */
    private static void stop(String node) {
        nodes.stop(node);
        ALL.subList(0, ALL.indexOf(node)).forEach(other -> assertThat(
                        Http.get(nodes.url(other, "/cluster/status")).body())
                .contains("\"down\""));
    }
}
