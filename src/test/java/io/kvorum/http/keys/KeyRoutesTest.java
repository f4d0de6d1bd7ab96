package io.kvorum.http.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.ApiFixture;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.RawHttp;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyRoutesTest {
    private static ApiFixture api;

    @BeforeAll
    static void start() {
        api = ApiFixture.paused("limits.valueBytes=1000", "quorum.n=3");
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @BeforeEach
    void storeNothing() {
        api.asked.clear();
        api.coordinator = message -> message instanceof ReadRequest read
                ? Future.succeededFuture(ApiFixture.read(read.key(), Versioned.empty()))
                : Future.succeededFuture(ApiFixture.written(
                        ((WriteRequest) message).key(),
                        ApiFixture.state(ApiFixture.sibling("node1@00", 1, ((WriteRequest) message).value()))));
    }

    private static void holds(Versioned versioned) {
        api.coordinator = message -> Future.succeededFuture(ApiFixture.read(((ReadRequest) message).key(), versioned));
    }

    private static void assertProblem(RawHttp.Response answer, int status, String code) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
        assertThat(answer.header("Content-Type")).isEqualTo("application/problem+json");
        assertThat(answer.json().getString("code")).isEqualTo(code);
        assertThat(answer.json().getInteger("status")).isEqualTo(status);
        assertThat(answer.json().getString("type")).isEqualTo("urn:kvorum:problem:" + code);
        assertThat(answer.json().getString("detail")).isNotEmpty();
        assertThat(answer.json().getString("requestId")).isEqualTo(answer.header("X-Request-Id"));
    }

    @ParameterizedTest
    @CsvSource({"PATCH, ?add=1, ''", "PATCH, '', '{\"add\":1}'", "DELETE, ?take=true, ''"})
    void an_add_or_take_with_an_idempotency_key_and_no_id_is_refused(String method, String query, String body) {
        RawHttp.Response answer = api.sendBody(method, "/kv/k" + query, body, "Idempotency-Key", "7");

        assertProblem(answer, 400, "invalid_request");
        assertThat(answer.json().getString("detail")).contains("Idempotency-Key", "id=");
        assertThat(api.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, '', '{\"value\":1}'",
        "DELETE, ?take=false, ''",
        "PATCH, ?ttl=1m, ''",
        "PATCH, ?add=1&id=1763846033123-abcdefgh, ''",
        "DELETE, ?take=true&id=1763846033123-abcdefgh, ''"
    })
    void other_writes_ignore_an_idempotency_key(String method, String query, String body) {
        api.sendBody(method, "/kv/k" + query, body, "Idempotency-Key", "7");

        assertThat(api.asked).singleElement().isInstanceOf(WriteRequest.class);
    }

    @Test
    void a_read_answers_with_the_value_and_its_evidence() {
        Versioned hello = ApiFixture.text("wörld");
        holds(hello);
        RawHttp.Response answer = api.send("GET", "/kv/hello", "X-Request-Id", "mine");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.header("Content-Type")).isEqualTo("application/json");
        assertThat(answer.header("Cache-Control")).isEqualTo("no-store");
        assertThat(answer.header("X-Request-Id")).isEqualTo("mine");
        String context = ContextToken.of(hello).encode("hello");
        assertThat(answer.header("X-Kvorum-Context")).isEqualTo(context);
        assertThat(answer.json())
                .isEqualTo(new JsonObject()
                        .put("key", "hello")
                        .put("value", "wörld")
                        .put("clock", new JsonObject().put("node1@00", 1))
                        .put("timestamp", "1763846033123.00007")
                        .put("context", context)
                        .put(
                                "replicas",
                                new JsonObject()
                                        .put("n", 3)
                                        .put("required", 2)
                                        .put("asked", 2)
                                        .put("answered", 2)
                                        .put(
                                                "answeredBy",
                                                new JsonArray().add("node1").add("node2"))
                                        .put("strict", true)));
    }

    @ParameterizedTest
    @CsvSource({
        "/kv/.., ..",
        "/kv/., .",
        "/kv//, /",
        "/kv//a, /a",
        "/kv/a/b, a/b",
        "/kv/a%2Fb, a/b",
        "/kv/a/../b, a/../b",
        "/kv/a/, a/",
        "/kv/%2E%2E, ..",
        "/kv/a+b, a+b",
        "/kv/%F0%9F%8D%93, 🍓",
        "/kv/%25, %",
        "/kv/a?r=1, a",
        "/kv/%3F?r=1, ?",
        "http://localhost/kv/x//y, x//y",
    })
    void keys_are_taken_from_the_raw_target(String target, String key) {
        assertThat(api.send("GET", target).json().getString("code")).isEqualTo("not_found");
        assertThat(api.lastAsked(ReadRequest.class).key()).isEqualTo(key);
    }

    @Test
    void a_key_with_a_zero_byte_is_a_key() {
        api.send("GET", "/kv/%00");
        assertThat(api.lastAsked(ReadRequest.class).key()).isEqualTo("\0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/kv/%zz", "/kv/%FF", "/kv/%", "/kv/\u00e9"})
    void bad_keys_are_refused(String target) {
        assertProblem(api.send("GET", target), 400, "invalid_key");
        assertProblem(api.sendBody("PUT", target, "{\"value\":\"x\"}"), 400, "invalid_key");
    }

    @Test
    void only_a_write_without_a_key_is_refused_for_a_read_without_one_lists_them() {
        assertProblem(api.sendBody("PUT", "/kv/", "{\"value\":\"x\"}"), 400, "invalid_key");
        assertProblem(api.send("DELETE", "/kv/?w=1"), 400, "invalid_key");
    }

    @Test
    void too_long_keys_are_refused() {
        assertProblem(api.send("GET", "/kv/" + "a".repeat(1025)), 400, "invalid_key");
        assertThat(api.send("GET", "/kv/" + "%41".repeat(1024)).status()).isEqualTo(404);
    }

    @Test
    void an_absent_key_is_404_and_a_deleted_one_hands_out_its_context() {
        RawHttp.Response never = api.send("GET", "/kv/a");
        assertProblem(never, 404, "not_found");
        assertThat(never.json().containsKey("context")).isFalse();
        assertThat(never.json().containsKey("outcome")).isFalse();
        assertThat(never.header("X-Kvorum-Context")).isNull();
        Versioned deleted = ApiFixture.state(ApiFixture.sibling("node1@00", 2, null));
        holds(deleted);
        RawHttp.Response gone = api.send("GET", "/kv/a");
        assertProblem(gone, 404, "not_found");
        assertThat(gone.json().getString("detail"))
                .as("an expired value looks like a deleted one here")
                .contains("deleted, or its value has expired");
        assertThat(gone.json().getString("context"))
                .isEqualTo(ContextToken.of(deleted).encode("a"))
                .isEqualTo(gone.header("X-Kvorum-Context"));
        assertThat(gone.json().getJsonObject("replicas").getInteger("answered")).isEqualTo(2);
    }

    @Test
    void bytes_that_are_some_kind_of_json_with_strange_parameters_can_be_read() {
        Value value = new Value(new byte[] {1}, "application/json; profile=http://x/y");
        holds(ApiFixture.state(ApiFixture.sibling("node1@00", 1, value)));
        RawHttp.Response answer = api.send("GET", "/kv/k", "Accept", "application/json");
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.json().getString("contentType")).isEqualTo("application/json; profile=http://x/y");
    }

    @Test
    void several_values_are_300_whatever_is_accepted() {
        holds(ApiFixture.state(
                ApiFixture.sibling("node1@00", 1, Value.text("a")),
                ApiFixture.sibling("node2@00", 1, new Value(new byte[] {-1}, "image/png")),
                ApiFixture.sibling("node3@00", 1, null)));
        RawHttp.Response answer = api.send("GET", "/kv/k", "Accept", "application/octet-stream");
        assertThat(answer.status()).isEqualTo(300);
        assertThat(answer.header("Content-Type")).isEqualTo("application/json");
        assertThat(answer.json().containsKey("value")).isFalse();
        JsonArray siblings = answer.json().getJsonArray("siblings");
        assertThat(siblings).hasSize(3);
        assertThat(siblings.getJsonObject(0).getBoolean("tombstone")).isTrue();
        assertThat(siblings.getJsonObject(1))
                .isEqualTo(new JsonObject()
                        .put("valueBase64", "/w==")
                        .put("contentType", "image/png")
                        .put("timestamp", "1763846033123.00007")
                        .put("dot", new JsonObject().put("actor", "node2@00").put("counter", 1)));
        assertThat(siblings.getJsonObject(2).getString("value")).isEqualTo("a");
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            delimiter = '|',
            value = {
                "- | application/json",
                "*/* | application/json",
                "application/json | application/json",
                "application/octet-stream | text/csv; x=1",
                "text/csv | text/csv; x=1",
                "text/* | text/csv; x=1",
                "text/csv, application/json;q=0.5 | text/csv; x=1",
                "text/csv;q=0.5, application/json | application/json",
                "text/html, */*;q=0.1 | application/json",
            })
    void the_accept_header_chooses_between_json_and_the_bytes(String accept, String type) {
        holds(ApiFixture.state(ApiFixture.sibling("node1@00", 1, new Value("a,b".getBytes(UTF_8), "text/csv; x=1"))));
        RawHttp.Response answer =
                accept == null ? api.send("GET", "/kv/k") : api.send("GET", "/kv/k", "Accept", accept);
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.header("Content-Type")).isEqualTo(type);
        if (type.startsWith("text")) {
            assertThat(answer.text()).isEqualTo("a,b");
            assertThat(answer.header("X-Content-Type-Options")).isEqualTo("nosniff");
            assertThat(answer.header("Content-Security-Policy")).isEqualTo("sandbox");
            assertThat(answer.header("X-Kvorum-Context")).isNotNull();
        } else {
            assertThat(answer.json().getString("contentType")).isEqualTo("text/csv; x=1");
            assertThat(answer.json().getString("value")).isEqualTo("a,b");
        }
    }

    private static final String JDK = "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2";
    private static final String FIREFOX =
            "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,*/*;q=0.8";
    private static final String CHROME = "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,"
            + "image/apng,*/*;q=0.8,application/signed-exchange;v=b3;q=0.7";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                FIREFOX + " | image/png | image/png",
                CHROME + " | image/png | image/png",
                CHROME + " | IMAGE/SVG+XML; x=y | IMAGE/SVG+XML; x=y",
                CHROME + " | text/csv | application/json",
                CHROME + " | application/octet-stream | application/json",
                JDK + " | image/png | application/json",
                JDK + " | image/jpeg | image/jpeg",
                "*/* | image/png | application/json",
            })
    void an_address_bar_shows_a_picture_and_programs_get_what_they_always_got(
            String accept, String stored, String answered) {
        holds(ApiFixture.state(ApiFixture.sibling("node1@00", 1, new Value(new byte[] {-1}, stored))));
        assertThat(api.send("GET", "/kv/k", "Accept", accept).header("Content-Type"))
                .isEqualTo(answered);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "text/plain | text/plain; charset=utf-8",
                "text/* | text/plain; charset=utf-8",
                "text/plain, application/json;q=0.5 | text/plain; charset=utf-8",
                "application/json, text/plain, */* | application/json",
                "text/plain, */* | application/json",
                "text/plain, application/octet-stream | application/octet-stream",
                CHROME + " | application/json",
                JDK + " | application/json",
            })
    void text_comes_as_text_to_those_who_like_it_better(String accept, String answered) {
        holds(ApiFixture.text("grün"));
        RawHttp.Response answer = api.send("GET", "/kv/k", "Accept", accept);
        assertThat(answer.header("Content-Type")).isEqualTo(answered);
        assertThat(answer.text()).contains("grün");
    }

    @Test
    void bytes_that_are_no_text_do_not_come_as_text() {
        holds(ApiFixture.state(ApiFixture.sibling("node1@00", 1, new Value(new byte[] {-1}, null))));
        assertProblem(api.send("GET", "/kv/k", "Accept", "text/plain"), 406, "not_acceptable");
    }

    @Test
    void several_accept_headers_are_one_list() {
        holds(ApiFixture.text("a"));
        RawHttp.Response answer =
                api.send("GET", "/kv/k", "Accept", "application/json;q=0.5", "accept", "application/octet-stream");
        assertThat(answer.header("Content-Type")).isEqualTo("application/octet-stream");
        storeNothing();
        assertThat(api.sendBody("PUT", "/kv/k", "{\"value\":\"x\"}", "Accept", "text/html", "Accept", "*/*")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void what_nobody_accepts_is_406() {
        holds(ApiFixture.text("a"));
        assertProblem(api.send("GET", "/kv/k", "Accept", "text/html"), 406, "not_acceptable");
        assertProblem(api.sendBody("PUT", "/kv/k", "{\"value\":\"x\"}", "Accept", "text/html"), 406, "not_acceptable");
        assertProblem(api.send("DELETE", "/kv/k", "Accept", "text/html"), 406, "not_acceptable");
        assertThat(api.asked).hasSize(1);
    }

    @Test
    void text_without_a_type_comes_raw_as_bytes() {
        holds(ApiFixture.text("a"));
        RawHttp.Response answer = api.send("GET", "/kv/k", "Accept", "application/octet-stream");
        assertThat(answer.header("Content-Type")).isEqualTo("application/octet-stream");
        assertThat(answer.text()).isEqualTo("a");
    }

    @Test
    void a_stored_type_that_is_no_type_never_becomes_a_header() {
        holds(ApiFixture.state(ApiFixture.sibling("node1@00", 1, new Value(new byte[] {1}, "a/b\r\nSet-Cookie: x"))));
        RawHttp.Response answer = api.send("GET", "/kv/k", "Accept", "application/octet-stream");
        assertThat(answer.header("Content-Type")).isEqualTo("application/octet-stream");
        assertThat(answer.header("Set-Cookie")).isNull();
    }

    @Test
    void head_is_get_without_the_body() {
        holds(ApiFixture.text("a"));
        int length = api.send("GET", "/kv/k").body().length;
        RawHttp.Response head = api.send("HEAD", "/kv/k");
        assertThat(head.status()).isEqualTo(200);
        assertThat(head.header("Content-Length")).isEqualTo(Integer.toString(length));
        assertThat(head.header("X-Kvorum-Context")).isNotNull();
        holds(Versioned.empty());
        assertThat(api.send("HEAD", "/kv/k").status()).isEqualTo(404);
    }

    @Test
    void a_write_answers_with_what_it_made() {
        RawHttp.Response answer = api.sendBody("PUT", "/kv/k?w=all&timeoutMs=27000", "{\"value\":\"grün\"}");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.header("X-Kvorum-Context")).isEqualTo(answer.json().getString("context"));
        assertThat(answer.json().fieldNames()).containsExactly("key", "clock", "timestamp", "context", "replicas");
        assertThat(answer.json().getJsonObject("replicas").fieldNames())
                .containsExactly("n", "required", "asked", "acked", "ackedBy", "strict");
        WriteRequest request = api.lastAsked(WriteRequest.class);
        assertThat(request.value()).isEqualTo(Value.text("grün"));
        assertThat(request.w()).isEqualTo(QuorumLevel.ALL);
        assertThat(request.context()).isNull();
        assertThat(request.forwarded()).isFalse();
        assertThat(request.deadlineNanos() - api.clock.nanoTime()).isEqualTo(27_000_000_000L);
    }

    @Test
    void the_value_comes_back_when_asked_for() {
        RawHttp.Response answer = api.sendBody("PUT", "/kv/k?returnBody=true", "{\"value\":\"x\"}");
        assertThat(answer.json().getString("value")).isEqualTo("x");
    }

    @Test
    void a_write_that_left_siblings_shows_what_its_context_covers() {
        api.coordinator = message -> Future.succeededFuture(ApiFixture.written(
                "k",
                ApiFixture.state(
                        ApiFixture.sibling("node1@00", 1, Value.text("mine")),
                        ApiFixture.sibling("node2@00", 1, Value.text("theirs")))));
        RawHttp.Response answer = api.sendBody("PUT", "/kv/k", "{\"value\":\"mine\"}");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json().getJsonArray("siblings")).hasSize(2);
    }

    @Test
    void values_arrive_in_every_form() {
        api.sendBody("PUT", "/kv/k", "{\"valueBase64\":\"AP8=\",\"contentType\":\"image/png\"}");
        assertThat(api.lastAsked(WriteRequest.class).value()).isEqualTo(new Value(new byte[] {0, -1}, "image/png"));
        api.sendBytes("PUT", "/kv/k", new byte[] {1, 2}, "Content-Type", "application/octet-stream");
        assertThat(api.lastAsked(WriteRequest.class).value())
                .isEqualTo(new Value(new byte[] {1, 2}, "application/octet-stream"));
        api.sendBody("PUT", "/kv/k", "", "Content-Type", "text/plain; charset=latin1");
        assertThat(api.lastAsked(WriteRequest.class).value())
                .isEqualTo(new Value(new byte[0], "text/plain; charset=latin1"));
        api.sendBody("PUT", "/kv/k", "{\"value\":\"\"}", "Content-Type", "application/json; charset=UTF-8");
        assertThat(api.lastAsked(WriteRequest.class).value()).isEqualTo(Value.text(""));
        api.sendBody(
                "PUT",
                "/kv/k",
                "5\r\nhello\r\n0\r\n\r\n",
                "Transfer-Encoding",
                "chunked",
                "Content-Type",
                "text/plain");
        assertThat(api.lastAsked(WriteRequest.class).value().asText()).isEqualTo("hello");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`` | is empty",
                "null | is not a JSON object",
                "[] | is not a JSON object",
                "\"a\" | is not a JSON object",
                "{ | is not valid JSON (line 1",
                "{\"value\":\"a\"}} | is not valid JSON (line 1, column 14)",
                "{\"value\":\"a\"} x | is not valid JSON (line 1",
                "{\"value\":\"a\"} {} | has trailing data after the JSON object",
                "{\"value\":\"a\",} | is not valid JSON",
                "{'value':\"a\"} | is not valid JSON",
                "{\"value\":NaN} | is not valid JSON",
                "{\"value\":\"a\",\"value\":\"b\"} | has a duplicate field \"value\"",
                "{\"valeu\":\"a\"} | unknown field \"valeu\". Valid fields: contentType, context, expires, ttl, value, valueBase64",
                "{\"value\":{\"a\":01}} | is not valid JSON (line 1",
                "{\"value\":[1,]} | is not valid JSON",
                "{\"value\":[\"\\ud800\"]} | unpaired surrogate \\ud800",
                "{\"value\":{\"a\":1},\"contentType\":\"a/b\"} | only valid for text and binary values",
                "{\"value\":\"a\",\"context\":1} | \"context\" must be a string",
                "{\"value\":\"a\",\"valueBase64\":\"YQ==\"} | got both",
                "{} | got neither",
                "{\"context\":\"x\"} | got neither",
                "{\"value\":\"\\ud800\"} | unpaired surrogate",
                "{\"value\":\"\\udc00\\ud800\"} | unpaired surrogate",
                "{\"valueBase64\":\"a\"} | is not valid base64",
                "{\"valueBase64\":\"_-==\"} | is not valid base64",
                "{\"value\":\"a\",\"contentType\":\"a\"} | must be a media type",
                "{\"valueBase64\":\"YQ==\",\"contentType\":\"a\\r\\nb/c\"} | must be a media type",
                "{\"value\":\"a\tb\"} | is not valid JSON",
                "{\"value\":\"\\x41\"} | is not valid JSON",
            })
    void broken_json_is_refused_with_what_and_where(String body, String expected) {
        RawHttp.Response answer = api.sendBody("PUT", "/kv/k", body);
        assertProblem(answer, 400, "invalid_request");
        assertThat(answer.json().getString("detail")).contains(expected);
        assertThat(answer.json().getString("outcome")).isEqualTo("not_applied");
        assertThat(api.asked).isEmpty();
    }

    @Test
    void json_in_other_encodings_than_utf8_is_refused() {
        byte[] utf16 = "{\"value\":\"a\"}".getBytes(java.nio.charset.StandardCharsets.UTF_16LE);
        assertProblem(api.sendBytes("PUT", "/kv/k", utf16), 400, "invalid_request");
        byte[] latin1 = "{\"value\":\"\u00e9\"}".getBytes(java.nio.charset.StandardCharsets.ISO_8859_1);
        assertThat(api.sendBytes("PUT", "/kv/k", latin1, "Content-Type", "application/json")
                        .json()
                        .getString("detail"))
                .isEqualTo("The body is not valid UTF-8");
        for (String type : List.of("application/json", "application/x-www-form-urlencoded")) {
            assertProblem(
                    api.sendBody("PUT", "/kv/k", "{\"value\":\"a\"}", "Content-Type", type + ";charset=latin1"),
                    415,
                    "unsupported_media_type");
        }
    }

    @Test
    void encoded_bodies_and_senseless_types_are_415() {
        assertProblem(
                api.sendBody("PUT", "/kv/k", "{\"value\":\"a\"}", "Content-Encoding", "gzip"),
                415,
                "unsupported_media_type");
        assertThat(api.sendBody("PUT", "/kv/k", "{\"value\":\"a\"}", "Content-Encoding", "identity")
                        .status())
                .isEqualTo(200);
        assertProblem(api.sendBody("PUT", "/kv/k", "a", "Content-Type", "plain"), 415, "unsupported_media_type");
        assertProblem(
                api.sendBody("DELETE", "/kv/k", "a", "Content-Type", "text/plain"), 415, "unsupported_media_type");
    }

    /** What {@code curl -d} sends for whatever it is given. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/x-www-form-urlencoded",
                "Application/X-WWW-Form-Urlencoded; Charset=UTF-8",
            })
    void json_that_is_called_a_form_is_read_as_what_it_is(String type) {
        String token = ContextToken.of(ApiFixture.text("a")).encode("k");
        RawHttp.Response put = api.sendBody(
                "PUT",
                "/kv/k",
                "{\"value\":\"world\",\"context\":\"" + token + "\"}",
                "Content-Type",
                type,
                "Accept",
                "*/*");
        assertThat(put.status()).as(put.text()).isEqualTo(200);
        assertThat(api.lastAsked(WriteRequest.class).value()).isEqualTo(Value.text("world"));
        assertThat(api.lastAsked(WriteRequest.class).context()).isNotNull();

        RawHttp.Response delete =
                api.sendBody("DELETE", "/kv/k", "{\"context\":\"" + token + "\"}", "Content-Type", type);
        assertThat(delete.status()).as(delete.text()).isEqualTo(200);
        assertThat(api.lastAsked(WriteRequest.class).context()).isNotNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "application/x-www-form-urlencoded | value=world",
                "application/x-www-form-urlencoded | {\"valeu\":\"world\"}",
                "multipart/form-data; boundary=x | --x",
                "Multipart/Form-Data; boundary=x | {\"value\":\"world\"}",
            })
    void a_form_is_refused_with_the_type_to_send_instead(String type, String body) {
        RawHttp.Response put = api.sendBody("PUT", "/kv/k", body, "Content-Type", type);
        assertProblem(put, 415, "unsupported_media_type");
        assertThat(put.json().getString("detail")).contains("Content-Type: application/octet-stream");
        RawHttp.Response delete = api.sendBody("DELETE", "/kv/k", body, "Content-Type", type);
        assertProblem(delete, 415, "unsupported_media_type");
        assertThat(delete.json().getString("detail")).contains("Content-Type: application/json");
        assertThat(api.asked).isEmpty();
    }

    /** Kvorum's client does, and stores forms that an application has as they are. */
    @ParameterizedTest
    @ValueSource(strings = {"application/x-www-form-urlencoded", "multipart/form-data; boundary=x"})
    void a_form_is_a_value_when_only_json_is_accepted(String type) {
        String body = "{\"value\":\"world\"}";
        api.sendBody("PUT", "/kv/k", body, "Content-Type", type, "Accept", "application/json");
        assertThat(api.lastAsked(WriteRequest.class).value()).isEqualTo(new Value(body.getBytes(UTF_8), type));
    }

    @ParameterizedTest
    @ValueSource(strings = {"just a file", "{\"some\":\"settings\"}", "[1]", "\u00ff\u00d8"})
    void a_file_without_a_type_is_refused_with_the_type_to_send(String body) {
        RawHttp.Response answer = api.sendBytes("PUT", "/kv/k", body.getBytes(ISO_8859_1));
        assertProblem(answer, 400, "invalid_request");
        assertThat(answer.json().getString("detail"))
                .contains("without a Content-Type")
                .contains("Content-Type: application/octet-stream");
        assertThat(api.asked).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json", "application/x-www-form-urlencoded"})
    void a_byte_order_mark_before_json_is_passed_over(String type) {
        api.sendBody("PUT", "/kv/k", "\uFEFF{\"value\":\"\uFEFFgrün\"}", "Content-Type", type);
        assertThat(api.lastAsked(WriteRequest.class).value()).isEqualTo(Value.text("\uFEFFgrün"));
        String token = ContextToken.of(ApiFixture.text("a")).encode("k");
        api.sendBody("DELETE", "/kv/k", "\uFEFF{\"context\":\"" + token + "\"}", "Content-Type", type);
        assertThat(api.lastAsked(WriteRequest.class).context()).isNotNull();
    }

    @Test
    void the_mark_of_utf_16_is_named_as_the_cause() {
        for (Charset charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            byte[] body = "\uFEFF{\"value\":\"a\"}".getBytes(charset);
            RawHttp.Response answer = api.sendBytes("PUT", "/kv/k", body, "Content-Type", "application/json");
            assertProblem(answer, 400, "invalid_request");
            assertThat(answer.json().getString("detail")).contains("UTF-16").contains("UTF-8");
        }
    }

    @Test
    void a_put_without_any_body_is_411() {
        assertProblem(api.send("PUT", "/kv/k"), 411, "length_required");
    }

    @Test
    void values_beyond_the_limit_are_413() {
        String longest = "a".repeat(1000);
        assertThat(api.sendBody("PUT", "/kv/k", longest, "Content-Type", "text/plain")
                        .status())
                .isEqualTo(200);
        assertProblem(api.sendBody("PUT", "/kv/k", longest + "a", "Content-Type", "text/plain"), 413, "too_large");
        String escaped = "\\u0061".repeat(1000);
        assertThat(api.sendBody("PUT", "/kv/k", "{\"value\":\"" + escaped + "\"}")
                        .status())
                .isEqualTo(200);
        RawHttp.Response answer = api.sendBody("PUT", "/kv/k", "{\"value\":\"" + escaped + "a\"}");
        assertProblem(answer, 413, "too_large");
        assertThat(answer.json().getString("detail")).contains("1001").contains("1000");
        assertProblem(api.sendBody("PUT", "/kv/k", "x".repeat(200_000)), 413, "too_large");
    }

    @Test
    void the_context_comes_in_the_header_or_the_body() {
        String token = ContextToken.of(ApiFixture.text("a")).encode("k");
        api.sendBody("PUT", "/kv/k", "{\"value\":\"b\",\"context\":\"" + token + "\"}");
        assertThat(api.lastAsked(WriteRequest.class).context()).isEqualTo(ContextToken.of(ApiFixture.text("a")));
        api.sendBody("PUT", "/kv/k", "b", "Content-Type", "text/plain", "X-Kvorum-Context", token);
        assertThat(api.lastAsked(WriteRequest.class).context()).isNotNull();
        api.sendBody("PUT", "/kv/k", "{\"value\":\"b\",\"context\":\"" + token + "\"}", "X-Kvorum-Context", token);
        assertThat(api.lastAsked(WriteRequest.class).context()).isNotNull();
        RawHttp.Response differ = api.sendBody(
                "PUT", "/kv/k", "{\"value\":\"b\",\"context\":\"" + token + "\"}", "X-Kvorum-Context", "x");
        assertProblem(differ, 400, "invalid_request");
        assertThat(differ.json().getString("detail")).contains("conflicts with");
    }

    @Test
    void bad_contexts_are_refused() {
        String foreign = ContextToken.of(ApiFixture.text("a")).encode("other");
        assertProblem(
                api.sendBody("PUT", "/kv/k", "{\"value\":\"b\",\"context\":\"" + foreign + "\"}"),
                400,
                "invalid_context");
        assertProblem(api.send("DELETE", "/kv/k", "X-Kvorum-Context", "???"), 400, "invalid_context");
        assertProblem(api.send("DELETE", "/kv/k", "X-Kvorum-Context", ""), 400, "invalid_context");
    }

    @Test
    void a_delete_is_a_write_of_nothing() {
        RawHttp.Response answer = api.send("DELETE", "/kv/k?w=one");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json().getBoolean("deleted")).isTrue();
        assertThat(answer.json().getString("context")).isNotNull();
        assertThat(api.lastAsked(WriteRequest.class).value()).isNull();
        String token = ContextToken.of(ApiFixture.text("a")).encode("k");
        api.sendBody("DELETE", "/kv/k", "{\"context\":\"" + token + "\"}");
        assertThat(api.lastAsked(WriteRequest.class).context()).isNotNull();
        assertProblem(api.sendBody("DELETE", "/kv/k", "{\"value\":\"a\"}"), 400, "invalid_request");
    }

    @ParameterizedTest
    @CsvSource({
        "w=0x1, invalid_quorum",
        "r=two, invalid_quorum",
        "w=, invalid_quorum",
        "timeoutMs=0, invalid_request",
        "timeoutMs=30001, invalid_request",
        "timeoutMs=fast, invalid_request",
        "returnBody=1, invalid_request",
        "q=1, invalid_request",
        "w=1&w=1, invalid_request",
    })
    void bad_parameters_are_refused(String query, String code) {
        assertProblem(api.send("GET", "/kv/k?" + query), 400, code);
        assertProblem(api.sendBody("PUT", "/kv/k?" + query, "{\"value\":\"a\"}"), 400, code);
        assertProblem(api.send("DELETE", "/kv/k?" + query), 400, code);
        assertThat(api.asked).isEmpty();
    }

    @Test
    void every_answer_about_one_value_has_its_etag_in_the_header_alone() {
        RawHttp.Response put = api.sendBody("PUT", "/kv/k", "{\"value\":\"a\"}");
        assertThat(put.header("ETag")).isEqualTo("\"node1@00:1\"");
        assertThat(put.json().fieldNames()).doesNotContain("etag");
        assertThat(api.send("DELETE", "/kv/k").header("ETag")).isNull();
        assertThat(api.send("GET", "/kv/k").header("ETag")).isNull();

        holds(ApiFixture.text("a"));
        assertThat(List.of(api.send("GET", "/kv/k"), api.send("HEAD", "/kv/k"), api.send("GET", "/kv/k?raw")))
                .extracting(answer -> answer.header("ETag"))
                .containsOnly("\"node1@00:1\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\r\nSet-Cookie: b", "a\"b", "nöde"})
    void an_actor_that_no_header_can_hold_leaves_its_value_readable(String actor) {
        holds(ApiFixture.state(ApiFixture.sibling(actor, 1, Value.text("a"))));
        RawHttp.Response answer = api.send("GET", "/kv/k");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.header("ETag")).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "If-None-Match, W/\"node1@00:1\", 304",
        "If-None-Match, \"node1@00:2\", 200",
        "If-None-Match, *, 200",
        "If-None-Match, \"broken, 200",
        "If-Match, \"a\", 200"
    })
    void only_a_reader_that_names_the_very_value_does_not_get_it(String header, String condition, int status) {
        holds(ApiFixture.text("a"));
        RawHttp.Response answer = api.send("GET", "/kv/k", header, condition);
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.header("ETag")).isEqualTo("\"node1@00:1\"");
        assertThat(answer.header("Cache-Control")).isEqualTo("no-store");
    }

    @Test
    void all_lines_of_a_condition_reach_the_coordinator() {
        api.send("DELETE", "/kv/k", "If-Match", "\"a:1\", W/\"b:2\"", "if-match", "c:3");
        assertThat(api.lastAsked(WriteRequest.class)
                        .options()
                        .get(RequestFields.IF_MATCH)
                        .tags())
                .containsExactly("a:1", "b:2", "c:3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"If-Match", "If-None-Match"})
    void a_condition_that_is_empty_or_misplaced_writes_nothing(String header) {
        assertProblem(api.sendBody("PUT", "/kv/k", "{\"value\":\"a\"}", header, ""), 400, "invalid_request");
        assertProblem(api.send("DELETE", "/kv/k", header, ""), 400, "invalid_request");
        assertProblem(api.send("PATCH", "/kv/k?ttl=1", header, ""), 400, "invalid_request");
        assertProblem(
                api.sendBody("POST", "/kv", "[{\"key\":\"k\",\"value\":1}]", header, "*"), 400, "invalid_request");
        String name = header.replace("-", "").replace("If", "if");
        assertProblem(api.send("DELETE", "/kv/k?" + name + "=*"), 400, "invalid_request");
        assertProblem(api.sendBody("DELETE", "/kv/k", "{\"" + name + "\":\"*\"}"), 400, "invalid_request");
        assertThat(api.asked).isEmpty();
    }

    @Test
    void only_the_read_of_one_key_can_ask_to_be_linearizable() {
        assertProblem(api.send("DELETE", "/kv/k?w=linearizable"), 400, "invalid_quorum");
        assertProblem(api.send("GET", "/kv?r=linearizable"), 400, "invalid_quorum");
        assertThat(api.send("GET", "/kv/k?r=linearisable").json().getString("detail"))
                .contains("linearizable");
        assertThat(api.asked).isEmpty();

        api.send("GET", "/kv/k?r=linearizable");
        assertThat(api.lastAsked(ReadRequest.class).isLinearizable()).isTrue();
    }

    @Test
    void a_part_is_not_taken_for_the_whole_value() {
        RawHttp.Response part =
                api.sendBody("PUT", "/kv/k", "part", "Content-Type", "text/plain", "Content-Range", "bytes 4-7/8");
        assertProblem(part, 400, "invalid_request");
        assertThat(part.json().getString("detail")).contains("Content-Range");
        assertThat(api.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "INVALID_QUORUM, 400, not_applied",
        "CLOCK_SKEW, 400, not_applied",
        "TOO_MANY_SIBLINGS, 409, not_applied",
        "WRITE_QUORUM_UNAVAILABLE, 503, not_applied",
        "DEADLINE_EXPIRED, 503, not_applied",
        "OUTCOME_UNKNOWN, 504, unknown",
        "DISK_FULL, 507, not_applied",
    })
    void failures_of_writes_say_what_they_left_behind(FailureCode code, int status, String outcome) {
        api.coordinator = message ->
                Future.failedFuture(new KvorumException(code, "because", Map.of("required", 2, "status", "no")));
        RawHttp.Response answer = api.sendBody("PUT", "/kv/k", "{\"value\":\"a\"}");
        assertProblem(answer, status, code.code());
        assertThat(answer.json().getString("detail")).isEqualTo("because");
        assertThat(answer.json().getString("outcome")).isEqualTo(outcome);
        assertThat(answer.json().getBoolean("retryable")).isEqualTo(code.retryable());
        assertThat(answer.json().getInteger("required")).isEqualTo(2);
        assertThat(answer.header("Retry-After")).isEqualTo(status == 503 ? "1" : null);
    }

    @Test
    void an_unknown_outcome_of_a_read_is_only_an_unavailable_read() {
        api.coordinator =
                message -> Future.failedFuture(new KvorumException(FailureCode.OUTCOME_UNKNOWN, "no answer in time"));
        assertProblem(api.send("GET", "/kv/k"), 503, "read_quorum_unavailable");
    }

    @Test
    void a_coordinator_that_hangs_costs_the_timeout_and_no_more() {
        api.coordinator = message -> Future.future(never -> {});
        RawHttp.Response read = api.send("GET", "/kv/k?timeoutMs=50");
        assertProblem(read, 503, "read_quorum_unavailable");
        RawHttp.Response write = api.sendBody("PUT", "/kv/k?timeoutMs=50", "{\"value\":\"a\"}");
        assertProblem(write, 504, "outcome_unknown");
        assertThat(write.json().getString("outcome")).isEqualTo("unknown");
    }

    @Test
    void a_failing_handler_is_500_with_an_id_and_the_node_lives_on() {
        api.coordinator = message -> {
            throw new IllegalStateException("a bug, secret");
        };
        RawHttp.Response answer = api.send("GET", "/kv/k", "X-Request-Id", "find-me");
        assertProblem(answer, 500, "internal");
        assertThat(answer.json().getString("detail")).contains("find-me").doesNotContain("secret");
        api.coordinator = message -> Future.succeededFuture("not what was asked for");
        assertProblem(api.send("GET", "/kv/k"), 500, "internal");
        assertProblem(api.sendBody("PUT", "/kv/k", "{\"value\":\"a\"}"), 500, "internal");
        storeNothing();
        assertThat(api.send("GET", "/kv/k").status()).isEqualTo(404);
    }

    /** What a key holds that so many actors have written. */
    private static Versioned writtenBy(int actors) {
        io.kvorum.version.VectorClock context = io.kvorum.version.VectorClock.empty();
        for (int i = 0; i < actors; i++) {
            context = context.join(
                    io.kvorum.version.VectorClock.of(new io.kvorum.version.Dot("node" + i + "@0123456789abcdef", 1)));
        }
        return Versioned.of(
                context, java.util.List.of(ApiFixture.sibling("node1@0123456789abcdef", 1, Value.text("a"))));
    }

    @Test
    void a_very_long_context_is_in_the_body_only() {
        Versioned wide = writtenBy(400);
        api.coordinator = message -> Future.succeededFuture(new ReadAnswer("k", wide, ApiFixture.quorumResult()));
        RawHttp.Response answer = api.send("GET", "/kv/k");
        assertThat(answer.json().getString("context")).hasSizeGreaterThan(8192);
        assertThat(answer.header("X-Kvorum-Context")).isNull();
    }

    @Test
    void writes_take_the_longest_context_back() {
        ContextToken longest = ContextToken.of(writtenBy(1400));
        String token = longest.encode("k");
        assertThat(token).hasSizeGreaterThan(64 * 1024);
        RawHttp.Response put = api.sendBody("PUT", "/kv/k", "{\"value\":\"b\",\"context\":\"" + token + "\"}");
        assertThat(put.status()).as(put.text()).isEqualTo(200);
        assertThat(api.lastAsked(WriteRequest.class).context()).isEqualTo(longest);
        RawHttp.Response delete = api.sendBody("DELETE", "/kv/k", "{\"context\":\"" + token + "\"}");
        assertThat(delete.status()).as(delete.text()).isEqualTo(200);
        assertThat(api.lastAsked(WriteRequest.class).context()).isEqualTo(longest);
    }

    @ParameterizedTest
    @CsvSource({"application/x-www-form-urlencoded, 415", "application/json, 400"})
    void a_document_without_its_envelope_is_refused_with_both_ways_to_store_it(String type, int status) {
        RawHttp.Response put = api.sendBody("PUT", "/kv/k", "{\"name\":\"Ada\"}", "Content-Type", type);
        assertThat(put.status()).isEqualTo(status);
        assertThat(put.json().getString("detail"))
                .contains("{\"value\":…}", "?raw")
                .doesNotContain("valid JSON");

        RawHttp.Response raw = api.sendBody("PUT", "/kv/k?raw", "{", "Content-Type", type);
        assertThat(raw.json().getString("detail")).contains("not valid JSON").doesNotContain("?raw");
    }
}
