package io.kvorum.client.update;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClient;
import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.PutOptions;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.transport.ClientClock;
import io.kvorum.client.update.Update.UpdateTurn;
import io.kvorum.failure.FailureCode;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Updates of one key in memory. They all run on one context, and turns have no time limit unless a test says so. */
@ExtendWith(VertxExtension.class)
class UpdateQueuesTest {
    private static final Duration LONG = Duration.ofHours(1);

    private static Vertx vertx;
    private static Context context;

    private final MemoryKvClient store = new MemoryKvClient(() -> 1_000);
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicInteger writes = new AtomicInteger();
    private final KvClient client = (KvClient) Proxy.newProxyInstance(
            KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (proxy, method, arguments) -> {
                (method.getName().equals("get") ? reads : writes).incrementAndGet();
                return method.invoke(store, arguments);
            });

    private final UpdateQueues queues = new UpdateQueues(vertx);
    private final Promise<Void> gate = Promise.promise();
    private Update.Turns turns = (key, queuedNanos, waitMillis, holdMillis) ->
            queues.take(key, queuedNanos, waitMillis, LONG.toMillis()).map(UpdateQueuesTest::unpaced);

    @BeforeAll
    static void shareVertx(Vertx provided) {
        vertx = provided;
        context = provided.getOrCreateContext();
    }

    /** Hides the outcome of a turn, so that a slow machine causes no pause. */
    private static UpdateTurn unpaced(UpdateTurn turn) {
        return new UpdateTurn() {
            @Override
            public Update.State inherited() {
                return turn.inherited();
            }

            @Override
            public boolean keep(long delayMillis) {
                return turn.keep(delayMillis);
            }

            @Override
            public boolean end(Update.State left, Update.Outcome outcome) {
                return turn.end(left, Update.Outcome.NONE);
            }
        };
    }

    private static <T> T onContext(Supplier<T> work) {
        return await(Future.future(done -> context.runOnContext(now -> done.complete(work.get()))));
    }

    private Future<Value> start(Duration timeout, Function<Value, Future<Value>> change) {
        return new Update(client, turns, timeout, "k", change, PutOptions.DEFAULT).run();
    }

    private Future<Value> update(Function<Value, Future<Value>> change) {
        return onContext(() -> start(LONG, change));
    }

    private static Value appended(Value before, String text) {
        return Value.text((before == null ? "" : before.asText()) + text);
    }

    private Future<Value> append(String text) {
        return update(before -> Future.succeededFuture(appended(before, text)));
    }

    /** Has the turn until {@link #open}. */
    private Future<Value> held(Value result) {
        return update(before -> gate.future().map(result));
    }

    private void open() {
        onContext(gate::tryComplete);
    }

    private void deliver() {
        onContext(() -> {
            store.deliver();
            return null;
        });
    }

    @Test
    void updates_follow_each_other_in_order_and_only_the_first_reads() {
        Future<Value> first = held(Value.text("a"));
        List<Future<Value>> others =
                List.of(append("b"), update(before -> Future.succeededFuture()), append("c"), append("d"));
        open();

        assertThat(await(first).asText()).isEqualTo("a");
        assertThat(others)
                .map(other -> String.valueOf(await(other)))
                .containsExactly("\"ab\"", "null", "\"c\"", "\"cd\"");
        assertThat(reads).hasValue(1);
        assertThat(writes).hasValue(5);

        assertThat(await(append("e")).asText()).isEqualTo("cde");
        assertThat(reads).hasValue(2);
    }

    @Test
    void an_update_that_began_after_the_write_before_it_was_sent_reads_for_itself() {
        store.plan(Fault.ANSWER_LATE);
        Future<Value> first = append("a");
        onContext(() -> store.put("k", Value.text("of another client"), PutOptions.DEFAULT));
        Future<Value> looking = update(Future::succeededFuture);
        deliver();

        assertThat(await(first).asText()).isEqualTo("a");
        assertThat(await(looking).asText()).isEqualTo("of another client");
    }

    @Test
    void nothing_is_inherited_from_a_write_of_unknown_outcome() {
        await(append("a"));
        store.plan(Fault.ANSWER_LOST);
        Future<Value> lost = held(Value.text("b"));
        Future<Value> looking = update(Future::succeededFuture);
        open();

        awaitFailure(lost, UnknownOutcomeException.class);
        assertThat(await(looking).asText()).isEqualTo("b");
    }

    @Test
    void a_value_that_a_node_stores_in_another_form_is_read_again() {
        Future<Value> untyped = held(new Value(new byte[] {-1}, null));
        Future<Value> looking = update(Future::succeededFuture);
        open();

        await(Future.all(untyped, looking));
        assertThat(reads).hasValue(2);
    }

    @Test
    void a_function_that_fails_ends_its_turn() {
        Future<Value> first = held(Value.text("a"));
        Future<Value> throwing = update(before -> {
            throw new IllegalStateException("The test wants it so");
        });
        Future<Value> last = append("b");
        open();

        await(first);
        awaitFailure(throwing, IllegalStateException.class);
        assertThat(await(last).asText()).isEqualTo("ab");
    }

    @Test
    void an_update_whose_time_passes_in_the_queue_is_never_applied() {
        Future<Value> first = held(Value.text("a"));
        Future<Value> late =
                onContext(() -> start(Duration.ofMillis(1), before -> Future.succeededFuture(Value.text("late"))));
        Future<Value> last = append("b");

        assertThat(awaitFailure(late, UnavailableException.class).codeText())
                .isEqualTo(FailureCode.DEADLINE_EXPIRED.code());
        open();
        await(first);
        assertThat(await(last).asText()).isEqualTo("ab");
    }

    @Test
    void a_slow_request_keeps_its_turn_beyond_the_time_limit() {
        turns = (key, queuedNanos, waitMillis, holdMillis) -> queues.take(key, queuedNanos, waitMillis, 1);
        store.plan(Fault.ANSWER_LATE);
        Future<Value> slow = append("a");
        Future<Value> impatient =
                onContext(() -> start(Duration.ofMillis(100), before -> Future.succeededFuture(Value.text("b"))));

        awaitFailure(impatient, UnavailableException.class);
        assertThat(writes).hasValue(1);
        deliver();
        assertThat(await(slow).asText()).isEqualTo("a");
    }

    @Test
    void a_function_may_wait_for_another_update_of_its_key() {
        turns = queues;
        Future<Value> outer = update(before -> before != null
                ? Future.succeededFuture(appended(before, " outer"))
                : start(LONG, none -> Future.succeededFuture(Value.text("inner")))
                        .map(Value.text("too early")));

        assertThat(await(outer).asText()).isEqualTo("inner outer");
    }

    @Test
    void a_queue_that_does_not_empty_pauses_and_reads_again() {
        Function<Value, Future<Value>> slow = takingVirtualTime();
        List<Future<Value>> updates = new ArrayList<>(List.of(held(Value.text("."))));
        IntStream.range(0, 5).forEach(i -> updates.add(update(slow)));
        open();

        await(Future.all(updates));
        assertThat(reads).hasValue(2);
        assertThat(writes).hasValue(updates.size());
    }

    @Test
    void a_loop_of_updates_pauses_too() {
        Function<Value, Future<Value>> slow = takingVirtualTime();
        IntStream.range(0, 4).forEach(i -> await(update(slow)));

        await(onContext(() -> {
            Future<UpdateTurn> next = turns.take("k", 0, LONG.toMillis(), 1);
            return next.isComplete() ? Future.<UpdateTurn>failedFuture("The turn began without a pause") : next;
        }));
    }

    /** Returns a function that takes 50 ms, and lets no other time pass for the queues. */
    private Function<Value, Future<Value>> takingVirtualTime() {
        // The clock starts in the past, so that every request counts as sent after its heirs began to wait.
        AtomicLong nanos = new AtomicLong(ClientClock.nanoTime() - LONG.toNanos());
        UpdateQueues paced = new UpdateQueues(vertx, nanos::get);
        turns = (key, queuedNanos, waitMillis, holdMillis) -> paced.take(key, queuedNanos, waitMillis, LONG.toMillis());
        return before -> {
            nanos.addAndGet(Duration.ofMillis(50).toNanos());
            return Future.succeededFuture(appended(before, "."));
        };
    }

    @Test
    void the_loser_of_a_conflict_keeps_its_turn_and_reads_again() {
        Future<Value> first = held(Value.text("a"));
        AtomicInteger conflicts = new AtomicInteger(3);
        Future<Value> loser = update(before -> conflicts.getAndDecrement() > 0
                ? store.put("k", appended(before, "-"), PutOptions.DEFAULT).map(Value.text("too late"))
                : Future.succeededFuture(appended(before, "b")));
        Future<Value> younger = append("c");
        open();

        await(Future.all(first, loser));
        assertThat(await(younger).asText()).isEqualTo("a---bc");
    }

    @Test
    void a_conflict_in_a_turn_that_is_kept_still_earns_rivals_a_pause() {
        AtomicLong nanos = new AtomicLong();
        UpdateQueues paced = new UpdateQueues(vertx, nanos::get);
        UpdateTurn turn = await(paced.take("k", 0, LONG.toMillis(), LONG.toMillis()));
        nanos.set(Duration.ofSeconds(1).toNanos());
        assertThat(turn.keep(0)).isTrue();
        turn.end(null, Update.Outcome.WON);

        assertThat(turn.keep(0)).isFalse();
        assertThat(onContext(() -> paced.take("k", 0, LONG.toMillis(), 1).isComplete()))
                .isFalse();
    }

    @Test
    void a_loser_keeps_its_turn_only_until_its_function_has_used_it_up() {
        AtomicLong nanos = new AtomicLong();
        UpdateTurn turn = await(new UpdateQueues(vertx, nanos::get).take("k", 0, LONG.toMillis(), 200));
        Supplier<Future<Value>> function = () -> {
            nanos.addAndGet(Duration.ofMillis(170).toNanos());
            return Future.succeededFuture(Value.text("a"));
        };

        await(turn.runFunction(function));
        assertThat(turn.keep(0)).isTrue();
        await(turn.runFunction(function));
        assertThat(turn.keep(0)).isFalse();
    }

    @Test
    void a_retry_goes_ahead_of_younger_updates() {
        UpdateTurn first = await(queues.take("k", 2, LONG.toMillis(), LONG.toMillis()));
        Future<UpdateTurn> younger = queues.take("k", 3, LONG.toMillis(), LONG.toMillis());
        Future<UpdateTurn> retry = queues.take("k", 1, LONG.toMillis(), LONG.toMillis());
        first.end(null, Update.Outcome.NONE);

        await(Future.any(younger, retry));
        assertThat(younger.isComplete()).isFalse();
    }

    @Test
    void only_so_many_wait_and_other_keys_go_on() {
        Supplier<Future<UpdateTurn>> take = () -> queues.take("k", 0, LONG.toMillis(), LONG.toMillis());
        UpdateTurn first = await(take.get());
        List<Future<UpdateTurn>> waiting = onContext(() -> IntStream.range(0, UpdateQueues.MAX_WAITING)
                .mapToObj(i -> take.get())
                .toList());

        assertThat(waiting).noneMatch(Future::isComplete);
        assertThat(awaitFailure(take.get(), UnavailableException.class).codeText())
                .isEqualTo(FailureCode.OVERLOADED.code());
        assertThat(queues.take("other", 0, 1, 1).succeeded()).isTrue();
        assertThat(first.end(null, Update.Outcome.NONE)).isTrue();
        assertThat(take.get().isComplete()).isFalse();
    }

    @Test
    void a_turn_begins_on_the_context_of_its_caller() {
        UpdateTurn first = await(queues.take("k", 0, 1, LONG.toMillis()));
        Future<Context> begun =
                onContext(() -> queues.take("k", 0, LONG.toMillis(), 1).map(turn -> Vertx.currentContext()));
        first.end(null, Update.Outcome.NONE);

        assertThat(await(begun)).isSameAs(context);
    }
}
