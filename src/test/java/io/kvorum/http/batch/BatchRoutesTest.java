package io.kvorum.http.batch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.ApiFixture;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.DetachedForm;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.RawHttp;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchRoutesTest {
    private static final String LINES = "application/x-ndjson";

    private static ApiFixture api;
    private static final Map<String, Versioned> STORED = new ConcurrentHashMap<>();

    @BeforeAll
    static void start() {
        api = ApiFixture.serving("limits.valueBytes=1000", "limits.batchBytes=100000", "quorum.n=3");
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @BeforeEach
    void storeWhatIsWritten() {
        STORED.clear();
        api.asked.clear();
        api.coordinator = BatchRoutesTest::coordinate;
    }

    private static Future<?> coordinate(Object message) {
        if (message instanceof ReadRequest read) {
            return Future.succeededFuture(
                    ApiFixture.read(read.key(), STORED.getOrDefault(read.key(), Versioned.empty())));
        }
        WriteRequest write = (WriteRequest) message;
        Versioned state = ApiFixture.state(ApiFixture.sibling("node1@00", 1, write.value()));
        STORED.put(write.key(), state);
        return Future.succeededFuture(ApiFixture.written(write.key(), state));
    }

    private static JsonArray array(RawHttp.Response answer) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.header("Content-Type")).isEqualTo("application/json");
        return new JsonArray(answer.text());
    }

    private static List<JsonObject> lines(RawHttp.Response answer) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.header("Content-Type")).isEqualTo(LINES + "; charset=utf-8");
        return answer.text().lines().map(JsonObject::new).toList();
    }

    private static List<Integer> statuses(List<JsonObject> answers) {
        return answers.stream().map(answer -> answer.getInteger("status")).toList();
    }

    private static void assertRefused(RawHttp.Response answer, int status, String detail) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
        assertThat(answer.json().getString("detail")).contains(detail);
        assertThat(api.asked).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "yes", "", "None", "False"})
    void a_batch_runs_whatever_its_headers_for_buffering_and_background_say(String text) {
        for (String header : List.of("X-Kvorum-Buffer", "X-Kvorum-Background")) {
            assertThat(statuses(lines(api.sendBody("POST", "/kv", "{\"key\":\"a\",\"value\":\"1\"}", header, text))))
                    .containsExactly(200);
        }
    }

    @Test
    void with_an_idempotency_key_only_the_adds_and_takes_without_an_id_are_refused() {
        String items = """
                {"op":"patch","key":"a","add":1}
                {"op":"delete","key":"b","take":true}
                {"key":"c","value":"1"}
                """;

        List<JsonObject> answers = lines(api.sendBody("POST", "/kv", items, "Idempotency-Key", "7"));

        assertThat(statuses(answers)).containsExactly(400, 400, 200);
        assertThat(answers.get(0).getString("detail")).contains("\"id\" in each item");
        assertThat(STORED).containsOnlyKeys("c");
    }

    @ParameterizedTest
    @ValueSource(ints = {DetachedForm.MIN_BYTES, 100_000})
    void a_large_value_follows_its_line_for_a_client_that_names_the_detached_form(int length) {
        String text = "\n".repeat(length);
        Value large = Value.text(text);
        STORED.put("large", ApiFixture.text(text));
        STORED.put("small", ApiFixture.text(text.substring(0, DetachedForm.MIN_BYTES - 1)));
        STORED.put("document", ApiFixture.state(ApiFixture.sibling("a@00", 1, Value.json("[" + text + "]"))));
        STORED.put(
                "siblings",
                ApiFixture.state(ApiFixture.sibling("a@00", 1, large), ApiFixture.sibling("b@00", 1, large)));
        String items = """
                {"op":"get","key":"small"}
                {"op":"get","key":"large"}
                {"op":"get","key":"document"}
                {"op":"get","key":"siblings"}
                {"op":"get","key":"nothing"}
                """;

        String inLines = api.sendBody("POST", "/kv", items, "X-Request-Id", "r").text();
        RawHttp.Response detached =
                api.sendBody("POST", "/kv", items, "X-Request-Id", "r", "Accept", LINES + ", " + DetachedForm.TYPE);

        String line = inLines.lines().toList().get(1) + "\n";
        String withoutValue = line.replace("\"value\":\"" + "\\n".repeat(text.length()) + "\"", "\"bytes\":" + length);
        assertThat(detached.header("Content-Type")).isEqualTo(DetachedForm.TYPE);
        String marker = new String(IntStream.range(0, 256).toArray(), 0, 256);
        assertThat(detached.body())
                .isEqualTo(inLines.replace(line, withoutValue + text + marker).getBytes(ISO_8859_1));
    }

    @Test
    void an_array_is_answered_in_its_order_as_single_requests_would_be() {
        JsonArray answers = array(api.sendBody("POST", "/kv", """
                [{"key":"a","value":"1"},
                 {"op":"get","key":"a","r":"one"},
                 {"op":"get","key":"nothing"},
                 {"op":"delete","key":"a","w":3},
                 {"op":"put","key":"b","valueBase64":"/w==","contentType":"image/png","returnBody":true}]
                """, "Content-Type", "application/json"));
        assertThat(answers.size()).isEqualTo(5);
        assertThat(answers.getJsonObject(0).getInteger("status")).isEqualTo(200);
        assertThat(answers.getJsonObject(0).getString("context")).isNotEmpty();
        assertThat(answers.getJsonObject(1).getString("value")).isEqualTo("1");
        assertThat(answers.getJsonObject(2).getString("code")).isEqualTo("not_found");
        assertThat(answers.getJsonObject(2).getString("key")).isEqualTo("nothing");
        assertThat(answers.getJsonObject(3).getBoolean("deleted")).isTrue();
        assertThat(answers.getJsonObject(4).getString("valueBase64")).isEqualTo("/w==");
        WriteRequest delete = api.asked.stream()
                .filter(WriteRequest.class::isInstance)
                .map(WriteRequest.class::cast)
                .filter(write -> write.value() == null)
                .findFirst()
                .orElseThrow();
        assertThat(delete.w()).isEqualTo(QuorumLevel.parse("3"));
    }

    @Test
    void a_key_with_several_values_has_the_status_300() {
        STORED.put(
                "a",
                ApiFixture.state(
                        ApiFixture.sibling("node1@00", 1, Value.text("x")),
                        ApiFixture.sibling("node2@00", 1, Value.text("y"))));
        JsonObject answer = array(api.sendBody("POST", "/kv", "[{\"op\":\"get\",\"key\":\"a\"}]"))
                .getJsonObject(0);
        assertThat(answer.getInteger("status")).isEqualTo(300);
        assertThat(answer.getJsonArray("siblings").size()).isEqualTo(2);
    }

    @Test
    void lines_are_answered_by_lines_however_they_end() {
        String body =
                "\ufeff{\"key\":\"ä\",\"value\":\"1\"}\r\n\r\n  \n{\"op\":\"get\",\"key\":\"ä\"}\n{\"key\":\"c\",\"value\":\"\"}";
        List<JsonObject> answers = lines(api.sendBody("POST", "/kv", body, "Content-Type", LINES));
        assertThat(statuses(answers)).containsExactly(200, 200, 200);
        assertThat(answers.get(1).getString("value")).isEqualTo("1");
    }

    @Test
    void a_document_of_several_lines_is_answered_in_one() {
        String document = "{\n \"a\": [\r\n1.0]}";
        assertThat(api.sendBody("PUT", "/kv/a?raw", document).status()).isEqualTo(200);
        String get = "{\"op\":\"get\",\"key\":\"a\"}";
        assertThat(api.sendBody("POST", "/kv", get, "Content-Type", LINES).text())
                .contains("\"value\":{  \"a\": [  1.0]},")
                .containsOnlyOnce("\n");
        assertThat(api.sendBody("POST", "/kv", "[" + get + "]", "Content-Type", "application/json")
                        .text())
                .contains(document);
    }

    @Test
    void a_bad_line_fails_alone_and_says_where_it_stands() {
        List<JsonObject> answers = lines(api.sendBody("POST", "/kv", """
                {"key":"a","value":"1"}

                {"key":"a","value":
                {"op":"get","key":"a","value":"1"}
                {"op":"steal","key":"a"}
                {"key":"","value":"1"}
                {"key":"b","value":"1","w":"most"}
                [1]
                {"key":"b","value":"1"}
                """, "Content-Type", LINES));
        assertThat(statuses(answers)).containsExactly(200, 400, 400, 400, 400, 400, 400, 200);
        assertThat(answers.get(1).getInteger("line")).isEqualTo(3);
        assertThat(answers.get(2).getString("detail")).contains("unknown field \"value\"");
        assertThat(answers.get(3).getString("detail")).contains("delete, get, patch, put", "steal");
        assertThat(answers.get(4).getString("code")).isEqualTo("invalid_key");
        assertThat(answers.get(5).getString("code")).isEqualTo("invalid_quorum");
        assertThat(answers.get(1).getString("outcome")).isEqualTo("not_applied");
    }

    @Test
    void a_line_that_is_too_long_fails_alone() {
        String body = "{\"key\":\"a\",\"value\":\"" + "x".repeat(72_000) + "\"}\n{\"key\":\"b\",\"value\":\""
                + "x".repeat(1_001) + "\"}\n{\"key\":\"c\",\"value\":\"1\"}\n";
        List<JsonObject> answers = lines(api.sendBody("POST", "/kv", body, "Content-Type", LINES));
        assertThat(statuses(answers)).containsExactly(413, 413, 200);
    }

    @Test
    void a_failure_of_one_item_is_its_own() {
        api.coordinator =
                message -> message instanceof WriteRequest write && write.key().equals("bad")
                        ? Future.failedFuture(new KvorumException(FailureCode.OUTCOME_UNKNOWN, "Too few replicas"))
                        : coordinate(message);
        JsonArray answers = array(api.sendBody(
                "POST",
                "/kv",
                "[{\"key\":\"a\",\"value\":\"1\"},{\"key\":\"bad\",\"value\":\"1\"},{\"key\":\"c\",\"value\":\"1\"}]"));
        assertThat(answers.getJsonObject(0).getInteger("status")).isEqualTo(200);
        assertThat(answers.getJsonObject(1).getInteger("status")).isEqualTo(504);
        assertThat(answers.getJsonObject(1).getString("outcome")).isEqualTo("unknown");
        assertThat(answers.getJsonObject(2).getInteger("status")).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[{\"key\":\"a\",\"value\":\"1\"},{\"key\":\"b\",\"value\"}]",
                "[{\"key\":\"a\",\"value\":\"1\"}",
                "[{\"key\":\"a\",\"value\":\"1\"}] x",
                "[{\"key\":\"a\",\"value\":\"1\"},]",
                "[{\"key\":\"a\",\"value\":\"1\"} {}]"
            })
    void nothing_of_a_broken_array_is_applied(String body) {
        assertRefused(api.sendBody("POST", "/kv", body, "Content-Type", "application/json"), 400, "(line 1, column");
    }

    @Test
    void an_item_of_an_array_that_is_no_object_fails_alone() {
        JsonArray answers = array(api.sendBody(
                "POST", "/kv", " [ 1 , \"a,]\\\"\" , [ {} , 2 ] , null,{\"key\":\"}\\\\\",\"value\":\"ä]\"} ] "));
        assertThat(answers.size()).isEqualTo(5);
        assertThat(answers.getJsonObject(3).getInteger("status")).isEqualTo(400);
        assertThat(answers.getJsonObject(4).getInteger("status")).isEqualTo(200);
        assertThat(api.lastAsked(WriteRequest.class).key()).isEqualTo("}\\");
    }

    @Test
    void options_in_the_query_hold_for_items_that_do_not_say_otherwise() {
        array(api.sendBody("POST", "/kv?w=all&r=one", """
                [{"key":"a","value":"1"},{"key":"b","value":"1","w":1},{"op":"get","key":"c"}]"""));
        assertThat(api.asked.stream()
                        .map(asked -> asked instanceof ReadRequest read ? read.r() : ((WriteRequest) asked).w())
                        .map(String::valueOf))
                .containsExactly("all", "1", "one");
    }

    @Test
    void an_empty_array_and_no_lines_have_no_answers() {
        assertThat(array(api.sendBody("POST", "/kv", "[ ]")).size()).isZero();
        assertThat(lines(api.sendBody("POST", "/kv", "\n", "Content-Type", LINES)))
                .isEmpty();
    }

    @Test
    void what_curl_calls_a_form_is_read_as_what_it_is() {
        String form = "application/x-www-form-urlencoded";
        assertThat(array(api.sendBody("POST", "/kv", " [{\"key\":\"a\",\"value\":\"1\"}]", "Content-Type", form))
                        .size())
                .isEqualTo(1);
        assertThat(lines(api.sendBody("POST", "/kv", "{\"key\":\"a\",\"value\":\"1\"}", "Content-Type", form)))
                .hasSize(1);
    }

    @Test
    void a_request_that_cannot_be_a_batch_is_refused_as_a_whole() {
        assertRefused(api.sendBody("POST", "/kv", "{\"key\":\"a\"}", "Content-Type", "application/json"), 400, "array");
        assertRefused(api.sendBody("POST", "/kv", "[]", "Content-Type", "text/plain"), 415, LINES);
        assertRefused(api.sendBody("POST", "/kv", "[]", "Content-Encoding", "gzip"), 415, "gzip");
        assertRefused(api.sendBody("POST", "/kv", "[]", "Accept", "text/html"), 406, "Accept");
        assertRefused(api.sendBody("POST", "/kv", "[]", "Origin", "http://page.example"), 403, "web page");
        assertRefused(api.sendBody("POST", "/kv?limit=1", "[]"), 400, "\"limit\"");
        assertRefused(
                api.sendBytes("POST", "/kv", "\ufeff[]".getBytes(UTF_16LE), "Content-Type", "application/json"),
                400,
                "UTF-16");
        assertRefused(api.sendBytes("POST", "/kv", new byte[] {'[', '"', (byte) 0xff, '"', ']'}), 400, "UTF-8");
        assertRefused(api.sendBody("POST", "/kv", " ".repeat(100_001)), 413, "100000");
    }

    @Test
    void items_of_one_key_take_effect_in_their_order_while_others_overtake() {
        List<Promise<Object>> held = new ArrayList<>();
        api.coordinator = message -> {
            if (message instanceof WriteRequest write && write.key().equals("slow") && held.isEmpty()) {
                Promise<Object> later = Promise.promise();
                held.add(later);
                return later.future().compose(now -> coordinate(message));
            }
            if (message instanceof ReadRequest read && read.key().equals("last")) {
                held.get(0).complete();
            }
            return coordinate(message);
        };
        JsonArray answers = array(api.sendBody("POST", "/kv", """
                [{"key":"slow","value":"1"},{"key":"slow","value":"2"},{"op":"get","key":"slow"},{"op":"get","key":"last"}]
                """));
        assertThat(answers.getJsonObject(2).getString("value")).isEqualTo("2");
        assertThat(api.asked.stream().map(BatchRoutesTest::keyOf)).containsExactly("slow", "last", "slow", "slow");
    }

    private static String keyOf(Object asked) {
        return asked instanceof ReadRequest read ? read.key() : ((WriteRequest) asked).key();
    }

    @Test
    void a_long_batch_is_answered_whole() {
        StringBuilder body = new StringBuilder();
        for (int i = 0; i < 3_000; i++) {
            body.append(i % 3 == 2 ? "{}" : "{\"key\":\"k" + i + "\",\"value\":\"v\"}")
                    .append('\n');
        }
        List<JsonObject> answers =
                lines(api.sendBytes("POST", "/kv", body.toString().getBytes(UTF_8)));
        assertThat(answers).hasSize(3_000);
        for (int i = 0; i < 3_000; i++) {
            assertThat(answers.get(i).getString("key")).isEqualTo(i % 3 == 2 ? null : "k" + i);
        }
        assertThat(api.admission.requests()).isZero();
    }

    private static String chunk(String text) {
        return Integer.toHexString(text.getBytes(UTF_8).length) + "\r\n" + text + "\r\n";
    }

    private static String opened() {
        return "POST /kv HTTP/1.1\r\nHost: localhost\r\nContent-Type: " + LINES
                + "\r\nTransfer-Encoding: chunked\r\n\r\n";
    }

    @Test
    void a_client_may_read_answers_before_it_sends_more() {
        try (RawHttp client = api.connect()) {
            client.write(opened() + chunk("{\"key\":\"a\",\"value\":\"1\"}\n{\"op\":\"get\",\"key\":"));
            assertThat(client.readHead().status()).isEqualTo(200);
            assertThat(new JsonObject(new String(client.readChunk(), UTF_8)).getString("key"))
                    .isEqualTo("a");
            client.write(chunk("\"a\"}") + chunk("\n"));
            assertThat(new JsonObject(new String(client.readChunk(), UTF_8)).getString("value"))
                    .isEqualTo("1");
            client.write("0\r\n\r\n");
            assertThat(client.readChunk()).isEmpty();
            client.write("GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n");
            assertThat(client.read().status()).isEqualTo(200);
        }
    }

    @Test
    void a_body_that_breaks_off_ends_the_batch_without_its_last_half_line() {
        try (RawHttp client = api.connect()) {
            client.write(opened() + chunk("{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"1\"}"));
            assertThat(client.readHead().status()).isEqualTo(200);
        }
        await().until(() -> api.admission.requests() == 0);
        assertThat(STORED).containsOnlyKeys("a");
        assertThat(api.admission.bodies().reservedBytes()).isZero();
    }

    @Test
    void a_client_that_does_not_go_on_is_told_why_and_its_connection_ends() {
        try (ApiFixture impatient = ApiFixture.paused(
                        "quorum.peerTimeoutMs=500",
                        "quorum.timeoutMs=500",
                        "quorum.maxTimeoutMs=500",
                        "http.idleTimeoutMs=1000");
                RawHttp client = impatient.connect()) {
            impatient.coordinator = BatchRoutesTest::coordinate;
            client.write(opened() + chunk("{\"key\":\"a\",\"value\":\"1\"}\n"));
            await().until(() -> !impatient.asked.isEmpty());
            impatient.clock.resume();
            RawHttp.Response answer = client.read();
            assertThat(answer.isComplete()).isFalse();
            List<JsonObject> lines = answer.text().lines().map(JsonObject::new).toList();
            assertThat(lines.get(0).getInteger("status")).isEqualTo(200);
            assertThat(lines.get(1).getJsonObject("error").getString("code")).isEqualTo("request_timeout");
            await().until(() -> impatient.admission.requests() == 0);
        }
    }

    @Test
    void lines_may_be_longer_together_than_any_other_body() {
        String line = "{\"key\":\"a\",\"value\":\"" + "x".repeat(900) + "\"}\n";
        List<JsonObject> answers = lines(api.sendBody("POST", "/kv", line.repeat(1_000), "Content-Type", LINES));
        assertThat(answers).hasSize(1_000).allMatch(answer -> answer.getInteger("status") == 200);
        // The client can have the last line before the server has seen its write complete.
        await().until(() -> api.admission.bodies().reservedBytes() == 0);
    }
}
