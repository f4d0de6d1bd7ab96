package io.kvorum.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.AddOptions;
import io.kvorum.client.AddResult;
import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.FakeStore;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.VirtualClientTime;
import io.kvorum.failure.FailureCode;
import io.kvorum.request.Attempt;
import io.kvorum.testing.Futures;
import io.kvorum.version.Value;
import io.kvorum.version.Window;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two scripted nodes that pass every probe, on virtual time. The deadline is a day, so no call ends by waiting for it. */
@ExtendWith(VertxExtension.class)
class RetriesTest {
    /** Its window lasts about a minute before the client has measured its line, so it is not hedged during a test. */
    private static final String LARGE = "x".repeat(900_000);

    private static final Duration SHORTER_THAN_LARGE = Duration.ofSeconds(50);

    /** A plain write with these options is never replaced, so it gives up without waiting for its window. */
    private static final PutOptions KEEP = PutOptions.DEFAULT.keepTtl();

    private final List<Sent> sent = new CopyOnWriteArrayList<>();
    private volatile Consumer<Sent> script = Sent::succeed;
    private volatile boolean takesIds = true;
    private Vertx vertx;
    private VirtualClientTime time;
    private FakeHttpNode first;
    private KvClientOptions options;
    private KvClient client;

    private record Sent(int node, HttpServerRequest request, String body) {
        String field(String name) {
            return request.getParam(name);
        }

        List<JsonObject> items() {
            return body.lines().map(JsonObject::new).toList();
        }

        JsonObject result() {
            return JsonObject.of(
                    "status", 200, "key", "k", "value", node, "timestamp", node + ".00000", "keys", List.of());
        }

        /** As a real node answers a plain write. */
        void succeedInWindow() {
            String timestamp = Window.parse(field("window")).from().next().toString();
            JsonObject replicas = JsonObject.of("n", 3, "acked", 1, "ackedBy", List.of("a"));
            request.response()
                    .end(result().put("timestamp", timestamp)
                            .put("replicas", replicas)
                            .encode());
        }

        void succeed() {
            request.response().end(result().encode());
        }

        void refuse(FailureCode code) {
            request.response()
                    .setStatusCode(code.status())
                    .end(FakeStore.problem(code).encode());
        }

        void answerItems(Function<JsonObject, JsonObject> each) {
            request.response()
                    .end(items().stream().map(each).map(JsonObject::encode).collect(Collectors.joining("\n")));
        }
    }

    @BeforeEach
    void start(@ProvidedBy(OneEventLoop.class) Vertx provided) {
        vertx = provided;
        time = new VirtualClientTime(vertx);
        first = node(1);
        options = KvClientOptions.of(first.endpoint(), node(2).endpoint())
                .timeout(Duration.ofDays(1))
                .backoff(Duration.ofDays(1))
                .connectTimeout(Duration.ofMinutes(1))
                .connections(200);
        client = time.client(options);
    }

    private FakeHttpNode node(int number) {
        FakeHttpNode node = FakeHttpNode.start(vertx);
        node.overrideWithBody((request, body) -> {
            if (takesIds) {
                request.response().putHeader(Attempt.TIME_HEADER, Long.toString(time.wallMillis()));
            }
            if (request.path().startsWith("/kv") && !body.toString().equals("[{}]")) {
                Sent call = new Sent(number, request, body.toString());
                sent.add(call);
                script.accept(call);
            } else {
                request.response().end("{}");
            }
        });
        return node;
    }

    private <T> T await(Future<T> call) {
        return Futures.await(call.isComplete() ? call : time.complete(call));
    }

    private <E extends Throwable> E failure(Future<?> call, Class<E> type) {
        return Futures.awaitFailure(time.complete(call), type);
    }

    private void script(Consumer<Sent> atFirst, Consumer<Sent> atSecond) {
        script = call -> (call.node == 1 ? atFirst : atSecond).accept(call);
    }

    private List<Future<AddResult>> adds(int count) {
        return IntStream.range(0, count).mapToObj(i -> client.add("k", 1)).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"closed", "504", "proxy", "hung"})
    void a_write_in_doubt_is_repeated_with_its_id_and_later_calls_avoid_the_node(String fault) {
        script(
                call -> {
                    switch (fault) {
                        case "closed" -> call.request.connection().close();
                        case "504" -> call.refuse(FailureCode.OUTCOME_UNKNOWN);
                        case "proxy" ->
                            call.request.response().setStatusCode(502).end();
                        default -> {}
                    }
                },
                Sent::succeed);
        assertThat(await(client.add("k", 1)).value()).isEqualTo(2);
        assertThat(sent.get(1).field("id")).isNotNull().isEqualTo(sent.get(0).field("id"));
        assertThat(sent).extracting(call -> call.field("first")).startsWith("true", null);
        for (int i = 0; i < 20; i++) {
            await(client.list(ListOptions.DEFAULT));
        }
        assertThat(sent).filteredOn(call -> call.node == 1).hasSizeLessThan(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"old cluster", "turned off", "one connection"})
    void a_write_without_an_id_is_sent_once(String why) {
        takesIds = !why.equals("old cluster");
        client = time.client(KvClientOptions.fromJson(options.retryWrites(!why.equals("turned off"))
                .connections(why.equals("one connection") ? 1 : 2)
                .toJson()));
        script(call -> call.request.connection().close(), Sent::succeed);
        failure(client.add("k", 1), UnknownOutcomeException.class);
        assertThat(sent).extracting(call -> call.request.query()).containsExactly("add=1");
    }

    @Test
    void the_first_write_is_not_sent_into_a_frozen_node_even_without_ids() {
        takesIds = false;
        first.fallSilent();
        await(client.put("k", "v"));
        assertThat(first.requests()).isEmpty();
    }

    @Test
    void an_exceeded_quota_ends_the_call_and_costs_the_node_nothing() {
        script = call -> call.refuse(FailureCode.QUOTA_EXCEEDED);

        for (int i = 0; i < 20; i++) {
            assertThat(failure(client.put("k", "v"), RejectedException.class).code())
                    .contains(FailureCode.QUOTA_EXCEEDED);
        }

        assertThat(sent).hasSize(20);
    }

    @Test
    void an_exceeded_quota_does_not_speak_for_an_earlier_attempt_in_doubt() {
        script = call -> call.refuse(sent.size() == 1 ? FailureCode.OUTCOME_UNKNOWN : FailureCode.QUOTA_EXCEEDED);

        failure(client.add("k", 1), UnknownOutcomeException.class);

        assertThat(sent).hasSize(2);
    }

    @Test
    void a_hedged_write_whose_attempts_were_all_refused_is_definitely_not_applied() {
        script = call -> {
            if (sent.size() == 2) {
                sent.get(0).refuse(FailureCode.DISK_FULL);
            }
            if (sent.size() >= 2) {
                call.refuse(FailureCode.DISK_FULL);
            }
        };

        assertThat(failure(client.add("k", 1), UnavailableException.class).code())
                .contains(FailureCode.DISK_FULL);
    }

    @Test
    void the_refusal_of_a_first_attempt_is_ignored_once_its_twin_was_sent() {
        script(call -> {}, twin -> {
            sent.get(0).refuse(FailureCode.NOT_FOUND);
            time.after(20, () -> twin.succeed());
        });
        assertThat(await(client.take("k")).found()).isTrue();
    }

    @Test
    void a_plain_write_ends_only_with_its_latest_attempt_whose_window_follows_the_first() {
        script(call -> {}, twin -> {
            sent.get(0).succeed();
            time.after(20, () -> twin.succeed());
        });
        assertThat(await(client.put("k", "v")).timestamp()).isEqualTo("2.00000");
        assertThat(Window.parse(sent.get(1).field("window")).from())
                .isGreaterThanOrEqualTo(
                        Window.parse(sent.get(0).field("window")).to());
    }

    /** Leaves the first attempt of the call without a response. */
    private <T> Future<T> withoutResponse(Supplier<Future<T>> call, Consumer<Sent> atOthers) {
        Promise<Void> arrived = Promise.promise();
        script = attempt -> {
            if (!arrived.tryComplete()) {
                atOthers.accept(attempt);
            }
        };
        Future<T> result = call.get();
        await(arrived.future());
        return result;
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "delete", "expire", "add", "take", "conditional", "batch"})
    void a_put_is_not_repeated_after_any_later_write_to_its_key(String later) {
        Future<PutResult> pending = withoutResponse(() -> client.put("k", Value.text(LARGE), KEEP), Sent::succeed);
        Future<?> written =
                switch (later) {
                    case "put" -> client.put("k", "paid");
                    case "delete" -> client.delete("k");
                    case "expire" -> client.expire("k", PutOptions.DEFAULT);
                    case "add" -> client.add("k", 1);
                    case "take" -> client.take("k");
                    case "conditional" -> client.put("k", Value.text("paid"), PutOptions.DEFAULT.ifMatch("a:1"));
                    default -> client.batch(List.of(BatchRequest.delete("k")));
                };
        await(written);
        sent.get(0).request.connection().close();

        failure(pending, UnknownOutcomeException.class);
        assertThat(sent).filteredOn(call -> call.body.contains(LARGE)).hasSize(1);
    }

    @Test
    void a_lost_batch_is_repeated_without_the_item_that_a_later_write_has_overtaken() {
        Future<List<BatchOutcome>> batch = withoutResponse(
                () -> client.batch(List.of(
                        BatchRequest.put("k", Value.text(LARGE), KEEP),
                        BatchRequest.add("other", 1, AddOptions.DEFAULT))),
                call -> call.answerItems(item -> call.result()));
        await(client.batch(List.of(BatchRequest.add("k", 1, AddOptions.DEFAULT))));
        sent.get(0).request.connection().close();

        assertThat(await(batch).get(0).failure()).isInstanceOf(UnknownOutcomeException.class);
        assertThat(await(batch).get(1).succeeded()).isTrue();
        assertThat(sent).filteredOn(call -> call.body.contains(LARGE)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void overlapping_puts_to_one_key_all_succeed_past_a_hung_node_without_repeating_an_overtaken_one(boolean batching) {
        client = time.client(options.batching(batching));
        script(call -> {}, Sent::succeedInWindow);
        List<Future<PutResult>> puts =
                IntStream.range(0, 3).mapToObj(i -> client.put("k", "v" + i)).toList();
        for (int i = 0; i < 100 && !puts.stream().allMatch(Future::isComplete); i++) {
            await(client.put("k", "later"));
            time.pass(100);
        }

        assertThat(puts).allMatch(Future::isComplete);

        assertThat(puts).allMatch(put -> await(put).replicas().names().equals(List.of("a")));
        assertThat(sent).filteredOn(call -> call.node == 2).noneMatch(call -> call.body.contains("v0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "conditional", "batch"})
    void a_large_write_that_is_slow_to_arrive_is_sent_once_and_its_window_is_still_open(String kind) {
        Value file = Value.text(LARGE);
        boolean batch = kind.equals("batch");
        script = call -> time.after(800, () -> call.answerItems(item -> call.result()));
        Future<?> written = batch
                ? client.batch(List.of(BatchRequest.put("k", file, PutOptions.DEFAULT)))
                : client.put("k", file, kind.equals("put") ? PutOptions.DEFAULT : PutOptions.DEFAULT.ifMatch("a:1"));
        await(written);

        assertThat(sent).hasSize(1);
        if (!kind.equals("conditional")) {
            Window window = Window.parse(
                    batch
                            ? sent.get(0).items().get(0).getString("window")
                            : sent.get(0).field("window"));
            assertThat(window.to().millis() - window.from().millis()).isGreaterThan(5_000);
        }
    }

    @Test
    void a_small_write_behind_a_large_upload_keeps_time_for_a_repeat() {
        client = time.client(options.timeout(SHORTER_THAN_LARGE));
        withoutResponse(() -> client.put("large", LARGE), Sent::succeed);

        await(client.put("k", "v"));

        Window window = Window.parse(sent.get(sent.size() - 1).field("window"));
        assertThat(window.to().millis() - window.from().millis()).isLessThan(SHORTER_THAN_LARGE.toMillis() / 2);
    }

    @Test
    void a_write_with_no_time_for_a_repeat_holds_up_no_later_write() {
        client = time.client(options.timeout(SHORTER_THAN_LARGE));
        Future<PutResult> lost = withoutResponse(() -> client.put("k", LARGE), Sent::succeed);
        await(sent.get(0).request.connection().close());
        // These give the client the time to notice the loss.
        IntStream.range(0, 10).forEach(i -> await(client.list(ListOptions.DEFAULT)));

        await(client.put("k", "later"));

        assertThat(lost.isComplete()).isFalse();
    }

    @Test
    void a_response_that_keeps_arriving_is_not_asked_for_again() {
        script = call -> {
            call.request.response().setChunked(true);
            for (int part = 1; part <= 16; part++) {
                time.after(50L * part, () -> call.request.response().write(" ".repeat(8_000)));
            }
            time.after(800, call::succeed);
        };

        await(client.list(ListOptions.DEFAULT));

        assertThat(sent).hasSize(1);
    }

    @Test
    void a_refused_repeat_leaves_the_outcome_unknown() {
        script(call -> call.request.connection().close(), call -> call.refuse(FailureCode.FORBIDDEN));
        failure(client.add("k", 1), UnknownOutcomeException.class);
        assertThat(sent).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void far_more_calls_than_the_budget_allows_leave_a_hung_node(boolean batching) {
        client = time.client(options.batching(batching));
        script(call -> {}, Sent::succeed);
        assertThat(adds(100)).allMatch(add -> await(add).value() == 2);
    }

    @Test
    void calls_outlast_an_election_that_spends_the_budget() {
        script = call -> {
            if (sent.size() > 53) {
                call.succeed();
            } else {
                call.refuse(FailureCode.VOTERS_UNAVAILABLE);
            }
        };
        assertThat(adds(40)).allMatch(add -> await(add).value() > 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slow_or_overloaded_nodes_get_at_most_a_fifth_more(boolean shed) {
        script = shed ? call -> call.refuse(FailureCode.OVERLOADED) : call -> time.after(600, () -> call.succeed());
        List<Future<AddResult>> adds = adds(150);
        await(Future.join(adds).otherwiseEmpty());
        assertThat(adds).allMatch(add -> add.failed() == shed);
        assertThat(sent).hasSizeBetween(150, 180);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refused_items_of_a_batch_go_on_but_never_overtake_a_later_item_of_their_key(boolean ids) {
        takesIds = ids;
        script = call -> call.answerItems(
                item -> call.node == 1 && item.getString("value").equals("large")
                        ? FakeStore.problem(FailureCode.DISK_FULL)
                        : call.result());
        List<BatchOutcome> outcomes = await(client.batch(List.of(
                BatchRequest.put("a", "large"), BatchRequest.put("b", "large"), BatchRequest.put("b", "small"))));
        assertThat(outcomes).extracting(BatchOutcome::succeeded).containsExactly(true, ids, true);
        assertThat(sent.stream()
                        .flatMap(call -> call.items().stream())
                        .filter(item -> item.getString("key").equals("b"))
                        .map(item -> item.getString("value")))
                .endsWith("small");
    }

    private static BatchRequest add(long amount, AddOptions options) {
        return BatchRequest.add("k", amount, options);
    }

    @Test
    void only_adds_that_commute_share_a_request_and_one_that_is_refused_is_still_repeated() {
        script = call -> call.answerItems(item ->
                sent.size() == 1 && amount(item) == 1 ? FakeStore.problem(FailureCode.DISK_FULL) : call.result());
        AddOptions free = AddOptions.DEFAULT;
        AddOptions bounded = free.max(99);

        assertThat(await(client.batch(List.of(
                        add(1, free),
                        add(2, free),
                        add(3, bounded),
                        add(4, bounded),
                        add(5, free),
                        add(6, free.ttl(Duration.ofHours(1)))))))
                .allMatch(BatchOutcome::succeeded);
        assertThat(sent)
                .map(call -> call.items().stream().map(RetriesTest::amount).toList())
                .containsExactly(List.of(1, 2), List.of(1), List.of(3), List.of(4), List.of(5), List.of(6));
    }

    private static int amount(JsonObject item) {
        return Integer.parseInt(item.getValue("add").toString());
    }

    @Test
    void each_add_has_the_whole_timeout_at_a_node_that_runs_them_one_by_one() {
        int adds = 10;
        client = time.client(options.timeout(Duration.ofMillis(500)));
        script = call -> {
            call.request.response().setChunked(true);
            for (int i = 1; i <= adds; i++) {
                int item = adds + 1 - i;
                JsonObject result =
                        JsonObject.of("item", item).mergeIn(call.result().put("value", item));
                time.after(100L * i, () -> call.request.response().write(result.encode() + "\n"));
            }
            time.after(100L * adds + 1, () -> call.request.response().end());
        };

        assertThat(await(client.batch(Collections.nCopies(adds, add(1, AddOptions.DEFAULT)))))
                .map(outcome -> outcome.added().value())
                .isSorted();
        assertThat(sent).singleElement().matches(call -> "any".equals(call.request.getHeader("X-Kvorum-Order")));
    }

    @Test
    void each_item_of_a_lost_batch_is_repeated_with_its_own_id() {
        script(call -> call.request.connection().close(), call -> call.answerItems(item -> call.result()));
        assertThat(await(client.batch(List.of(BatchRequest.add("a", 1, AddOptions.DEFAULT), BatchRequest.delete("b")))))
                .allMatch(BatchOutcome::succeeded);
        List<List<String>> ids = sent.stream()
                .map(call ->
                        call.items().stream().map(item -> item.getString("id")).toList())
                .toList();
        assertThat(ids.get(1)).doesNotContainNull().doesNotHaveDuplicates().isEqualTo(ids.get(0));
    }
}
