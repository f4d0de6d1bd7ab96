package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A stream over pages of ten entries, on one context: each test runs its steps there and knows what must have happened. */
@ExtendWith(VertxExtension.class)
class KeyStreamTest {
    private static final int PAGE = 10;

    private final List<ListOptions> asked = new ArrayList<>();
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final AtomicInteger ended = new AtomicInteger();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private Vertx vertx;
    private Context context;

    @BeforeEach
    void start(Vertx provided) {
        vertx = provided;
        context = vertx.getOrCreateContext();
    }

    /** Runs a step on the context, and then whatever it has set off there. */
    private void step(Runnable action) {
        Promise<Void> done = Promise.promise();
        context.runOnContext(v -> {
            action.run();
            context.runOnContext(w -> context.runOnContext(x -> done.complete()));
        });
        await(done.future());
    }

    private KeyStream stream(int keys) {
        return stream(options -> Future.succeededFuture(page(options, keys)), ListOptions.DEFAULT);
    }

    private KeyStream stream(Function<ListOptions, Future<KeyPage>> pages, ListOptions options) {
        Promise<KeyStream> made = Promise.promise();
        context.runOnContext(v -> made.complete(new KeyStream(
                vertx,
                page -> {
                    asked.add(page);
                    return pages.apply(page);
                },
                options)));
        return await(made.future());
    }

    private static KeyPage page(ListOptions options, int keys) {
        int from = options.after() == null ? 0 : Integer.parseInt(options.after()) + 1;
        int to = Math.min(keys, from + Math.min(PAGE, options.limit()));
        List<KeyEntry> entries = IntStream.range(from, to)
                .mapToObj(i -> new KeyEntry("" + i, null, 0, null, null, List.of(), new JsonObject()))
                .toList();
        return new KeyPage(entries, to < keys ? "" + (to - 1) : null);
    }

    @Test
    void a_stream_that_is_started_from_a_blocking_task_delivers_on_the_event_loop() {
        KeyStream stream = stream(1);
        Promise<Boolean> isOnLoop = Promise.promise();

        await(context.executeBlocking(() -> stream.handler(entry -> isOnLoop.complete(Context.isOnEventLoopThread()))));

        assertThat(await(isOnLoop.future())).isTrue();
    }

    private void listen(KeyStream stream) {
        listen(stream, key -> {});
    }

    private void listen(KeyStream stream, Consumer<String> each) {
        stream.endHandler(v -> ended.incrementAndGet())
                .exceptionHandler(failures::add)
                .handler(entry -> {
                    seen.add(entry.key());
                    each.accept(entry.key());
                });
    }

    @Test
    void all_entries_come_in_order_and_then_the_end_once() {
        KeyStream stream = stream(25);
        step(() -> listen(stream));
        assertThat(seen).containsExactlyElementsOf(numbers(25));
        assertThat(ended).hasValue(1);
        assertThat(asked).extracting(ListOptions::after).containsExactly(null, "9", "19");
        step(stream::resume);
        assertThat(ended).hasValue(1);
    }

    @Test
    void a_paused_stream_asks_for_nothing_and_hands_over_nothing() {
        KeyStream stream = stream(25);
        step(() -> listen(stream.pause()));
        assertThat(asked).isEmpty();
        step(() -> stream.fetch(3));
        assertThat(seen).containsExactlyElementsOf(numbers(3));
        assertThat(asked).hasSize(1);
        step(() -> stream.fetch(7));
        assertThat(seen).hasSize(10);
        assertThat(asked).hasSize(1);
        step(stream::resume);
        assertThat(seen).containsExactlyElementsOf(numbers(25));
        assertThat(ended).hasValue(1);
    }

    @Test
    void a_handler_may_pause_in_the_middle_of_a_page() {
        KeyStream stream = stream(25);
        step(() -> listen(stream, key -> {
            if (key.equals("4")) {
                stream.pause();
            }
        }));
        assertThat(seen).containsExactlyElementsOf(numbers(5));
        step(stream::resume);
        assertThat(seen).containsExactlyElementsOf(numbers(25));
    }

    @Test
    void a_closed_stream_says_nothing_more() {
        KeyStream stream = stream(25);
        step(() -> listen(stream, key -> stream.close()));
        assertThat(seen).containsExactly("0");
        assertThat(ended).hasValue(0);
        assertThat(asked).hasSize(1);
    }

    @Test
    void a_page_that_fails_ends_the_stream_with_its_failure() {
        KvClientException broken = new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, "nobody is there"));
        KeyStream stream = stream(
                options -> options.after() == null
                        ? Future.succeededFuture(page(options, 25))
                        : Future.failedFuture(broken),
                ListOptions.DEFAULT);
        step(() -> listen(stream));
        assertThat(seen).containsExactlyElementsOf(numbers(10));
        assertThat(failures).containsExactly(broken);
        assertThat(ended).hasValue(0);
    }

    @Test
    void an_end_that_nobody_heard_is_told_to_who_listens_later() {
        KeyStream stream = stream(5);
        step(() -> stream.handler(entry -> seen.add(entry.key())));
        assertThat(seen).hasSize(5);
        step(() -> stream.endHandler(v -> ended.incrementAndGet()));
        assertThat(ended).hasValue(1);
    }

    @Test
    void a_handler_that_throws_ends_nothing() {
        KeyStream stream = stream(25);
        step(() -> {
            context.exceptionHandler(failures::add);
            listen(stream, key -> {
                if (key.equals("4")) {
                    throw new IllegalStateException("broken handler");
                }
            });
        });
        step(() -> {});
        assertThat(seen).containsExactlyElementsOf(numbers(25));
        assertThat(failures).singleElement().isInstanceOf(IllegalStateException.class);
        assertThat(ended).hasValue(1);
    }

    @Test
    void a_limit_holds_for_the_whole_stream() {
        KeyStream stream = stream(options -> Future.succeededFuture(page(options, 25)), ListOptions.DEFAULT.limit(12));
        step(() -> listen(stream));
        assertThat(seen).containsExactlyElementsOf(numbers(12));
        assertThat(asked).extracting(ListOptions::limit).containsExactly(12, 2);
        assertThat(ended).hasValue(1);
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).toList();
    }
}
