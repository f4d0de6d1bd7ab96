package io.kvorum.client.failover;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.http.HttpCall;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class KeyRoutingTest {
    private static final List<String> KEYS =
            IntStream.range(0, 900).mapToObj(i -> "key" + i).toList();
    private static final Endpoint A = Endpoint.parse("a:1");
    private static final Endpoint B = Endpoint.parse("b:1");
    private static final Endpoint C = Endpoint.parse("c:1");
    private static final KeyRanges LOWER_HALF = KeyRanges.parse("0-" + KeyHash.POSITIONS / 2);

    private final Map<Endpoint, KeyRanges> told = new HashMap<>();
    private final List<Endpoint> asked = new ArrayList<>();
    private long now;

    private MemberDiscovery discovery(Endpoint... endpoints) {
        MemberDiscovery.Host host = new MemberDiscovery.Host() {
            @Override
            public Future<Optional<NodeRanges>> ask(Endpoint endpoint) {
                asked.add(endpoint);
                KeyRanges first = endpoint.equals(C) ? LOWER_HALF : KeyRanges.NONE;
                return told.containsKey(endpoint)
                        ? Future.succeededFuture(
                                Optional.of(new NodeRanges(told.get(endpoint), first, "id", "", List.of("other:1"))))
                        : Future.failedFuture("down");
            }

            @Override
            public void use(List<Endpoint> inUse) {
                assertThat(inUse).containsExactly(endpoints);
            }
        };
        return new MemberDiscovery(List.of(endpoints), false, host, () -> now);
    }

    private KeyRouting routing(Endpoint... endpoints) {
        return discovery(endpoints).routing();
    }

    @Test
    void lists_spread_evenly_over_the_endpoints_that_have_keys() {
        told.putAll(Map.of(A, LOWER_HALF, B, KeyRanges.NONE));
        KeyRouting routing = routing(A, B, C);

        Map<Endpoint, Long> shares = IntStream.range(0, 900)
                .mapToObj(draw -> routing.shuffled(draw).get(0))
                .collect(Collectors.groupingBy(first -> first, Collectors.counting()));

        assertThat(shares).containsOnlyKeys(A, C);
        assertThat(shares.values()).allMatch(share -> share > 400);
    }

    @Test
    void without_ranges_the_keys_spread_evenly_and_stay_when_another_endpoint_is_gone() {
        KeyRouting all = routing(A, B, C);
        Map<Endpoint, Long> shares = KEYS.stream()
                .collect(Collectors.groupingBy(key -> all.preferredBy(key).get(0), Collectors.counting()));
        assertThat(shares.values()).hasSize(3).allMatch(share -> share > 250);

        KeyRouting fewer = routing(C, A);
        assertThat(KEYS)
                .allSatisfy(key -> assertThat(all.preferredBy(key)).containsSubsequence(fewer.preferredBy(key)));
    }

    @Test
    void an_endpoint_that_is_no_replica_comes_last() {
        told.putAll(Map.of(A, LOWER_HALF, B, KeyRanges.ALL.minus(LOWER_HALF), C, KeyRanges.ALL));
        KeyRouting routing = routing(A, B, C);
        assertThat(KEYS)
                .allSatisfy(key ->
                        assertThat(routing.preferredBy(key)).hasSize(3).endsWith(LOWER_HALF.contains(key) ? B : A));
    }

    @Test
    void a_near_endpoint_comes_first_only_for_the_keys_of_which_it_is_a_replica() {
        told.putAll(Map.of(A, LOWER_HALF, B, KeyRanges.ALL, C, KeyRanges.ALL));
        KeyRouting routing = routing(A, B, C);

        assertThat(KEYS).allSatisfy(key -> assertThat(
                        List.of(routing.preferredBy(key, Set.of(B, C)), routing.preferredInRun(key, 7, Set.of(B, C))))
                .allMatch(order -> order.indexOf(A) == (LOWER_HALF.contains(key) ? 0 : 2)));
    }

    @Test
    void a_load_balancer_that_once_led_to_the_home_is_not_the_home() {
        NodeRanges ofHome = new NodeRanges(KeyRanges.ALL, KeyRanges.ALL, "id", "a:1", List.of());
        KeyRouting routing = new KeyRouting(List.of(A, B, C), Map.of(A, ofHome, B, ofHome), Set.of(B));

        assertThat(Stream.of(A, B, C).filter(endpoint -> routing.isHome(endpoint, "key")))
                .containsExactly(A);
    }

    @Test
    void rounds_go_to_the_first_replica_if_an_endpoint_is_that() {
        told.putAll(Map.of(A, KeyRanges.ALL, C, KeyRanges.ALL));
        KeyRouting routing = routing(A, B, C);

        assertThat(KEYS).allSatisfy(key -> assertThat(routing.preferredForRound(key))
                .containsExactlyInAnyOrder(A, B, C)
                .startsWith(
                        LOWER_HALF.contains(key) ? C : routing.preferredBy(key).get(0)));
    }

    @Test
    void ranges_are_asked_for_twice_a_minute_and_outlast_an_outage() {
        told.putAll(Map.of(A, KeyRanges.NONE, B, KeyRanges.ALL));
        MemberDiscovery discovery = discovery(A, B);
        assertThat(KEYS)
                .allMatch(key -> discovery.routing().preferredBy(key).get(0).equals(B));
        assertThat(asked).containsExactly(A, B);

        told.clear();
        now += TimeUnit.SECONDS.toNanos(30);
        assertThat(KEYS)
                .allMatch(key -> discovery.routing().preferredBy(key).get(0).equals(B));

        told.putAll(Map.of(A, KeyRanges.ALL, B, KeyRanges.NONE));
        now += TimeUnit.SECONDS.toNanos(30);
        assertThat(KEYS)
                .allMatch(key -> discovery.routing().preferredBy(key).get(0).equals(A));
        assertThat(asked).hasSize(6);
    }

    @Test
    void only_an_answer_with_ranges_tells_any() {
        assertThat(Stream.of("{\"ranges\":\"\"}", "{\"ranges\":\"7\"}", "{\"code\":\"no_such_route\"}", "<html>")
                        .map(body -> new HttpCall.Answer(200, Buffer.buffer(body), "id", null, false))
                        .map(NodeRanges.REQUEST.parser()))
                .containsExactly(
                        Optional.of(new NodeRanges(KeyRanges.NONE, KeyRanges.NONE, "", "", List.of())),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
    }

    @Test
    void a_client_keeps_each_key_at_one_node_until_that_dies(Vertx vertx) {
        FakeHttpNode first = FakeHttpNode.start(vertx);
        FakeHttpNode second = FakeHttpNode.start(vertx);
        KvClient client = KvClient.http(
                vertx,
                KvClientOptions.of(first.endpoint(), second.endpoint())
                        .timeout(Duration.ofMinutes(1))
                        .routeByKey(true));
        List<String> keys = KEYS.subList(0, 40);
        keys.forEach(key -> await(client.put(key, "v")));
        // The two share nothing, so a key is found only where it was written.
        assertThat(keys).allMatch(key -> await(client.get(key)).found());
        assertThat(List.of(first, second))
                .allMatch(node -> node.requests().stream().anyMatch(line -> line.startsWith("PUT")));

        second.stop();
        assertThat(keys.stream().map(key -> await(client.get(key)).found())).contains(true, false);
    }
}
