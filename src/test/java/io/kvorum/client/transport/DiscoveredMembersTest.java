package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitOnContext;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.FakeStore;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.WatchOptions;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.failover.NodeRanges;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.watch.HttpWatch;
import io.kvorum.client.watch.WatchTransport;
import io.kvorum.cluster.ClusterId;
import io.kvorum.failure.FailureCode;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class DiscoveredMembersTest {
    private static final String ID = "ours";

    private final List<String> tokensOfProbes = new CopyOnWriteArrayList<>();
    private List<FakeHttpNode> nodes;
    private HttpTransport transport;

    /** Starts nodes that list each other. The client knows the first. */
    private void start(Vertx vertx, int count) {
        nodes = Stream.generate(() -> FakeHttpNode.start(vertx)).limit(count).toList();
        JsonArray members =
                new JsonArray(nodes.stream().map(FakeHttpNode::endpoint).toList());
        for (FakeHttpNode node : nodes) {
            JsonObject ranges = JsonObject.of(
                    "ranges",
                    KeyRanges.ALL.toString(),
                    "clusterId",
                    ID,
                    "address",
                    node.endpoint(),
                    "members",
                    members);
            node.route("GET /cluster/ranges", 200, ranges);
            identify(node, ID);
        }
        transport = new HttpTransport(
                vertx,
                KvClientOptions.of(nodes.get(0).endpoint())
                        .token("secret")
                        .timeout(Duration.ofMinutes(1))
                        .routeByKey(true)
                        .discover(true));
    }

    private void identify(FakeHttpNode node, String clusterId) {
        node.healthAnswers(request -> {
            tokensOfProbes.addAll(request.headers().getAll("Authorization"));
            request.response().putHeader(ClusterId.HEADER, clusterId).end("{}");
        });
    }

    @AfterEach
    void close() {
        await(transport.close());
    }

    private void awaitEndpoints(int count) {
        transport.choice().keepDiscovering();
        Awaitility.await()
                .until(() -> transport.endpoints().all().size() == count
                        && transport.choice().anyNode().size() > 1);
    }

    private void readKeys() {
        assertThat(IntStream.range(0, 60)
                        .mapToObj(i -> KvRequest.get("key" + i, GetOptions.DEFAULT))
                        .map(get -> await(transport.sendKeyRequest(get, false, HttpCall.Answer::status))))
                .containsOnly(404);
    }

    @Test
    void neither_token_nor_call_goes_to_an_address_that_does_not_identify_itself(Vertx vertx) {
        start(vertx, 6);
        identify(nodes.get(2), "theirs");
        nodes.get(3).healthAnswers(request -> request.response().end("{}"));
        nodes.get(4).fallSilent();
        nodes.get(5).stop();

        awaitEndpoints(2);
        Awaitility.await().until(() -> nodes.subList(2, 5).stream().allMatch(node -> node.healthAsked() > 0));
        readKeys();

        assertThat(nodes.get(1).requests()).contains("GET " + NodeRanges.REQUEST.path());
        assertThat(nodes.get(1).requests()).anyMatch(line -> line.startsWith("GET /kv/"));
        assertThat(nodes.subList(2, 6)).allMatch(node -> node.requests().isEmpty());
        assertThat(tokensOfProbes).isEmpty();
    }

    @Test
    void calls_fail_over_when_another_cluster_takes_over_the_address_of_a_member(Vertx vertx) {
        start(vertx, 2);
        awaitEndpoints(2);
        FakeHttpNode replaced = nodes.get(1);
        Endpoint member = Endpoint.parse(replaced.endpoint());
        await(await(transport.pools().request(member, member.newRequest().setConnectTimeout(60_000)))
                .connection()
                .close());
        identify(replaced, "theirs");

        readKeys();

        assertThat(replaced.requests()).noneMatch(line -> line.contains("/kv"));
    }

    @Test
    void a_call_divides_its_time_among_the_three_best_endpoints_and_the_configured_ones(Vertx vertx) {
        start(vertx, 8);
        awaitEndpoints(8);

        assertThat(IntStream.range(0, 50))
                .allSatisfy(i -> assertThat(transport.choice().byKey(KvRequest.get("key" + i, GetOptions.DEFAULT)))
                        .hasSizeBetween(3, 4)
                        .contains(Endpoint.parse(nodes.get(0).endpoint())));
    }

    @Test
    void watches_of_a_prefix_spread_over_the_members(Vertx vertx) {
        start(vertx, 2);
        awaitEndpoints(2);
        WatchTransport watches = HttpWatch.over(transport, WatchTransport.SILENCE);
        WatchOptions prefix = WatchOptions.ofPrefix("shop/");
        // A node that rejects a watch stays healthy, so no watch is moved by failover.
        nodes.forEach(node -> node.override(request -> request.response()
                .setStatusCode(request.path().equals("/kv") ? 400 : 200)
                .putHeader(ClusterId.HEADER, ID)
                .putHeader("Content-Type", "application/problem+json")
                .end(FakeStore.problem(FailureCode.INVALID_REQUEST).encode())));

        for (int i = 0; i < 40; i++) {
            WatchTransport.Connection watch = watches.nodes(prefix).get(0).connection(prefix);
            awaitOnContext(vertx, () -> watch.next().otherwiseEmpty());
        }

        assertThat(transport.endpoints().all()).noneMatch(transport.endpoints()::isInTrouble);
        assertThat(nodes).allMatch(node -> node.requests().stream().anyMatch(line -> line.contains("watch=true")));
    }

    @Test
    void member_passes_no_probe_once_another_cluster_has_its_address(Vertx vertx) {
        start(vertx, 2);
        awaitEndpoints(2);
        Endpoint member = Endpoint.parse(nodes.get(1).endpoint());
        assertThat(awaitOnContext(vertx, () -> transport.pools().probeBeforeCall(member))
                        .status())
                .isEqualTo(200);

        identify(nodes.get(1), "theirs");

        assertThat(awaitOnContext(vertx, () -> transport
                        .pools()
                        .probeBeforeCall(member)
                        .map("passed")
                        .otherwise(Throwable::getMessage)))
                .contains("does not identify itself");
    }

    @Test
    void count_goes_to_the_node_that_its_short_list_has_tested(Vertx vertx) {
        start(vertx, 2);
        nodes.forEach(node -> node.route("GET /kv", 200, JsonObject.of("keys", JsonArray.of(), "count", 0)));
        KvClient client = KvClient.http(
                vertx,
                KvClientOptions.of(nodes.stream().map(FakeHttpNode::endpoint).toList())
                        .timeout(Duration.ofMinutes(1))
                        // With one connection, a slow list is not hedged.
                        .connections(1)
                        .routeByKey(true));

        for (int i = 0; i < 20; i++) {
            await(client.count("shop/"));

            assertThat(nodes).allSatisfy(node -> assertThat(node.requests().stream()
                            .filter(line -> line.startsWith("GET /kv"))
                            .count())
                    .isEven());
        }
        await(client.close());
    }
}
