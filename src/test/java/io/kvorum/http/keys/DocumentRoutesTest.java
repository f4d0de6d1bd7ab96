package io.kvorum.http.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.ApiFixture;
import io.kvorum.request.DetachedForm;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.RawHttp;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON documents as values, and values without the object around them. */
class DocumentRoutesTest {
    private static final String PRETTY = "{\n  \"a\" : 1.0,\r\n  \"a\" : [ 1e400, \"\\u00fc\" ]\n}";
    private static ApiFixture api;
    private Value held;

    @BeforeAll
    static void start() {
        api = ApiFixture.serving();
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @BeforeEach
    void keepOneValue() {
        api.coordinator = message -> {
            if (message instanceof ReadRequest read) {
                return Future.succeededFuture(
                        ApiFixture.read(read.key(), ApiFixture.state(ApiFixture.sibling("node1@00", 1, held))));
            }
            held = ((WriteRequest) message).value();
            return Future.succeededFuture(
                    ApiFixture.written("k", ApiFixture.state(ApiFixture.sibling("node1@00", 1, held))));
        };
    }

    private static void put(String target, String body, String... headers) {
        RawHttp.Response answer = api.sendBody("PUT", target, body, headers);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    }

    private static void assertRaw(String type, String body) {
        RawHttp.Response answer = api.send("GET", "/kv/k?raw");
        assertThat(answer.header("Content-Type")).isEqualTo(type);
        assertThat(answer.text()).isEqualTo(body);
        assertThat(answer.header("Content-Security-Policy")).isEqualTo("sandbox");
        assertThat(api.send("GET", "/kv/k?raw=true", "Accept", "image/png").text())
                .isEqualTo(body);
        assertThat(api.send("GET", "/kv/k?raw=false").text()).startsWith("{\"key\":\"k\",\"value");
    }

    @ParameterizedTest
    @ValueSource(strings = {PRETTY, "{}", "[]", "[null]", "0", "-1.10", "12345678901234567890", "true", "null"})
    void a_document_comes_back_with_its_own_bytes(String document) {
        put("/kv/k", "{\"value\" :\t" + document + "\n}");
        assertThat(held).isEqualTo(Value.json(document));
        assertThat(api.send("GET", "/kv/k").text()).startsWith("{\"key\":\"k\",\"value\":" + document + ",\"clock\":");
        assertThat(api.sendBody("PUT", "/kv/k?returnBody", "{\"value\":" + document + "}")
                        .text())
                .startsWith("{\"key\":\"k\",\"value\":" + document + ",\"clock\":");
        assertRaw("application/json", document);
    }

    @ParameterizedTest
    @CsvSource({
        "application/json, application/json",
        "application/x-www-form-urlencoded, application/json",
        "image/png, image/png",
        "application/geo+json, application/geo+json",
    })
    void a_raw_write_stores_the_body_and_a_raw_read_gives_it_back(String sent, String got) {
        put("/kv/k?raw", PRETTY, "Content-Type", sent, "Accept", "*/*");
        assertRaw(got, PRETTY);
    }

    @Test
    void a_raw_write_without_a_type_is_json() {
        put("/kv/k?raw", "\ufeff\n" + PRETTY + "\n");
        assertRaw("application/json", PRETTY);
    }

    @Test
    void text_is_text_whichever_way_it_came() {
        put("/kv/k", "{\"value\":\"gr\\u00fcn\"}");
        assertRaw("text/plain; charset=utf-8", "grün");
        put("/kv/k?raw", "\"gr\\u00fcn\"");
        assertRaw("text/plain; charset=utf-8", "grün");
        put("/kv/k", "{\"value\":\"<p>\",\"contentType\":\"text/html\"}");
        assertThat(api.send("GET", "/kv/k").text())
                .startsWith("{\"key\":\"k\",\"value\":\"<p>\",\"contentType\":\"text/html\",\"clock\":");
        assertRaw("text/html", "<p>");
    }

    @Test
    void bytes_without_a_type_come_raw_as_bytes() {
        held = new Value(new byte[] {-1}, null);
        assertThat(api.send("GET", "/kv/k?raw").header("Content-Type")).isEqualTo("application/octet-stream");
    }

    @Test
    void a_raw_body_that_is_no_json_says_how_to_store_it() {
        RawHttp.Response answer = api.sendBody("PUT", "/kv/k?raw", "hello");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().getString("detail"))
                .contains("is not valid JSON")
                .contains("send Content-Type: application/octet-stream to store the body as is");
    }

    @Test
    void a_document_may_be_as_long_as_a_value() {
        String longest = "[" + " ".repeat((1 << 20) - 2) + "]";
        put("/kv/k?raw", longest);
        assertThat(api.sendBody("PUT", "/kv/k", "{\"value\":" + longest.replace("]", " ]") + "}")
                        .status())
                .isEqualTo(413);
    }

    @ParameterizedTest
    @ValueSource(strings = {DetachedForm.ACCEPT, DetachedForm.TYPE + ",application/json"})
    void a_large_value_follows_its_answer_for_a_client_that_names_that_form(String accept) {
        String document = "[\n\"" + "x".repeat(DetachedForm.MIN_BYTES) + "\"]";
        held = Value.json(document);
        String inJson = api.send("GET", "/kv/k", "Accept", "application/*").text();
        RawHttp.Response detached = api.send("GET", "/kv/k", "Accept", accept);

        assertThat(detached.header("Content-Type")).isEqualTo("application/vnd.kvorum.detached");
        assertThat(detached.header("Content-Security-Policy")).isEqualTo("sandbox");
        assertThat(detached.text())
                .isEqualTo(inJson.replace("\"value\":" + document, "\"bytes\":8197,\"json\":true") + document);
        assertThat(api.send("GET", "/kv/k?raw", "Accept", accept).text()).isEqualTo(document);
    }

    @Test
    void a_stored_value_cannot_pass_for_the_detached_form() {
        held = new Value(new byte[] {'v'}, DetachedForm.TYPE);
        assertThat(api.send("GET", "/kv/k", "Accept", DetachedForm.TYPE).header("Content-Type"))
                .isEqualTo("application/json");
    }
}
