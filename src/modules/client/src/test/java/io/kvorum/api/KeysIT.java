package io.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeysIT extends OneNode {

    @Test
    void text_bytes_numbers_and_objects_come_back_as_they_were_put() {
        kv.put("text", "grüß \"dich\"");
        kv.put("bytes", new byte[] {-1, 0});
        kv.put("image", Value.ofBytes(new byte[] {1}, "image/png"));
        kv.put("number", Long.MAX_VALUE);
        kv.put("flag", true);
        kv.put("order", new Order("tea", 2));
        kv.put("orders", List.of(new Order("tea", 2)));
        kv.put("day", DayOfWeek.MONDAY);

        assertThat(kv.get("text")).contains("grüß \"dich\"");
        assertThat(kv.get("bytes", byte[].class)).contains(new byte[] {-1, 0});
        assertThat(kv.get("image", Value.class).orElseThrow().contentType()).contains("image/png");
        assertThat(kv.get("number", long.class)).contains(Long.MAX_VALUE);
        assertThat(kv.get("flag", Boolean.class)).contains(true);
        assertThat(kv.get("order", Order.class)).contains(new Order("tea", 2));
        assertThat(kv.get("order", Value.class).orElseThrow().isJson()).isTrue();
        assertThat(kv.getEntry("orders").orElseThrow().value().as(new TypeRef<List<Order>>() {}))
                .containsExactly(new Order("tea", 2));
        assertThat(kv.get("day", DayOfWeek.class)).contains(DayOfWeek.MONDAY);
        assertThat(kv.get("nothing", Order.class)).isEmpty();
    }

    @Test
    void json_that_somebody_put_as_text_is_read_and_members_of_a_newer_version_are_skipped() {
        kv.put("typed", " {\"item\": \"tea\", \"count\": 2, \"gift\": true}");
        assertThat(kv.get("typed", Order.class)).contains(new Order("tea", 2));
    }

    @Test
    void an_object_whose_json_is_a_string_comes_back_although_it_begins_like_a_document() {
        kv.put("pattern", Pattern.compile("[a-z]+"));
        kv.put("digit", Pattern.compile("[1]"));
        kv.put("line", "[INFO] started");

        assertThat(kv.get("pattern", Pattern.class).map(Pattern::pattern)).contains("[a-z]+");
        assertThat(kv.get("digit", Pattern.class).map(Pattern::pattern)).contains("[1]");
        assertThat(kv.get("line", Object.class)).contains("[INFO] started");
    }

    @Test
    void a_price_keeps_its_decimal_places_in_a_batch() {
        BigDecimal price = new BigDecimal("19.90");
        kv.put("price alone", price);
        List<Outcome> outcomes =
                kv.batch(List.of(Operation.get("price alone"), Operation.put("price in a batch", price)));

        assertThat(List.of(
                        outcomes.get(0).entry().orElseThrow().as(BigDecimal.class),
                        kv.get("price in a batch", BigDecimal.class).orElseThrow()))
                .containsExactly(price, price);
    }

    @Test
    void a_value_of_another_type_is_refused_with_key_and_type() {
        kv.put("word", "yes");
        assertThatThrownBy(() -> kv.get("word", Order.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("\"word\"", "Order");
        assertThatThrownBy(() -> kv.get("word", Boolean.class)).hasMessageContaining("true or false");
        assertThatThrownBy(() -> kv.put("word", null)).hasMessageContaining("delete the key");
    }

    @Test
    void conditions_say_whether_they_held() {
        assertThat(kv.putIfAbsent("owner", "Ada")).isTrue();
        assertThat(kv.putIfAbsent("owner", "Bob", HOUR)).isFalse();
        String first = kv.getEntry("owner").orElseThrow().etag();
        assertThat(kv.replace("owner", first, "Cyd")).isTrue();
        assertThat(kv.replace("owner", first, "Dan")).isFalse();
        assertThat(kv.remove("owner", first)).isFalse();
        assertThatThrownBy(() -> kv.put("owner", "Eve", WriteOptions.DEFAULT.ifMatch(first)))
                .isInstanceOf(ConditionFailedException.class);
        assertThatThrownBy(() -> kv.delete("owner", WriteOptions.DEFAULT.ifAbsent()))
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(kv.remove(
                        "owner",
                        kv.put("owner", "Fay", WriteOptions.DEFAULT.ifPresent()).etag()))
                .isTrue();
        assertThat(kv.get("owner")).isEmpty();
    }

    @Test
    void an_expiry_is_set_kept_and_removed() {
        Instant end = kv.put("session", "a", HOUR).expires().orElseThrow();
        assertThat(kv.put("session", "b", WriteOptions.DEFAULT.keepTtl()).expires())
                .contains(end);
        kv.update("session", String.class, text -> text + "c");
        assertThat(kv.getEntry("session").orElseThrow().expires()).contains(end);
        kv.update("session", String.class, text -> text, WriteOptions.DEFAULT.ttl(HOUR.multipliedBy(2)));
        assertThat(kv.getEntry("session").orElseThrow().expires().orElseThrow()).isAfter(end.plusSeconds(1800));

        assertThat(kv.expire("session", WriteOptions.DEFAULT)).isTrue();
        assertThat(kv.getEntry("session").orElseThrow().expires()).isEmpty();
        assertThat(kv.expire("no session", HOUR)).isFalse();
    }

    @Test
    void an_update_begins_again_after_another_write_and_runs_on_the_calling_thread() {
        List<Thread> threads = new ArrayList<>();
        Order result = kv.update("cart", Order.class, order -> {
            threads.add(Thread.currentThread());
            if (order == null) {
                kv.put("cart", new Order("tea", 10));
            }
            return new Order("tea", order == null ? 1 : order.count() + 1);
        });

        assertThat(result.count()).isEqualTo(11);
        assertThat(kv.get("cart", Order.class)).contains(result);
        assertThat(threads).containsExactly(Thread.currentThread(), Thread.currentThread());
    }

    @Test
    void an_update_writes_an_argument_that_was_changed_in_place_and_nothing_that_is_unchanged() {
        String etag = kv.put("slots", new int[] {1}).etag();
        kv.update("slots", int[].class, slots -> slots);
        assertThat(kv.getEntry("slots").orElseThrow().etag()).isEqualTo(etag);

        kv.update("slots", int[].class, slots -> {
            slots[0]++;
            return slots;
        });
        assertThat(kv.get("slots")).contains("[2]");
        assertThat(kv.update("slots", int[].class, slots -> null)).isNull();
        assertThat(kv.get("slots")).isEmpty();
    }

    @Test
    void what_the_function_of_an_update_throws_reaches_the_caller() {
        RuntimeException own = new ArithmeticException();
        assertThatThrownBy(() -> kv.update("sum", Long.class, sum -> {
                    throw own;
                }))
                .isSameAs(own);
    }

    @Test
    void stages_and_the_function_of_an_update_may_block_on_the_client() throws Exception {
        kv.put("source", "a");
        CompletionStage<String> both = kv.async()
                .update("copy", String.class, none -> kv.get("source").orElseThrow())
                .thenApply(copied -> copied + kv.get("copy").orElseThrow());
        assertThat(TestNode.result(both)).isEqualTo("aa");
        assertThatThrownBy(() -> TestNode.result(kv.async().put("copy", "b", WriteOptions.DEFAULT.ifAbsent())))
                .cause()
                .isInstanceOf(ConditionFailedException.class);
    }

    @Test
    void the_refusal_of_a_rate_limit_is_a_decision() throws Exception {
        RateLimitOptions two = RateLimitOptions.DEFAULT.burst(3).cost(2);
        assertThat(kv.rateLimit("limit", 1, HOUR, two))
                .isEqualTo(new RateLimitDecision(true, 1, Duration.ZERO, HOUR.multipliedBy(2)));
        RateLimitDecision refused = TestNode.result(kv.async().rateLimit("limit", 1, HOUR, two));
        assertThat(refused.allowed()).isFalse();
        assertThat(refused.retryAfter()).isBetween(HOUR.dividedBy(2), HOUR);
        assertThat(refused.resetAfter()).isEqualTo(refused.retryAfter().plus(HOUR));

        List<Outcome> outcomes = kv.batch(List.of(
                Operation.rateLimit("limit", 1, HOUR, two),
                Operation.rateLimit("limit", 1, HOUR, two.cost(1)),
                Operation.put("limit", "text")));
        assertThat(outcomes).allMatch(Outcome::succeeded);
        assertThat(outcomes.subList(0, 2))
                .extracting(outcome -> outcome.decision().allowed())
                .containsExactly(false, true);
        assertThatThrownBy(() -> kv.rateLimit("limit", 1, HOUR))
                .isInstanceOfSatisfying(RejectedException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo("not_a_rate_limit"));
    }

    @Test
    void a_bounded_add_is_refused_with_the_end_of_its_window() {
        AddOptions twoAnHour = AddOptions.DEFAULT.max(2).ttl(HOUR);
        assertThat(kv.add("calls", 2, twoAnHour)).isEqualTo(2);
        Optional<Instant> end = kv.getEntry("calls").orElseThrow().expires();
        assertThatThrownBy(() -> kv.add("calls", 1, twoAnHour))
                .isInstanceOfSatisfying(ConditionFailedException.class, refusal -> {
                    assertThat(refusal.value()).hasValue(2);
                    assertThat(refusal.expires()).isPresent().isEqualTo(end);
                });
        assertThat(kv.add("calls", -1)).isEqualTo(1);
        assertThat(kv.get("calls", Long.class)).contains(1L);

        kv.put("name", "Ada");
        assertThatThrownBy(() -> kv.add("name", 1))
                .isInstanceOfSatisfying(RejectedException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo("not_a_number"));
    }

    @Test
    void a_value_is_taken_once() {
        kv.put("voucher", new Order("tea", 1));
        assertThat(kv.take("voucher", Order.class)).contains(new Order("tea", 1));
        assertThat(kv.take("voucher")).isEmpty();
    }

    @Test
    void each_operation_of_a_batch_has_its_own_outcome() {
        List<Outcome> outcomes = kv.batch(List.of(
                Operation.put("b", new Order("tea", 1), HOUR),
                Operation.put("b", "again", WriteOptions.DEFAULT.ifAbsent()),
                Operation.get("b"),
                Operation.delete("b"),
                Operation.get("b")));

        assertThat(outcomes).map(Outcome::succeeded).containsExactly(true, false, true, true, true);
        assertThat(outcomes.get(0).entry().orElseThrow().expires()).isPresent();
        assertThatThrownBy(outcomes.get(1)::entry).isInstanceOf(ConditionFailedException.class);
        assertThat(outcomes.get(2).entry().orElseThrow().as(Order.class)).isEqualTo(new Order("tea", 1));
        assertThat(outcomes.get(4).entry()).isEmpty();
    }

    @Test
    void a_batch_adds_and_takes() {
        List<Outcome> outcomes =
                kv.batch(List.of(Operation.add("n", 5, AddOptions.DEFAULT), Operation.take("n"), Operation.take("n")));
        assertThat(outcomes)
                .map(outcome -> outcome.entry().map(entry -> entry.as(Long.class)))
                .containsExactly(Optional.of(5L), Optional.of(5L), Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000, 1001})
    void a_stream_has_every_key_once_wherever_its_pages_end(int count) {
        String prefix = "many" + count + ":";
        List<String> keys =
                IntStream.range(0, count).mapToObj(i -> prefix + (10_000 + i)).toList();
        kv.batch(keys.stream().map(key -> Operation.put(key, key)).toList());

        assertThat(kv.keys(prefix).toList()).isEqualTo(keys);
        assertThat(kv.entries(prefix).map(Entry::text).toList()).isEqualTo(keys);
        assertThat(kv.count(prefix)).isEqualTo(count);
    }

    @Test
    void pages_have_keys_and_directories() {
        Stream.of("dir/a", "dir/b/1", "dir/b/2", "dir/c").forEach(key -> kv.put(key, "x"));
        ListOptions two = ListOptions.prefix("dir/").delimiter("/").limit(2);

        Page first = kv.list(two);
        assertThat(kv.list(two.from("dir/c")).keys()).containsExactly("dir/c");
        assertThat(first.keys()).containsExactly("dir/a");
        assertThat(first.prefixes()).containsExactly("dir/b/");
        assertThatThrownBy(first.entries().get(0)::text).hasMessageContaining("did not request values");

        Page last = kv.list(two.values().after(first.next().orElseThrow()));
        assertThat(last.entries()).map(entry -> entry.key() + entry.text()).containsExactly("dir/cx");
        assertThat(last.next()).isEmpty();
    }

    @Test
    void siblings_are_shown_and_replaced_with_their_context(@TempDir Path directory) {
        try (TestNode keeping = new TestNode(directory, "conflicts=siblings");
                Kvorum client = keeping.client().build()) {
            client.put("cart", "tea");
            assertThat(client.put("cart", "milk").siblings()).hasSize(2);
            assertThatThrownBy(() -> client.get("cart")).hasMessageContaining("2 siblings");

            Entry both = client.getEntry("cart").orElseThrow();
            assertThat(both.siblings()).map(Value::text).containsExactlyInAnyOrder("tea", "milk");
            client.put("cart", "tea and milk", WriteOptions.DEFAULT.context(both.context()));
            assertThat(client.get("cart")).contains("tea and milk");
        }
    }

    @Test
    void the_quorums_of_the_client_hold_where_a_call_names_none() {
        try (Kvorum demanding = node.client().r("2").w("2").build()) {
            assertThatThrownBy(() -> demanding.get("q")).isInstanceOf(RejectedException.class);
            assertThatThrownBy(() -> demanding.put("q", "x")).isInstanceOf(RejectedException.class);
            assertThat(demanding.batch(List.of(Operation.get("q"), Operation.put("q", "x"), Operation.delete("q"))))
                    .hasSize(3)
                    .noneMatch(Outcome::succeeded);

            demanding.put("q", "x", WriteOptions.DEFAULT.w(1));
            assertThat(demanding.getEntry("q", ReadOptions.DEFAULT.r(1))).isPresent();
        }
    }

    @Test
    void the_listener_hears_of_each_call_and_cannot_spoil_it() throws Exception {
        List<String> heard = new CopyOnWriteArrayList<>();
        CallListener listener = (operation, took, failure) -> {
            heard.add(
                    operation + (failure == null ? "" : " " + failure.getClass().getSimpleName()));
            throw new IllegalStateException("a broken listener");
        };
        try (Kvorum timed = node.client().listener(listener).build()) {
            assertThat(timed.health().details()).containsEntry("id", "node1");
            assertThat(TestNode.result(timed.async().get("unset"))).isEmpty();
            assertThatThrownBy(() -> timed.get("")).isInstanceOf(RejectedException.class);
        }
        assertThat(heard).containsExactly("health", "get", "get RejectedException");
    }

    @Test
    void an_update_keeps_the_form_of_the_value() {
        Value one = Value.ofJson("[1]");
        assertThat(updated(one, String.class, old -> "[2]")).isEqualTo(Value.ofJson("[2]"));
        assertThat(updated(one, byte[].class, old -> old)).isEqualTo(one);
        assertThat(updated(one, String.class, old -> "no JSON").isJson()).isFalse();
        assertThat(updated("1", Long.class, old -> old + 1)).isEqualTo(Value.ofJson("\"2\""));
        assertThat(updated("a", byte[].class, old -> new byte[] {'b'})).isEqualTo(Value.ofJson("\"b\""));

        Value typed = Value.ofBytes(new byte[] {'1'}, "text/csv");
        assertThat(List.of(
                        updated(typed, byte[].class, old -> new byte[] {'2'}),
                        updated(typed, String.class, old -> "2"),
                        updated(typed, Long.class, old -> 2L)))
                .containsOnly(Value.ofBytes(new byte[] {'2'}, "text/csv"));
        assertThat(updated(typed, Value.class, old -> one)).isEqualTo(one);
    }

    @Test
    void an_update_of_a_tree_rounds_no_decimal_that_it_leaves_alone() {
        String json = "{\"é\":19.90,\"rates\":[0.12345678901234567890,1e2],\"n\":1.50}";
        assertThat(updated(Value.ofJson(json), ObjectNode.class, old -> old.put("n", 2.5))
                        .text())
                .isEqualTo(json.replace("1.50", "2.5"));
    }

    @Test
    void an_update_keeps_the_members_that_its_type_does_not_know() {
        String json = "{\"item\":\"tea\",\"paid\":true,\"count\":2}";
        String more = json.replace('2', '3');
        UnaryOperator<Order> addOne = old -> new Order(old.item(), old.count() + 1);
        assertThat(updated(Value.ofJson(json), Order.class, addOne)).isEqualTo(Value.ofJson(more));
        assertThat(updated(json, Order.class, addOne)).isEqualTo(updated("", String.class, old -> more));

        String etag = kv.put("half", Value.ofJson("{\"count\": 2.5}")).etag();
        kv.update("half", Order.class, old -> old);
        assertThat(kv.getEntry("half").orElseThrow().etag()).isEqualTo(etag);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jackson-2.13", "jackson-3"})
    void an_update_keeps_unknown_members_with_an_old_and_a_new_jackson(String library) throws IOException {
        try (URLClassLoader application = OtherLibrariesIT.loader(library, Stream.empty());
                Kvorum own = node.client().json(JacksonCodec.find(application)).build()) {
            own.put(library, Value.ofJson("{\"count\":2,\"paid\":true}"));
            own.update(library, Order.class, old -> new Order("tea", 3));
            assertThat(own.get(library)).contains("{\"count\":3,\"paid\":true,\"item\":\"tea\"}");
        }
    }

    private static <T> Value updated(Object before, Class<T> type, UnaryOperator<T> change) {
        kv.put("form", before);
        kv.update("form", type, change);
        return kv.get("form", Value.class).orElseThrow();
    }

    @Test
    void a_flood_of_stages_that_wait_for_further_stages_ends_on_a_bounded_number_of_threads() throws Exception {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CompletableFuture<Void> gate = new CompletableFuture<>();
        UnaryOperator<String> blocking = none -> {
            threads.add(Thread.currentThread());
            gate.join();
            return kv.async().get("nothing").toCompletableFuture().join().orElse(null);
        };
        CompletableFuture<?>[] all = IntStream.range(0, 700)
                .mapToObj(i ->
                        kv.async().update("flood" + i, String.class, blocking).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        kv.lock("beside the flood").close();
        kv.mirror("flood").close();
        gate.complete(null);

        TestNode.result(CompletableFuture.allOf(all));
        assertThat(threads).hasSizeLessThanOrEqualTo(512);
    }

    @Test
    void only_stages_depend_on_the_executor_of_the_application() throws Exception {
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>(1);
        try (Kvorum own = node.client().executor(tasks::add).build()) {
            own.lock("without the executor").close();
            own.mirror("nothing").close();
            CompletionStage<Thread> completer = own.async().get("nothing").thenApply(none -> Thread.currentThread());
            TestNode.next(tasks).run();
            assertThat(TestNode.result(completer)).isSameAs(Thread.currentThread());

            tasks.add(() -> {});
            assertThat(TestNode.result(own.async().get("refused by the executor")))
                    .isEmpty();
        }
    }
}
