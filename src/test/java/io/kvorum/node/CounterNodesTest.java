package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.AddOptions;
import io.kvorum.client.AddResult;
import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.ConflictException;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvRateLimitOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.client.RateLimitResult;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Add, rate limits, take and {@code ttl=keep} on three whole nodes, by every way in. */
class CounterNodesTest {
    private static final List<String> ALL = List.of("node1", "node2", "node3");
    private static final Duration HOUR = Duration.ofHours(1);

    private static TestNodes nodes;
    private static Map<String, KvClient> clients;
    private static List<KvClient> ofEachNode;

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(directory).withLongTimeouts();
        nodes.start(3);
        ofEachNode = ALL.stream()
                .map(node -> KvClient.eventBus(nodes.vertx(node), node, NodesTest.PATIENCE))
                .toList();
        KvClientOptions options = KvClientOptions.of(nodes.address("node2")).timeout(NodesTest.PATIENCE);
        clients = Map.of("http", KvClient.http(nodes.vertx("node1"), options), "bus", ofEachNode.get(0));
        Awaitility.await().atMost(NodesTest.PATIENCE).until(() -> ALL.stream()
                .allMatch(node -> Http.delete(url(node, "none?take=true")).status() == 404));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String url(String node, String rest) {
        return nodes.url(node, "/kv/" + rest);
    }

    private static String url(String rest) {
        return url("node1", rest);
    }

    private static <T> List<T> race(int callers, Function<KvClient, Future<T>> call) {
        return await(Future.all(IntStream.range(0, callers)
                        .mapToObj(i -> call.apply(ofEachNode.get(i % ALL.size())))
                        .toList()))
                .list();
    }

    @Test
    void a_bound_lets_exactly_so_many_adds_through_whichever_nodes_they_ask() {
        AddOptions limit = AddOptions.DEFAULT.max(40).ttl(HOUR);
        List<Long> sums = race(60, client -> client.add("race", 1, limit)
                .map(AddResult::value)
                .otherwise(refused -> -((ConditionFailedException) refused).value()));

        assertThat(sums.stream().filter(sum -> sum > 0))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, 40).boxed().toList());
        assertThat(sums.stream().filter(sum -> sum < 0)).hasSize(20).containsOnly(-40L);
    }

    @Test
    void every_node_tells_a_refused_caller_the_number_and_the_end_of_the_window() {
        String expires = Http.patch(url("window?add=1&max=1&ttl=1h")).json().getString("expires");

        for (String node : ALL) {
            Http.Response refused = Http.patch(url(node, "window?add=1&max=1&ttl=1h"));
            assertThat(refused.status()).isEqualTo(412);
            assertThat(refused.json().getMap()).containsEntry("value", 1).containsEntry("expires", expires);
            assertThat(Long.parseLong(refused.header("Retry-After"))).isBetween(1L, HOUR.toSeconds());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "bus"})
    void only_the_add_that_creates_the_key_sets_its_expiry(String way) {
        KvClient client = clients.get(way);
        String key = "expiry-" + way;
        AddResult first = await(client.add(key, 5, AddOptions.DEFAULT.ttl(HOUR)));
        AddResult second = await(client.add(key, -7, AddOptions.DEFAULT.ttl(HOUR.multipliedBy(9))));
        ConditionFailedException refused =
                awaitFailure(client.add(key, -1, AddOptions.DEFAULT.min(-2)), ConditionFailedException.class);

        assertThat(List.of(first.value(), second.value(), refused.value())).containsExactly(5L, -2L, -2L);
        assertThat(List.of(second.expires(), refused.expires())).containsOnly(first.expires());
        GetResult read = await(client.get(key));
        assertThat(read.value()).isEqualTo(Value.json("-2"));
        assertThat(read.etag()).isEqualTo(second.etag()).isEqualTo(refused.etag());
    }

    @Test
    void an_expired_number_counts_from_zero() {
        KvClient client = clients.get("http");
        await(client.add("over", 5, AddOptions.DEFAULT.expires(Instant.EPOCH)));
        AddResult next = await(client.add("over", 1));
        assertThat(next.value()).isOne();
        assertThat(next.expires()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"41,+1,42", "007,%2B1,8", "'5\n',-0,5", "-0,007,7", "9223372036854775806,1,9223372036854775807"})
    void numbers_may_be_spelt_as_people_write_them(String stored, String amount, long sum) {
        Http.put(url("spelt"), stored);
        assertThat(Http.patch(url("spelt?add=" + amount)).json().getLong("value"))
                .isEqualTo(sum);
    }

    @ParameterizedTest
    @CsvSource({
        "many,1,not_a_number",
        "'',1,not_a_number",
        "1.0,1,not_a_number",
        "\u0663,1,not_a_number",
        "9223372036854775808,-1,not_a_number",
        "9223372036854775807,1,overflow",
        "-1,-9223372036854775808,overflow"
    })
    void what_has_no_sum_stays_as_it_is(String stored, long amount, String code) {
        KvClient client = clients.get("http");
        await(client.put("no-sum", stored));
        assertThat(awaitFailure(client.add("no-sum", amount), ConflictException.class)
                        .codeText())
                .isEqualTo(code);
        assertThat(await(client.get("no-sum")).text()).isEqualTo(stored);
    }

    @Test
    void requests_that_cannot_be_meant_change_nothing() {
        String etag = Http.put(url("slip"), "1").header("ETag");
        assertThat(List.of(
                        Http.patch(url("slip?add=1.5")),
                        Http.patch(url("slip?add")),
                        Http.patch(url("slip?add=9223372036854775808")),
                        Http.patch(url("slip?add=1&min=2&max=1")),
                        Http.patch(url("slip?max=1&ttl=1h")),
                        Http.patch(url("slip?ttl=keep")),
                        Http.put(url("slip?add=1"), "2"),
                        Http.delete(url("slip?add=1")),
                        Http.get(url("slip?take=true"))))
                .extracting(answer -> answer.status() + " " + answer.json().getString("code"))
                .containsOnly("400 invalid_request");
        assertThat(Http.get(url("slip")).header("ETag")).isEqualTo(etag);
    }

    @Test
    void a_rate_limit_admits_exactly_its_burst_whichever_nodes_are_asked() {
        KvRateLimitOptions burst = KvRateLimitOptions.DEFAULT.burst(40);
        List<RateLimitResult> decisions = race(60, client -> client.rateLimit("limit", 1, HOUR, burst));

        assertThat(decisions.stream().filter(RateLimitResult::allowed).map(RateLimitResult::remaining))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(0, 40).boxed().toList());
        assertThat(decisions)
                .filteredOn(decision -> !decision.allowed())
                .allSatisfy(refused -> assertThat(refused.retryAfter()).isBetween(HOUR.dividedBy(2), HOUR));
    }

    @Test
    void every_node_tells_what_remains_of_a_rate_limit_and_how_long_to_wait() {
        Http.Response admitted = Http.patch(url("told?rate=3&per=3h&cost=2"));
        assertThat(admitted.json().getMap()).containsEntry("remaining", 1).doesNotContainKey("value");
        Http.Response before = Http.get(url("told"));
        assertThat(before.json().getString("expires")).isEqualTo(admitted.json().getString("expires"));

        for (String node : ALL) {
            Http.Response refused = Http.patch(url(node, "told?rate=3&per=3h&cost=2"));
            long waitMillis = refused.json().getLong("retryAfterMs");
            assertThat(refused.status()).isEqualTo(412);
            assertThat(refused.json().getLong("remaining")).isOne();
            assertThat(waitMillis).isBetween(1L, HOUR.toMillis());
            assertThat(refused.header("Retry-After")).isEqualTo(Long.toString((waitMillis + 999) / 1_000));
            assertThat(remaining(url(node, "told?rate=3&per=3h&cost=0"))).isOne();
        }
        assertThat(Http.get(url("told")).header("ETag")).isEqualTo(before.header("ETag"));

        Http.delete(url("told"));
        assertThat(remaining(url("told?rate=3&per=3h&cost=0"))).isEqualTo(3);
        assertThat(remaining(url("never?rate=3&per=3h&cost=0"))).isEqualTo(3);
        assertThat(Http.get(url("never")).status()).isEqualTo(404);
    }

    private static long remaining(String url) {
        return Http.patch(url).json().getLong("remaining");
    }

    @Test
    void a_repeated_call_of_a_rate_limit_gets_its_first_decision() {
        String limit =
                "repeated?rate=2&per=2h&id=" + Http.patch(url("time?add=1")).header("X-Kvorum-Time");
        assertThat(remaining(url(limit + "-a"))).isOne();
        long waitMillis = Http.patch(url(limit + "-b&cost=2")).json().getLong("retryAfterMs");

        for (String node : ALL) {
            assertThat(remaining(url(node, limit + "-a"))).isOne();
            assertThat(Http.patch(url(node, limit + "-b&cost=2")).json().getLong("retryAfterMs"))
                    .isEqualTo(waitMillis);
        }
        assertThat(Http.patch(url(limit + "-a&cost=2")).json().getString("code"))
                .isEqualTo("id_reused");
        assertThat(remaining(url(limit + "-c"))).isZero();
    }

    @Test
    void a_refused_call_cuts_a_stored_time_back_to_one_refill() {
        String nextYear = "{\"rateLimit\":{\"atMs\":"
                + Instant.now().plus(Duration.ofDays(365)).toEpochMilli() + ",\"fullInMs\":\"1/1\"}}";
        await(clients.get("http").put("ahead", Value.json(nextYear), PutOptions.DEFAULT));

        assertThat(await(clients.get("http").rateLimit("ahead", 1, HOUR)))
                .isEqualTo(new RateLimitResult(false, 0, HOUR, HOUR));
        assertThat(await(clients.get("http").get("ahead")).expires())
                .isBefore(Instant.now().plus(HOUR.multipliedBy(2)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "bus"})
    void a_batch_decides_rate_limits_in_order_and_leaves_other_values_alone(String way) {
        String key = "limits-" + way;
        BatchRequest call = BatchRequest.rateLimit(key, 1, HOUR, KvRateLimitOptions.DEFAULT);
        List<BatchOutcome> outcomes = await(clients.get(way)
                .batch(List.of(
                        call,
                        call,
                        BatchRequest.add(key, 1, AddOptions.DEFAULT),
                        BatchRequest.put(key, "7"),
                        call,
                        BatchRequest.get(key))));

        assertThat(outcomes.get(0).decision()).isEqualTo(new RateLimitResult(true, 0, Duration.ZERO, HOUR));
        assertThat(outcomes.get(1).decision().allowed()).isFalse();
        assertThat(outcomes.get(1).decision().resetAfter())
                .isPositive()
                .isEqualTo(outcomes.get(1).decision().retryAfter());
        assertThat(outcomes.get(2).failure().codeText()).isEqualTo("not_a_number");
        assertThat(outcomes.get(4).failure().codeText()).isEqualTo("not_a_rate_limit");
        assertThat(outcomes.get(5).got().text()).isEqualTo("7");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rate=0&per=1s",
                "rate=1",
                "per=1s",
                "ttl=1h&burst=2",
                "add=1&cost=2",
                "rate=1&per=1s&cost=2",
                "rate=1&per=1s&add=1",
                "rate=1&per=1s&max=1",
                "rate=1&per=1s&ttl=1h"
            })
    void a_rate_limit_that_cannot_be_meant_is_invalid(String query) {
        assertThat(Http.patch(url("unmeant?" + query)).json().getString("code")).isEqualTo("invalid_request");
    }

    @Test
    void exactly_one_taker_gets_the_value() {
        Http.put(url("token"), "secret");
        assertThat(race(12, client -> client.take("token")))
                .filteredOn(GetResult::found)
                .extracting(GetResult::text)
                .containsExactly("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "bus"})
    void a_take_answers_the_value_as_it_was_stored(String way) {
        KvClient client = clients.get(way);
        for (Value value : List.of(new Value(new byte[] {-1, 0}, "image/png"), Value.json("{\"a\":1}"))) {
            Instant expires = await(client.put("kind", value, PutOptions.DEFAULT.ttl(HOUR)))
                    .expires();
            awaitFailure(client.take("kind", DeleteOptions.DEFAULT.ifMatch("other:1")), ConditionFailedException.class);

            GetResult taken = await(client.take("kind"));

            assertThat(taken.value()).isEqualTo(value);
            assertThat(taken.expires()).isEqualTo(expires);
            assertThat(await(client.take("kind")).found()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "bus"})
    void a_batch_adds_and_takes_in_order(String way) {
        List<BatchOutcome> outcomes = await(clients.get(way)
                .batch(List.of(
                        BatchRequest.add("batch", Long.MAX_VALUE, AddOptions.DEFAULT),
                        BatchRequest.add("batch", -1, AddOptions.DEFAULT.max(0)),
                        BatchRequest.take("batch", DeleteOptions.DEFAULT),
                        BatchRequest.take("batch", DeleteOptions.DEFAULT))));

        assertThat(outcomes.get(0).added().value()).isEqualTo(Long.MAX_VALUE);
        assertThat(((ConditionFailedException) outcomes.get(1).failure()).value())
                .isEqualTo(Long.MAX_VALUE);
        assertThat(outcomes.get(2).got().text()).isEqualTo(Long.toString(Long.MAX_VALUE));
        assertThat(outcomes.get(3).got().found()).isFalse();
    }

    @Test
    void a_write_keeps_the_expiry_that_stands_and_lasts_where_there_is_none() {
        String expires = Http.put(url("kept?ttl=1h"), "first").json().getString("expires");
        for (KvClient client : ofEachNode) {
            assertThat(await(client.put("kept", Value.text("next"), PutOptions.DEFAULT.keepTtl()))
                            .expires())
                    .isEqualTo(Instant.parse(expires));
        }
        assertThat(Http.get(url("kept")).json().getMap())
                .containsEntry("value", "next")
                .containsEntry("expires", expires);
        assertThat(Http.put(url("fresh?ttl=keep"), "v").json().getMap())
                .containsKey("key")
                .doesNotContainKey("expires");
    }
}
