package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.Outcome;
import io.kvorum.testing.Futures;
import io.kvorum.version.Dot;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What every {@link KvClient} does, whatever carries it. */
abstract class KvClientContract {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofHours(1);

    abstract KvClient client();

    /** Makes a call with a further client of the node. Its timeout expires only after the request has arrived. */
    abstract <T> Future<T> timingOut(Duration timeout, Function<KvClient, Future<T>> call);

    abstract FakeStore store();

    @Test
    void text_comes_back_with_its_version_and_evidence() {
        PutResult put = await(client().put("hello", "wörld"));
        GetResult got = await(client().get("hello"));

        assertThat(put.key()).isEqualTo("hello");
        assertThat(put.siblings()).isEmpty();
        assertThat(put.replicas()).isEqualTo(new Replicas(3, 2, 3, 2, List.of("node1", "node3"), true));
        assertThat(got.found()).isTrue();
        assertThat(got.conflicting()).isFalse();
        assertThat(got.text()).isEqualTo("wörld");
        assertThat(got.value()).isEqualTo(Value.text("wörld"));
        assertThat(got.clock()).isEqualTo(put.clock()).containsKey("node1@0123456789abcdef");
        assertThat(got.timestamp()).isEqualTo(put.timestamp()).startsWith("1763846033123.");
        assertThat(got.context()).isEqualTo(put.context());
        assertThat(got.replicas()).isEqualTo(new Replicas(3, 2, 2, 2, List.of("node1", "node2"), true));
        assertThat(got.answer().getString("value")).isEqualTo("wörld");
    }

    @Test
    void an_answer_cannot_be_changed_through_its_copy() {
        await(client().put("k", "v"));
        GetResult got = await(client().get("k"));
        got.answer().clear();
        assertThat(got.answer().getString("value")).isEqualTo("v");
    }

    @Test
    void bytes_come_back_with_their_type() {
        byte[] everyByte = new byte[256];
        for (int i = 0; i < everyByte.length; i++) {
            everyByte[i] = (byte) i;
        }
        assertThat(roundTrip(new Value(everyByte, "image/png"))).isEqualTo(new Value(everyByte, "image/png"));
        assertThat(roundTrip(new Value(everyByte, null))).isEqualTo(new Value(everyByte, "application/octet-stream"));
    }

    @Test
    void typed_text_and_json_and_nothing_keep_bytes_and_type() {
        byte[] json = "{\"value\":1}".getBytes(StandardCharsets.UTF_8);
        for (String type : List.of("text/plain; charset=utf-8", "application/json", "Application/JSON;v=1")) {
            assertThat(roundTrip(new Value(json, type))).isEqualTo(new Value(json, type));
        }
        assertThat(roundTrip(Value.text(""))).isEqualTo(Value.text(""));
        assertThat(roundTrip(new Value(new byte[0], "text/plain"))).isEqualTo(new Value(new byte[0], "text/plain"));
    }

    @Test
    void documents_come_back_as_documents() {
        JsonObject document =
                new JsonObject().put("a", new JsonArray().add(1).addNull().add(1.5));
        await(client().put("k", document));
        GetResult got = await(client().get("k"));
        assertThat(got.json()).isEqualTo(document);
        assertThat(got.text()).isEqualTo(document.encode());
        assertThat(got.value()).isEqualTo(Value.json(document.encode()));
        for (String json : List.of("[]", "null", "true", "-1", "{\"value\":{\"value\":2}}")) {
            assertThat(roundTrip(Value.json(json))).isEqualTo(Value.json(json));
        }
        PutOptions options = PutOptions.DEFAULT.context("token").returnBody(true);
        PutResult put = await(client().put("k", Value.json("[7]"), options));
        assertThat(put.siblings()).extracting(SiblingView::value).containsExactly(Value.json("[7]"));
        assertThat(store().lastRequest.getString("context")).isEqualTo("token");
    }

    @Test
    void text_that_is_json_can_be_read_as_json_and_nothing_else_can() {
        await(client().put("k", "{\"a\":1}"));
        assertThat(await(client().get("k")).json()).isEqualTo(new JsonObject().put("a", 1));
        await(client().put("k", Value.json("[1]"), PutOptions.DEFAULT));
        GetResult array = await(client().get("k"));
        assertThatThrownBy(array::json)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("not a JSON object");
    }

    @Test
    void a_buffer_comes_back_as_bytes_also_when_it_is_text() {
        await(client().put("k", Buffer.buffer("text")));
        assertThat(await(client().get("k")).value())
                .isEqualTo(new Value("text".getBytes(StandardCharsets.UTF_8), "application/octet-stream"));
    }

    private Value roundTrip(Value value) {
        await(client().put("value", value, PutOptions.DEFAULT));
        return await(client().get("value")).value();
    }

    @Test
    void an_absent_key_is_an_answer_without_context() {
        GetResult got = await(client().get("never written"));
        assertThat(got.key()).isEqualTo("never written");
        assertThat(got.found()).isFalse();
        assertThat(got.siblings()).isEmpty();
        assertThat(got.context()).isNull();
        assertThatThrownBy(got::value).isInstanceOf(NoSuchElementException.class);
    }

    @Test
    void a_deleted_key_is_absent_and_keeps_its_context() {
        await(client().put("gone", "v"));
        DeleteResult deleted = await(client().delete("gone"));
        GetResult got = await(client().get("gone"));
        assertThat(got.found()).isFalse();
        assertThat(got.context()).isNotNull().isEqualTo(deleted.context());
        assertThat(deleted.replicas().names()).containsExactly("node1", "node3");
    }

    @Test
    void deleting_an_absent_key_succeeds() {
        assertThat(await(client().delete("never there")).key()).isEqualTo("never there");
    }

    @Test
    void read_options_reach_the_node() {
        await(client().get("k", GetOptions.DEFAULT.r("quorum").timeout(Duration.ofSeconds(20))));
        assertThat(store().lastRequest.getString("r")).isEqualTo("quorum");
        assertThat(store().lastRequest.getInteger("timeoutMs")).isBetween(1, 18_000);

        await(client().get("k"));
        assertThat(store().lastRequest.fieldNames()).containsExactly("key");
    }

    @Test
    void write_options_reach_the_node() {
        PutOptions options = PutOptions.DEFAULT
                .w(2)
                .timeout(Duration.ofSeconds(20))
                .context("token")
                .returnBody(true);
        PutResult put = await(client().put("k", Value.text("v"), options));
        JsonObject request = store().lastRequest;
        assertThat(request.getString("w")).isEqualTo("2");
        assertThat(request.getInteger("timeoutMs")).isBetween(1, 18_000);
        assertThat(request.getString("context")).isEqualTo("token");
        assertThat(put.siblings()).extracting(SiblingView::value).containsExactly(Value.text("v"));

        await(client().delete("k", DeleteOptions.DEFAULT.w("all").context("other")));
        assertThat(store().lastRequest.getString("w")).isEqualTo("all");
        assertThat(store().lastRequest.getString("context")).isEqualTo("other");
    }

    @Test
    void a_value_ends_after_a_time_or_at_a_moment_and_that_can_be_changed() {
        Instant end = Instant.parse(FakeStore.END);
        await(client().put("k", Value.text("v"), PutOptions.DEFAULT.ttl(Duration.ofMinutes(10))));
        assertThat(store().lastRequest.getString("ttl")).isEqualTo("600000ms");
        assertThat(await(client().get("k")).expires()).isNull();
        await(client().put("k", new Value(new byte[] {-1}, "a/b"), PutOptions.DEFAULT.expires(end)));
        assertThat(store().lastRequest.getString("expires")).isEqualTo(FakeStore.END);
        assertThat(await(client().get("k")).expires()).isEqualTo(end);

        assertThat(await(client().expire("k", Duration.ofSeconds(90))).expires())
                .isEqualTo(end);
        assertThat(store().lastRequest.getString("ttl")).isEqualTo("90000ms");
        assertThat(await(client().expire("k", PutOptions.DEFAULT.w("all"))).expires())
                .isNull();
        assertThat(store().lastRequest.getString("ttl")).isEqualTo("none");
        assertThat(store().lastRequest.getString("w")).isEqualTo("all");
        assertThat(awaitFailure(client().expire("absent", Duration.ofSeconds(1)), RejectedException.class)
                        .codeText())
                .isEqualTo("not_found");
    }

    @Test
    void a_context_of_any_length_reaches_the_node() {
        String longest = "x".repeat(16 * 1024);
        await(client().put("k", Value.text("v"), PutOptions.DEFAULT.context(longest)));
        assertThat(store().lastRequest.getString("context")).isEqualTo(longest);
        await(client().put("k", new Value(new byte[] {-1}, null), PutOptions.DEFAULT.context(longest)));
        assertThat(store().lastRequest.getString("context")).isEqualTo(longest);
        await(client().put("k", new Value(new byte[] {1}, "image/png"), PutOptions.DEFAULT.context(longest)));
        assertThat(store().lastRequest.getString("context")).isEqualTo(longest);
        assertThat(await(client().get("k")).value()).isEqualTo(new Value(new byte[] {1}, "image/png"));
        await(client().delete("k", DeleteOptions.DEFAULT.context(longest)));
        assertThat(store().lastRequest.getString("context")).isEqualTo(longest);
    }

    @Test
    void several_siblings_are_shown_and_never_chosen_from() {
        store().conflict("cart");
        GetResult got = await(client().get("cart"));
        assertThat(got.found()).isTrue();
        assertThat(got.conflicting()).isTrue();
        assertThat(got.context()).isEqualTo("ctx-siblings");
        assertThat(got.siblings())
                .containsExactly(
                        new SiblingView(Value.text("one"), "1763846033121.00000", Optional.of(new Dot("a@1", 1))),
                        new SiblingView(
                                new Value(new byte[] {-1}, "image/png"),
                                "1763846033122.00000",
                                Optional.of(new Dot("a@1", 2))),
                        new SiblingView(null, "1763846033123.00000", Optional.of(new Dot("a@1", 3))));
        assertThat(got.siblings().get(2).tombstone()).isTrue();
        assertThatThrownBy(got::text).isInstanceOf(IllegalStateException.class).hasMessageContaining("2 siblings");
    }

    @Test
    void text_of_bytes_that_are_none_is_refused() {
        await(client().put("bytes", new Value(new byte[] {-1}, null), PutOptions.DEFAULT));
        GetResult got = await(client().get("bytes"));
        assertThatThrownBy(got::text).isInstanceOf(IllegalStateException.class).hasMessageContaining("UTF-8");
    }

    @ParameterizedTest
    @EnumSource(FailureCode.class)
    void a_failed_write_tells_whether_it_may_have_been_applied(FailureCode code) {
        KvClientException failed = awaitFailure(client().put("!" + code.code(), "v"), KvClientException.class);
        assertThat(failed.code()).contains(code);
        assertThat(failed.codeText()).isEqualTo(code.code());
        assertThat(failed.status()).isEqualTo(code.status());
        assertThat(failed.detail()).isEqualTo("Detail of " + code.code());
        assertThat(failed.requestId()).contains("request-7");
        if (code.outcome() == Outcome.UNKNOWN) {
            assertThat(failed).isInstanceOf(UnknownOutcomeException.class);
        } else if (code == FailureCode.PRECONDITION_FAILED) {
            assertThat(failed).isInstanceOf(ConditionFailedException.class);
        } else if (code.status() == 409) {
            assertThat(failed).isInstanceOf(ConflictException.class);
        } else {
            assertThat(failed).isInstanceOf(code.retryable() ? UnavailableException.class : RejectedException.class);
        }
        assertThat(failed.retryable()).isEqualTo(failed instanceof UnavailableException);
    }

    @ParameterizedTest
    @EnumSource(value = FailureCode.class, mode = EnumSource.Mode.EXCLUDE, names = "NOT_FOUND")
    void a_failed_read_never_has_an_unknown_outcome(FailureCode code) {
        KvClientException failed = awaitFailure(client().get("!" + code.code()), KvClientException.class);
        assertThat(failed.code()).contains(code);
        assertThat(failed).isNotInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void a_code_of_a_newer_server_is_kept_as_text() {
        UnavailableException failed = awaitFailure(client().put(FakeStore.FUTURE, "v"), UnavailableException.class);
        assertThat(failed.code()).isEmpty();
        assertThat(failed.codeText()).isEqualTo("code_of_the_future");
        assertThat(failed.detail()).isEqualTo("Something new went wrong");
    }

    @Test
    void silence_leaves_a_write_unknown_and_a_read_unavailable() {
        UnknownOutcomeException put = awaitFailure(
                timingOut(LONG, kv -> kv.put(FakeStore.SILENCE, Value.text("v"), PutOptions.DEFAULT.timeout(SHORT))),
                UnknownOutcomeException.class);
        assertThat(put.code()).contains(FailureCode.OUTCOME_UNKNOWN);
        assertThat(put.status()).isZero();
        assertThat(put).hasMessageContaining("The write was sent and may or may not have been applied");
        awaitFailure(
                timingOut(LONG, kv -> kv.delete(FakeStore.SILENCE, DeleteOptions.DEFAULT.timeout(SHORT))),
                UnknownOutcomeException.class);
        UnavailableException get = awaitFailure(
                timingOut(LONG, kv -> kv.get(FakeStore.SILENCE, GetOptions.DEFAULT.timeout(SHORT))),
                UnavailableException.class);
        assertThat(get.code()).contains(FailureCode.UNAVAILABLE);
    }

    @Test
    void an_answer_that_makes_no_sense_leaves_a_write_unknown_and_a_read_unavailable() {
        awaitFailure(client().put(FakeStore.GARBAGE, "v"), UnknownOutcomeException.class);
        awaitFailure(client().delete(FakeStore.GARBAGE), UnknownOutcomeException.class);
        awaitFailure(client().get(FakeStore.GARBAGE), UnavailableException.class);
    }

    @Test
    void no_two_strange_keys_alias() {
        List<String> keys = List.of(
                "..", ".", "../..", "a/b", "a//b", "/", "a/../b", "%00", "\u0000", "%2F", "%", "+", " ", "a b", "a+b",
                "?", "#", "a?w=all", "a&b=c", ";", "@", ":", "🙂", "é", "e\u0301", "\r\n", "~_-", "\\", "\"", "\uFFFD");
        for (String key : keys) {
            await(client().put(key, "value of " + key));
        }
        for (String key : keys) {
            GetResult got = await(client().get(key));
            assertThat(got.key()).isEqualTo(key);
            assertThat(got.text()).isEqualTo("value of " + key);
        }
    }

    @Test
    void what_cannot_be_a_key_or_context_or_type_is_rejected_before_it_is_sent() {
        store().lastRequest = null;
        for (String key : List.of("", "\uD83D", "a\uDE42")) {
            RejectedException failed = awaitFailure(client().get(key), RejectedException.class);
            assertThat(failed.code()).contains(FailureCode.INVALID_KEY);
            awaitFailure(client().put(key, "v"), RejectedException.class);
            awaitFailure(client().delete(key), RejectedException.class);
        }
        awaitFailure(client().delete("k", DeleteOptions.DEFAULT.context("a\r\nb")), RejectedException.class);
        awaitFailure(client().put("k", new Value(new byte[0], "a\r\nb"), PutOptions.DEFAULT), RejectedException.class);
        assertThat(store().lastRequest).isNull();
    }

    @Test
    void a_page_of_keys_tells_where_the_next_begins() {
        for (String key : List.of("user:1", "user:2", "user:3", "user:4", "use", "userx", "user:é")) {
            await(client().put(key, "v of " + key));
        }
        KeyPage first = await(client().list(ListOptions.of("user:").limit(2)));
        assertThat(first.entries()).extracting(KeyEntry::key).containsExactly("user:1", "user:2");
        assertThat(first.next()).isEqualTo("user:2");
        KeyEntry entry = first.entries().get(0);
        assertThat(entry.bytes()).isEqualTo(11);
        assertThat(entry.timestamp()).startsWith("1763846033123.");
        assertThat(entry.expires()).isNull();
        assertThatThrownBy(entry::value).isInstanceOf(NoSuchElementException.class);

        KeyPage last =
                await(client().list(ListOptions.of("user:").after("user:2").limit(9)));
        assertThat(last.entries()).extracting(KeyEntry::key).containsExactly("user:3", "user:4", "user:é");
        assertThat(last.next()).isNull();
        assertThat(await(client().count("user:"))).isEqualTo(5);
        assertThat(await(client().count(""))).isEqualTo(7);
    }

    @Test
    void a_directory_has_its_prefixes_beside_the_keys_of_a_page_and_among_those_of_a_stream() {
        List.of("d/a", "d/b/1", "d/b/2", "d/c", "d/e/1").forEach(key -> await(client().put(key, "v")));
        ListOptions directory = ListOptions.of("d/").delimiter("/");

        KeyPage page = await(client().list(directory.limit(2)));
        assertThat(page.entries()).extracting(KeyEntry::key).containsExactly("d/a");
        assertThat(page.prefixes()).containsExactly("d/b/");
        assertThat(page.next()).isEqualTo("d/b/");
        assertThat(await(client().stream(directory.limit(3)).collect(Collectors.toList())))
                .extracting(entry -> entry.key() + " " + entry.isPrefix())
                .containsExactly("d/a false", "d/b/ true", "d/c false");
        assertThatThrownBy(() -> directory.delimiter("")).isInstanceOf(IllegalArgumentException.class);
        awaitFailure(client().list(directory.delimiter("\uD83D")), RejectedException.class);
    }

    @Test
    void a_page_holds_values_when_asked() {
        await(client().put("text", "v"));
        await(client().put("png", new Value(new byte[] {-1}, "image/png"), PutOptions.DEFAULT));
        KeyPage page = await(client().list(ListOptions.DEFAULT.values(true)));
        assertThat(page.entries())
                .extracting(KeyEntry::value)
                .containsExactly(new Value(new byte[] {-1}, "image/png"), Value.text("v"));
        assertThat(page.entries().get(0).contentType()).isEqualTo("image/png");
    }

    @Test
    void list_options_reach_the_node_whatever_their_characters() {
        String odd = "a&b=c %/\n+é";
        await(client().list(new ListOptions(odd, odd, 7, true, Duration.ofSeconds(20))));
        JsonObject request = store().lastRequest;
        assertThat(request.getString("prefix")).isEqualTo(odd);
        assertThat(request.getString("after")).isEqualTo(odd);
        assertThat(request.getInteger("limit")).isEqualTo(7);
        assertThat(request.getBoolean("values")).isTrue();
        assertThat(request.getInteger("timeoutMs")).isBetween(1, 18_000);
        awaitFailure(client().list(ListOptions.of("\uD83D")), RejectedException.class);
        awaitFailure(client().count("\uD83D"), RejectedException.class);
    }

    @Test
    void a_list_that_fails_or_makes_no_sense_is_no_empty_one() {
        assertThat(awaitFailure(client().list(ListOptions.of("!level_not_reached")), ConflictException.class)
                        .code())
                .contains(FailureCode.LEVEL_NOT_REACHED);
        awaitFailure(client().list(ListOptions.of(FakeStore.GARBAGE)), UnavailableException.class);
        awaitFailure(client().count(FakeStore.GARBAGE), UnavailableException.class);
    }

    @Test
    void a_stream_fetches_page_after_page_to_the_end_or_the_limit() {
        for (int i = 0; i < 2500; i++) {
            await(client().put("k" + i, "v"));
        }
        assertThat(keysOf(ListOptions.of("k")))
                .hasSize(2500)
                .doesNotHaveDuplicates()
                .isSorted();
        assertThat(keysOf(ListOptions.of("k").limit(2001))).hasSize(2001).isSorted();
        assertThat(keysOf(ListOptions.of("k").after("k998").limit(5))).containsExactly("k999");
        assertThat(keysOf(ListOptions.of("k").from("k998").limit(5))).containsExactly("k998", "k999");
        assertThat(keysOf(ListOptions.of("none"))).isEmpty();
    }

    private List<String> keysOf(ListOptions options) {
        return await(client().stream(options).collect(Collectors.mapping(KeyEntry::key, Collectors.toList())));
    }

    @Test
    void a_batch_has_an_outcome_for_each_request() {
        store().conflict("conflict");
        List<BatchOutcome> outcomes = await(client().batch(List.of(
                BatchRequest.put("a", "1"),
                BatchRequest.put("b", new Value(new byte[] {-1}, "image/png"), PutOptions.DEFAULT.w("all")),
                BatchRequest.get("a"),
                BatchRequest.get("b", GetOptions.DEFAULT.r(1)),
                BatchRequest.get("conflict"),
                BatchRequest.delete("a"),
                BatchRequest.get("a"),
                BatchRequest.put("", "no key"),
                BatchRequest.put("!overloaded", "x"),
                BatchRequest.put("!outcome_unknown", "x"),
                BatchRequest.put("json", new JsonObject().put("a", 1)),
                BatchRequest.get("json"))));
        assertThat(outcomes).hasSize(12);
        assertThat(outcomes.get(11).got().answer().getValue("value")).isEqualTo(new JsonObject().put("a", 1));
        assertThat(outcomes.get(0).put().context()).isNotEmpty();
        assertThat(outcomes.get(2).got().text()).isEqualTo("1");
        assertThat(outcomes.get(3).got().value()).isEqualTo(new Value(new byte[] {-1}, "image/png"));
        assertThat(outcomes.get(4).got().conflicting()).isTrue();
        assertThat(outcomes.get(5).deleted().key()).isEqualTo("a");
        assertThat(outcomes.get(6).got().found()).isFalse();
        assertThat(outcomes.get(7).failure()).isInstanceOf(RejectedException.class);
        assertThat(outcomes.get(8).failure()).isInstanceOf(UnavailableException.class);
        assertThat(outcomes.get(9).failure()).isInstanceOf(UnknownOutcomeException.class);
        assertThatThrownBy(() -> outcomes.get(9).put()).isSameAs(outcomes.get(9).failure());
        assertThat(await(client().batch(List.of()))).isEmpty();
    }

    @Test
    void a_batch_of_any_length_comes_back_in_its_order() {
        List<BatchRequest> requests = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            requests.add(BatchRequest.put("k" + i % 300, "v" + i));
        }
        requests.add(BatchRequest.put("large", "x".repeat(2_000_000)));
        requests.add(BatchRequest.get("k7"));
        List<BatchOutcome> outcomes = await(client().batch(requests));
        assertThat(outcomes).allMatch(BatchOutcome::succeeded).hasSize(1_002);
        assertThat(outcomes.get(999).key()).isEqualTo("k99");
        assertThat(outcomes.get(1_001).got().text()).isEqualTo("v907");
    }

    @Test
    void a_batch_that_nobody_answers_leaves_writes_unknown_and_sends_no_more() {
        List<BatchRequest> requests = new ArrayList<>(List.of(
                BatchRequest.put(FakeStore.SILENCE, Value.text("x"), PutOptions.DEFAULT.timeout(SHORT)),
                BatchRequest.get("a", GetOptions.DEFAULT.timeout(SHORT))));
        for (int i = 0; i < 256; i++) {
            requests.add(BatchRequest.put("later", Value.text("x"), PutOptions.DEFAULT.timeout(SHORT)));
        }
        // A batch waits at least for the client's own timeout.
        List<BatchOutcome> outcomes = await(timingOut(SHORT, kv -> kv.batch(requests)));
        assertThat(outcomes.get(0).failure()).isInstanceOf(UnknownOutcomeException.class);
        assertThat(outcomes.get(1).failure()).isInstanceOf(UnavailableException.class);
        assertThat(outcomes.get(257).failure()).isInstanceOf(UnavailableException.class);
        assertThat(outcomes.get(257).failure().retryable()).isTrue();
    }

    @Test
    void many_requests_at_once_each_get_their_own_answer() {
        List<Future<PutResult>> puts = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            puts.add(client().put("key " + i, "value " + i));
        }
        puts.forEach(Futures::await);
        for (int i = 0; i < 500; i++) {
            assertThat(await(client().get("key " + i)).text()).isEqualTo("value " + i);
        }
    }
}
