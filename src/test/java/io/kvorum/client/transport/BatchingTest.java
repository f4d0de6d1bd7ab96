package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.FakeStore;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.failure.FailureCode;
import io.kvorum.request.DetachedForm;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that share a batch. The test answers for the first node, and makes calls wait by holding its only connection. */
@ExtendWith(VertxExtension.class)
class BatchingTest {
    private static final String PROBE = "[{}]";

    private Vertx vertx;
    private FakeHttpNode first;
    private FakeHttpNode second;
    private final BlockingQueue<HttpServerRequest> arrived = new LinkedBlockingQueue<>();
    private final Map<HttpServerRequest, Buffer> bodies = Collections.synchronizedMap(new IdentityHashMap<>());
    private KvClientOptions options;

    private volatile String probeAnswer = "[{\"item\":1,\"status\":400}]";
    private KvClient client;
    private HttpServerRequest held;

    @BeforeEach
    void script(@ProvidedBy(OneEventLoop.class) Vertx provided) {
        vertx = provided;
        first = FakeHttpNode.start(vertx);
        second = FakeHttpNode.start(vertx);
        options = KvClientOptions.of(first.endpoint(), second.endpoint())
                .timeout(Duration.ofMinutes(1))
                .connectTimeout(Duration.ofMinutes(1))
                .backoff(Duration.ofMinutes(1))
                .connections(1)
                .batching(true);
        client = KvClient.http(vertx, options);
        second.refuseBatches();
        first.overrideWithBody((request, body) -> {
            bodies.put(request, body);
            if (body.toString().equals(PROBE)) {
                request.response().end(probeAnswer);
            } else if (request.path().equals(HealthProbe.PATH)) {
                // A call that happens to be slow makes the client check the endpoint.
                request.response().end();
            } else {
                arrived.add(request);
            }
        });
    }

    private HttpServerRequest next() {
        return Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(30))
                .until(arrived::poll, request -> request != null);
    }

    private void hold() {
        client.delete("held");
        held = next();
    }

    /** Frees the connection, and returns the request that takes it next. */
    private HttpServerRequest release() {
        // On the one event loop, and so after the client has queued all calls that were made.
        vertx.runOnContext(queued -> held.response().end("{\"key\":\"held\"}"));
        return next();
    }

    private List<String> keys(HttpServerRequest batch) {
        assertThat(batch.uri()).isEqualTo("/kv");
        return bodies.get(batch).toJsonArray().stream()
                .map(item -> ((JsonObject) item).getString("key"))
                .toList();
    }

    private static HttpServerResponse stream(HttpServerRequest batch, String beginning) {
        HttpServerResponse response = batch.response().setChunked(true);
        await(response.write("[" + beginning));
        return response;
    }

    private static String done(int item, String key) {
        return "{\"item\":" + item + ",\"status\":200,\"key\":\"" + key + "\",\"value\":\"v\"}";
    }

    private static String failed(int item, FailureCode code) {
        return "{\"item\":" + item + "," + FakeStore.problem(code).encode().substring(1);
    }

    /** Answers a request of one key, and returns its method and path. */
    private static String answer(HttpServerRequest single) {
        String key = single.path().substring("/kv/".length());
        single.response().end(new JsonObject().put("key", key).put("value", "v").encode());
        return single.method() + " " + single.path();
    }

    @Test
    void a_call_that_is_alone_is_a_request_of_its_own_with_the_checksum_of_its_key() {
        Future<PutResult> put = client.put("a", "1");
        HttpServerRequest request = next();
        assertThat(request.getHeader("X-Kvorum-Key-Checksum")).isNotNull();
        assertThat(answer(request)).isEqualTo("PUT /kv/a");
        await(put);
        assertThat(first.requests()).hasSize(1);
    }

    @Test
    void without_the_option_calls_that_wait_stay_requests_of_their_own() {
        client = KvClient.http(vertx, KvClientOptions.of(first.endpoint()).connections(1));
        hold();
        client.put("a", "1");
        client.put("b", "2");
        assertThat(List.of(answer(release()), answer(next()))).containsExactly("PUT /kv/a", "PUT /kv/b");
    }

    @Test
    void calls_that_wait_share_a_batch_and_a_slow_one_holds_up_no_other() {
        hold();
        Future<PutResult> slow = client.put("a", "1");
        Future<GetResult> quick = client.get("b");
        HttpServerRequest batch = release();
        assertThat(keys(batch)).containsExactly("a", "b");

        HttpServerResponse response = stream(batch, done(2, "b"));
        assertThat(await(quick).text()).isEqualTo("v");
        assertThat(slow.isComplete()).isFalse();
        response.end("," + done(1, "a") + "]");
        assertThat(await(slow).key()).isEqualTo("a");
    }

    @Test
    void each_call_has_its_own_outcome_and_only_one_that_was_not_applied_goes_on() {
        hold();
        Future<PutResult> notApplied = client.put("a", "1");
        Future<PutResult> unknown = client.put("b", "1");
        Future<PutResult> refused = client.putIfAbsent("c", "1");
        Future<GetResult> absent = client.get("d");
        HttpServerRequest batch = release();
        stream(batch, failed(1, FailureCode.WRITE_QUORUM_UNAVAILABLE))
                .end("," + failed(2, FailureCode.OUTCOME_UNKNOWN) + "," + failed(3, FailureCode.PRECONDITION_FAILED)
                        + "," + failed(4, FailureCode.NOT_FOUND) + "]");

        await(notApplied);
        awaitFailure(unknown, UnknownOutcomeException.class);
        awaitFailure(refused, ConditionFailedException.class);
        assertThat(await(absent).found()).isFalse();
        assertThat(second.requests()).containsExactly("PUT /kv/a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"closed", "ended", "error"})
    void when_the_answer_is_cut_short_a_write_is_unknown_and_a_read_goes_on(String how) {
        hold();
        Future<PutResult> answered = client.put("a", "1");
        Future<PutResult> lost = client.put("b", "1");
        Future<GetResult> read = client.get("c");
        HttpServerRequest batch = release();
        HttpServerResponse response = stream(batch, done(1, "a"));
        await(answered);
        switch (how) {
            case "closed" -> batch.connection().close();
            case "ended" -> response.end("]");
            default -> response.end("{\"error\":" + FakeStore.problem(FailureCode.OVERLOADED) + "}");
        }

        assertThat(awaitFailure(lost, UnknownOutcomeException.class).requestId())
                .contains(batch.getHeader("X-Request-Id"));
        await(read);
        assertThat(second.requests()).containsExactly("GET /kv/c");
    }

    @Test
    void a_bare_error_of_a_proxy_leaves_a_write_unknown_and_lets_a_read_go_on() {
        hold();
        Future<PutResult> write = client.put("a", "1");
        Future<GetResult> read = client.get("b");
        release().response().setStatusCode(502).end("Bad Gateway");
        assertThat(awaitFailure(write, UnknownOutcomeException.class).status()).isEqualTo(502);
        await(read);
        assertThat(second.requests()).containsExactly("GET /kv/b");
    }

    @Test
    void all_calls_of_a_batch_that_an_overloaded_node_refuses_go_on() {
        hold();
        List<Future<PutResult>> puts = List.of(client.put("a", "1"), client.put("b", "1"));
        release()
                .response()
                .setStatusCode(503)
                .end(FakeStore.problem(FailureCode.OVERLOADED).encode());
        await(Future.all(puts));
        assertThat(second.requests()).contains("PUT /kv/a", "PUT /kv/b");
    }

    @Test
    void a_refused_token_fails_each_call_and_is_not_tried_again() {
        client = KvClient.http(vertx, options.token("secret"));
        hold();
        List<Future<PutResult>> puts = List.of(client.put("a", "1"), client.put("b", "1"));
        HttpServerRequest batch = release();
        assertThat(batch.getHeader("Authorization")).isEqualTo("Bearer secret");
        batch.response()
                .setStatusCode(401)
                .end(FakeStore.problem(FailureCode.UNAUTHENTICATED).encode());
        puts.forEach(put ->
                assertThat(awaitFailure(put, RejectedException.class).status()).isEqualTo(401));
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 404, 413})
    void the_calls_of_a_batch_that_is_refused_as_such_travel_alone_and_in_order(int status) {
        hold();
        List<Future<PutResult>> puts = List.of(client.put("a", "1"), client.put("b", "1"), client.put("a", "2"));
        release().response().setStatusCode(status).end();
        assertThat(List.of(answer(next()), answer(next()), answer(next())))
                .containsExactly("PUT /kv/a", "PUT /kv/b", "PUT /kv/a");
        await(Future.all(puts));
    }

    @Test
    void a_node_that_answers_only_in_order_gets_no_batch() {
        probeAnswer = "[{\"status\":400}]";
        hold();
        client.put("a", "1");
        client.put("b", "1");
        assertThat(List.of(answer(release()), answer(next()))).containsExactly("PUT /kv/a", "PUT /kv/b");
    }

    @Test
    void calls_leave_in_their_order_and_a_batch_has_each_key_once_and_no_large_value() {
        hold();
        List.of("a", "b", "a", "c").forEach(key -> client.put(key, "1"));
        client.put("large", "x".repeat(20_000));
        client.put("d", "1");
        HttpServerRequest batch = release();
        assertThat(keys(batch)).containsExactly("a", "b");
        batch.response().end("[" + done(1, "a") + "," + done(2, "b") + "]");
        batch = next();
        assertThat(keys(batch)).containsExactly("a", "c");
        batch.response().end("[" + done(1, "a") + "," + done(2, "c") + "]");
        assertThat(List.of(answer(next()), answer(next()))).containsExactly("PUT /kv/large", "PUT /kv/d");
    }

    @Test
    void equal_reads_share_an_item_but_not_across_a_write_or_other_options() {
        hold();
        List<Future<GetResult>> reads =
                Stream.of("a", "b", "a").map(client::get).toList();
        client.get("b", GetOptions.DEFAULT.linearizable());
        client.put("a", "1");
        client.get("a");
        HttpServerRequest batch = release();
        assertThat(keys(batch)).containsExactly("a", "b");
        batch.response().end("[" + done(2, "b") + "," + done(1, "a") + "]");
        assertThat(reads).extracting(read -> await(read).key()).containsExactly("a", "b", "a");

        batch = next();
        assertThat(keys(batch)).containsExactly("b", "a");
        batch.response().end("[" + done(1, "b") + "," + done(2, "a") + "]");
        assertThat(answer(next())).isEqualTo("GET /kv/a");
    }

    @Test
    void a_read_shares_no_item_that_has_left_already() {
        hold();
        List.of("a", "b").forEach(client::get);
        HttpServerRequest batch = release();
        Future<GetResult> later = client.get("a");
        batch.response().end("[" + done(1, "a") + "," + done(2, "b") + "]");

        HttpServerRequest own = next();
        assertThat(later.isComplete()).isFalse();
        assertThat(answer(own)).isEqualTo("GET /kv/a");
    }

    @Test
    void all_reads_of_an_item_go_on_when_it_gets_no_result() {
        hold();
        List<Future<GetResult>> reads =
                Stream.of("a", "a", "a").map(client::get).toList();
        HttpServerRequest batch = release();
        assertThat(keys(batch)).containsExactly("a");
        batch.response().end("[]");

        assertThat(reads).extracting(read -> await(read).found()).containsExactly(false, false, false);
    }

    @Test
    void half_a_batch_of_reads_leaves_without_waiting_for_more() {
        assertThat(largestBatchOfABurst(key -> client.get(key))).isEqualTo(Outbox.ENOUGH_READS);
    }

    @Test
    void writes_gather_beyond_half_a_batch() {
        assertThat(largestBatchOfABurst(key -> client.put(key, "v"))).isGreaterThan(Outbox.ENOUGH_READS);
    }

    private int largestBatchOfABurst(Function<String, Future<?>> call) {
        client = KvClient.http(vertx, options.connections(8));
        AtomicInteger largest = new AtomicInteger();
        first.overrideWithBody((request, body) -> {
            if (request.path().equals("/kv")) {
                JsonArray items = body.toJsonArray();
                largest.accumulateAndGet(items.size(), Math::max);
                request.response()
                        .end(IntStream.rangeClosed(1, items.size())
                                .mapToObj(item ->
                                        done(item, items.getJsonObject(item - 1).getString("key")))
                                .toList()
                                .toString());
            } else {
                answer(request);
            }
        });
        // The first round shows the client that the endpoint takes batches.
        for (int round = 0; round < 2; round++) {
            largest.set(0);
            Promise<Object> ended = Promise.promise();
            vertx.runOnContext(now -> Future.all(IntStream.range(0, Outbox.MAX_CALLS)
                            .mapToObj(i -> call.apply("k" + i))
                            .toList())
                    .onComplete(ended::complete, ended::fail));
            await(ended.future());
        }
        return largest.get();
    }

    @Test
    void a_batch_is_limited_in_calls_and_in_bytes() {
        hold();
        IntStream.range(0, Outbox.MAX_CALLS).forEach(i -> client.get("k" + i));
        IntStream.range(0, 20).forEach(i -> client.put("k" + i, "x".repeat(8000)));
        client.get("last");
        HttpServerRequest batch = release();
        List<String> keys = keys(batch);
        assertThat(keys).hasSize(Outbox.MAX_CALLS);
        batch.response()
                .end(IntStream.range(0, keys.size())
                        .mapToObj(i -> done(i + 1, keys.get(i)))
                        .toList()
                        .toString());
        assertThat(keys(next())).hasSize(8);
    }

    private void read(int times, int bytes) {
        for (int i = 0; i < times; i++) {
            Future<GetResult> read = client.get("k");
            HttpServerRequest request = next();
            assertThat(request.getHeader("Accept")).isEqualTo(DetachedForm.ACCEPT);
            request.response()
                    .end(JsonObject.of("key", "k", "value", "x".repeat(bytes)).encode());
            await(read);
        }
    }

    @Test
    void reads_travel_alone_while_most_find_large_values() {
        read(4, ReadSizes.LARGE_BYTES);
        hold();
        List<Future<GetResult>> reads = List.of(client.get("a"), client.get("b"));
        assertThat(List.of(answer(release()), answer(next()))).containsExactly("GET /kv/a", "GET /kv/b");
        await(Future.all(reads));

        read(1, ReadSizes.LARGE_BYTES);
        hold();
        client.get("a");
        client.get("b");
        assertThat(keys(release())).containsExactly("a", "b");
    }

    @Test
    void a_broken_document_travels_alone() {
        hold();
        Value broken = new Value("1},{\"key\":\"c\",\"value\":2".getBytes(StandardCharsets.UTF_8), null, true);
        client.put("a", broken, PutOptions.DEFAULT);
        client.put("b", "1");
        assertThat(release().uri()).isEqualTo("/kv/a");
    }

    @Test
    void a_call_whose_deadline_passes_while_it_waits_is_never_sent() {
        client = KvClient.http(
                vertx,
                KvClientOptions.of(first.endpoint())
                        .timeout(options.timeout())
                        .connections(1)
                        .batching(true));
        hold();
        client.put("a", "1");
        client.put("b", "1");
        Future<PutResult> late = client.put("late", Value.text("1"), PutOptions.DEFAULT.timeout(Duration.ofMillis(20)));
        awaitFailure(late, UnavailableException.class);
        assertThat(keys(release())).containsExactly("a", "b");
    }

    @Test
    void each_item_tells_the_node_its_own_deadline() {
        hold();
        client.put("a", Value.text("1"), PutOptions.DEFAULT.timeout(Duration.ofSeconds(100)));
        client.put("b", "1");
        List<Long> deadlines = bodies.get(release()).toJsonArray().stream()
                .map(item -> ((JsonObject) item).getLong("timeoutMs", 0L))
                .toList();
        assertThat(deadlines.get(0)).isBetween(1L, 90_000L);
        assertThat(deadlines.get(1)).isZero();
    }

    @Test
    void a_call_that_finds_the_queue_full_goes_on_to_the_next_node() {
        client = KvClient.http(vertx, options.waitQueue(2));
        hold();
        client.put("a", "1");
        client.put("b", "1");
        await(client.put("c", "1"));
        assertThat(second.requests()).containsExactly("PUT /kv/c");
        assertThat(keys(release())).containsExactly("a", "b");
    }

    @Test
    void calls_that_wait_when_the_client_is_closed_were_not_applied() {
        hold();
        List<Future<PutResult>> puts = List.of(client.put("a", "1"), client.put("b", "1"));
        client.close();
        puts.forEach(put -> awaitFailure(put, UnavailableException.class));
    }

    @Test
    void a_result_that_is_too_long_fails_only_its_own_call() {
        client = KvClient.http(vertx, options.maxAnswerBytes(100));
        hold();
        Future<PutResult> tooLong = client.put("a", "1");
        Future<PutResult> other = client.put("b", "1");
        release()
                .response()
                .end("[" + done(1, "a").replace("\"v\"", "\"" + "v".repeat(500) + "\"") + "," + done(2, "b") + "]");
        assertThat(awaitFailure(tooLong, UnknownOutcomeException.class)).hasMessageContaining("limit of 100 bytes");
        await(other);
    }

    @Test
    void the_result_comes_on_the_context_of_the_caller() {
        Context caller = vertx.getOrCreateContext();
        Promise<Context> told = Promise.promise();
        caller.runOnContext(v -> client.get("a").onComplete(any -> told.complete(Vertx.currentContext())));
        answer(next());
        assertThat(await(told.future())).isSameAs(caller);
    }
}
