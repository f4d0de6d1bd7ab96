package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.AddOptions;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.FakeStore;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvRateLimitOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.PutOptions;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.failure.FailureCode;
import io.kvorum.ring.KeyRanges;
import io.kvorum.runtime.VertxScheduler;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * What reaches which of three nodes. All are replicas of all keys, and the first is their home. The client's clock moves only while
 * a node works, so no call is ever hedged.
 */
@ExtendWith(VertxExtension.class)
class RoutedBatchesTest {
    private static final int HOME = 0;
    private static final int NEAR = 1;
    private static final int CALLS = 20;
    private static final KvRequest ADD = KvRequest.add("hot", 1, AddOptions.DEFAULT);

    private final VirtualTime time = new VirtualTime();
    private final List<List<JsonObject>> batches = new CopyOnWriteArrayList<>();
    private Vertx vertx;
    private List<FakeHttpNode> nodes;
    private KvClientOptions options;
    private HttpTransport transport;
    private volatile boolean homeRefuses;
    private volatile long workMillis;

    @BeforeEach
    void start(@ProvidedBy(OneEventLoop.class) Vertx provided) {
        vertx = provided;
        nodes = IntStream.range(0, 3).mapToObj(this::node).toList();
        options = KvClientOptions.of(nodes.stream().map(FakeHttpNode::endpoint).toArray(String[]::new))
                .timeout(Duration.ofMinutes(1))
                .connectTimeout(Duration.ofMinutes(1))
                .routeByKey(true)
                .batching(true);
        connect(options);
    }

    private void connect(KvClientOptions chosen) {
        transport = new HttpTransport(
                vertx,
                chosen,
                Integer.MAX_VALUE,
                time.clock(),
                new ContextTimers(vertx),
                own -> new VertxScheduler(vertx, own, ClientClock.SYSTEM));
        await(transport.choice().learnedRouting());
    }

    private FakeHttpNode node(int number) {
        FakeHttpNode node = FakeHttpNode.start(vertx);
        node.reportTime(time.clock()::wallMillis);
        node.overrideWithBody((request, body) -> respond(number, request, body));
        return node;
    }

    private void respond(int node, HttpServerRequest request, Buffer body) {
        if (!request.path().startsWith("/kv")) {
            KeyRanges first = node == HOME ? KeyRanges.ALL : KeyRanges.NONE;
            request.response()
                    .end(JsonObject.of("ranges", KeyRanges.ALL.toString(), "first", first.toString())
                            .encode());
        } else if (node == HOME && homeRefuses) {
            request.response()
                    .setStatusCode(503)
                    .end(FakeStore.problem(FailureCode.WRITE_QUORUM_UNAVAILABLE).encode());
        } else if (request.path().equals(SharedBatch.PATH)) {
            List<JsonObject> items =
                    body.toJsonArray().stream().map(JsonObject.class::cast).toList();
            batches.add(items);
            JsonArray results = new JsonArray();
            items.forEach(item -> results.add(JsonObject.of("item", results.size() + 1, "status", 200)
                    .mergeIn(result(node, item.getString("add", "0")))));
            request.response().end(results.encode());
        } else {
            time.advance(workMillis);
            request.response().end(result(node, request.getParam("add", "0")).encode());
        }
    }

    private JsonObject result(int node, String amount) {
        return JsonObject.of(
                "node", node, "amount", Integer.valueOf(amount), "timestamp", HybridTimestamp.ZERO.toString());
    }

    private Future<JsonObject> send(KvRequest request) {
        return transport.sendKeyRequest(request, false, answer -> answer.json());
    }

    /** Returns one field of each result. The calls are made in one turn, and twice, since the first burst finds out about batches. */
    private List<Integer> atOnce(String field, IntFunction<KvRequest> call) {
        List<Integer> results = List.of();
        for (int burst = 0; burst < 2; burst++) {
            batches.clear();
            Promise<List<Integer>> ended = Promise.promise();
            vertx.runOnContext(now -> Future.all(IntStream.range(0, CALLS)
                            .mapToObj(i -> send(call.apply(i)).map(result -> result.getInteger(field)))
                            .toList())
                    .map(all -> all.<Integer>list())
                    .onComplete(ended));
            results = await(ended.future());
        }
        return results;
    }

    private void assertNoBatchSharedBy(IntFunction<KvRequest> call) {
        atOnce("node", call);
        assertThat(batches).noneMatch(items -> items.size() > 1);
    }

    @Test
    void adds_of_one_key_share_a_batch_in_their_order_each_with_its_own_id_and_result() {
        List<Integer> amounts = atOnce("amount", i -> KvRequest.add("hot", i, AddOptions.DEFAULT));

        assertThat(amounts).isSorted().doesNotHaveDuplicates();
        assertThat(batches).singleElement().satisfies(items -> {
            assertThat(items).hasSizeGreaterThanOrEqualTo(CALLS - Outbox.BUSY);
            assertThat(items.stream().map(item -> Integer.valueOf(item.getString("add"))))
                    .isSorted();
            assertThat(items.stream().map(item -> item.getString("id")))
                    .doesNotContainNull()
                    .doesNotHaveDuplicates();
        });
    }

    @Test
    void rate_limits_of_one_key_share_a_batch() {
        atOnce("node", i -> KvRequest.rateLimit("hot", 10, Duration.ofSeconds(1), KvRateLimitOptions.DEFAULT));

        assertThat(batches).anyMatch(items -> items.size() >= CALLS - Outbox.BUSY);
    }

    @Test
    void adds_that_the_node_would_run_one_by_one_share_no_batch() {
        assertNoBatchSharedBy(i -> i % 2 == 0 ? ADD : KvRequest.add("hot", 1, AddOptions.DEFAULT.w(3)));
        assertNoBatchSharedBy(
                i -> i % 2 == 0 ? ADD : KvRequest.add("hot", 1, AddOptions.DEFAULT.timeout(options.timeout())));
        assertNoBatchSharedBy(
                i -> i % 2 == 0 ? ADD : KvRequest.put("hot", Value.text("0"), PutOptions.DEFAULT.ifMatch("*")));
    }

    @Test
    void adds_that_have_left_the_home_share_no_batch() {
        homeRefuses = true;
        assertNoBatchSharedBy(i -> ADD);
    }

    @Test
    void adds_share_no_batch_without_routing_or_without_ids() {
        for (KvClientOptions other : List.of(options.routeByKey(false), options.retryWrites(false))) {
            connect(other);
            assertNoBatchSharedBy(i -> ADD);
        }
    }

    private static KvRequest read(int number) {
        return KvRequest.get("key" + number, GetOptions.DEFAULT);
    }

    private void enterZoneOf(int node) {
        List<Endpoint> all = transport.endpoints().all();
        for (int i = 0; i < 16 * all.size(); i++) {
            transport.endpoints().probed(all.get(i % all.size()), i % all.size() == node ? 300_000 : 2_300_000);
        }
    }

    /** The client's first run prefers one node by chance, so each gets its turn to be near. */
    @Test
    void reads_go_to_the_near_replica_and_inserts_stay_where_they_were() {
        IntFunction<KvRequest> insert = i -> KvRequest.put("new" + i, Value.text("v"), PutOptions.DEFAULT.ifAbsent());
        for (int near = 0; near < nodes.size(); near++) {
            connect(options);
            int nodeOfRun = atOnce("node", insert).get(CALLS - 1);
            enterZoneOf(near);

            assertThat(atOnce("node", insert)).endsWith(nodeOfRun);
            assertThat(atOnce("node", RoutedBatchesTest::read)).containsOnly(near);
        }
    }

    @Test
    void reads_with_their_own_quorum_ignore_the_near_replica() {
        IntFunction<KvRequest> weakRead = i -> KvRequest.get("key" + i, GetOptions.DEFAULT.r(1));
        List<Integer> usualNodes = atOnce("node", weakRead);
        enterZoneOf(NEAR);

        assertThat(atOnce("node", weakRead)).isEqualTo(usualNodes);
    }

    @Test
    void reads_leave_a_near_replica_that_refuses_them() {
        enterZoneOf(HOME);
        homeRefuses = true;
        await(send(read(0)));
        homeRefuses = false;

        assertThat(atOnce("node", RoutedBatchesTest::read)).doesNotContain(HOME);
    }

    @Test
    void only_reads_that_may_have_crossed_zones_make_the_client_measure_distances() {
        int enoughForSurvey = 100;
        IntStream.range(0, enoughForSurvey).forEach(i -> await(send(read(i))));
        workMillis = 2;
        IntStream.range(0, enoughForSurvey).forEach(i -> await(send(ADD)));
        assertThat(nodes.get(NEAR).healthAsked()).isZero();

        IntStream.range(0, enoughForSurvey).forEach(i -> await(send(read(i))));
        Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofMinutes(1))
                .until(() -> nodes.stream().allMatch(node -> node.healthAsked() > 0));
    }
}
