package io.kvorum.http;

import static io.kvorum.http.ApiFixture.sibling;
import static io.kvorum.http.ApiFixture.state;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages.ListKeys;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WatchEvent;
import io.kvorum.testing.FakeFollowers;
import io.kvorum.testing.RawHttp;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Text reaches a reader that works as Python's HTTP libraries do: it takes a body without a charset for Latin-1, and
 * cuts lines wherever {@code str.splitlines} does.
 */
class CommonReadersTest {
    private static final String LINES = "application/x-ndjson";
    private static final Pattern LINE_END = Pattern.compile("\\R|[\\x1c-\\x1e]");

    private static final String TEXT = "Grüße Åsa 😅\n\r\f\u000b\u001c\u001d\u001e\u0085\u2028\u2029\0\ufeff end";
    private static final String IN_DOCUMENT = "Å\u0085\u2028\u2029";
    private static final String DOCUMENT = "{\r\n\t\"" + IN_DOCUMENT + "\": \"" + IN_DOCUMENT + "\"\n}";
    private static final JsonObject PARSED = JsonObject.of(IN_DOCUMENT, IN_DOCUMENT);

    private static ApiFixture api;

    @BeforeAll
    static void start() {
        api = ApiFixture.serving();
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static KvorumException failure() {
        return new KvorumException(FailureCode.READ_QUORUM_UNAVAILABLE, TEXT);
    }

    private static Versioned document() {
        return state(sibling("a", 1, Value.json(DOCUMENT)));
    }

    private static Stream<String> lines(RawHttp.Response head, byte[] body) {
        boolean isUtf8 = head.header("Content-Type").endsWith("; charset=utf-8");
        return LINE_END.splitAsStream(new String(body, isUtf8 ? UTF_8 : ISO_8859_1));
    }

    /** Reads chunks up to the one that has this text. */
    private static byte[] bodyUpTo(RawHttp http, String last) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        while (!body.toString(UTF_8).contains(last)) {
            byte[] chunk = http.readChunk();
            assertThat(chunk).as("more after %s", body).isNotEmpty();
            body.writeBytes(chunk);
        }
        return body.toByteArray();
    }

    private static List<JsonObject> data(Stream<String> lines) {
        return lines.filter(line -> line.startsWith("data: "))
                .map(line -> new JsonObject(line.substring("data: ".length())))
                .toList();
    }

    @Test
    void a_watch_delivers_keys_values_documents_and_details() {
        FakeFollowers followers = new FakeFollowers();
        api.coordinator = followers::handle;
        try (RawHttp http = api.connect()) {
            http.write(RawHttp.request("GET", "/kv?watch=True&values=True&state=False", null));
            RawHttp.Response head = http.readHead();
            followers.emit(
                    FakeFollowers.put(TEXT, ApiFixture.text(TEXT)),
                    FakeFollowers.put(TEXT, document()),
                    new WatchEvent.Delete(TEXT),
                    new WatchEvent.Expire(TEXT, "id"),
                    new WatchEvent.Stale(failure()));
            followers.end(new WatchEvent.Failed(failure()));

            List<JsonObject> events = data(lines(head, bodyUpTo(http, "event: error")));

            assertThat(events)
                    .extracting(event -> event.getString("key", event.getString("detail")))
                    .hasSize(6)
                    .containsOnly(TEXT);
            assertThat(events.subList(0, 2))
                    .extracting(put -> put.getValue("value"))
                    .containsExactly(TEXT, PARSED);
        }
    }

    @Test
    void a_watch_that_is_refused_in_an_event_delivers_the_detail() {
        api.coordinator = question -> Future.failedFuture(failure());
        RawHttp.Response answer = api.send("GET", "/kv?watch", "Accept", "text/event-stream");

        assertThat(data(lines(answer, answer.body())))
                .extracting(stale -> stale.getString("detail"))
                .containsExactly(TEXT);
    }

    @Test
    void a_streamed_list_delivers_entries_prefixes_and_the_error_that_ends_it() {
        List<ListEntry> entries = List.of(
                ListEntry.of(TEXT, ApiFixture.text(TEXT), true),
                ListEntry.of("k", document(), true),
                ListEntry.ofPrefix(TEXT));
        api.coordinator = question -> ((ListKeys) question).request().after() == null
                ? Future.succeededFuture(new ListAnswer(entries, "next"))
                : Future.failedFuture(failure());
        try (RawHttp http = api.connect()) {
            http.write(RawHttp.request("GET", "/kv?values", null, "Accept", LINES));
            RawHttp.Response head = http.readHead();

            List<JsonObject> lines = lines(head, bodyUpTo(http, "{\"error\""))
                    .map(JsonObject::new)
                    .toList();

            assertThat(lines).hasSize(4);
            assertThat(lines.get(0).getMap()).containsEntry("key", TEXT).containsEntry("value", TEXT);
            assertThat(lines.get(1).getJsonObject("value")).isEqualTo(PARSED);
            assertThat(lines.get(2).getString("prefix")).isEqualTo(TEXT);
            assertThat(lines.get(3).getJsonObject("error").getString("detail")).isEqualTo(TEXT);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"given", "any"})
    void a_batch_of_lines_delivers_its_results_in_either_order(String order) {
        api.coordinator = question -> switch (((ReadRequest) question).key()) {
            case TEXT -> Future.succeededFuture(ApiFixture.read(TEXT, ApiFixture.text(TEXT)));
            case "document" -> Future.succeededFuture(ApiFixture.read("document", document()));
            default -> Future.failedFuture(failure());
        };
        StringBuilder items = new StringBuilder();
        Stream.of(TEXT, "document", "failing").forEach(key -> items.append(JsonObject.of("op", "get", "key", key))
                .append('\n'));

        RawHttp.Response answer =
                api.sendBody("POST", "/kv", items.toString(), "Content-Type", LINES, "X-Kvorum-Order", order);

        assertThat(lines(answer, answer.body()).map(JsonObject::new))
                .extracting(
                        result -> List.of(result.getString("key"), result.getValue("value", result.getValue("detail"))))
                .containsExactlyInAnyOrder(List.of(TEXT, TEXT), List.of("document", PARSED), List.of("failing", TEXT));
    }

    /** Clients combine calls into arrays, so a result there must be what a single read returns. */
    @Test
    void a_batch_in_an_array_keeps_the_exact_text_of_a_document() {
        api.coordinator = question -> Future.succeededFuture(ApiFixture.read("k", document()));

        assertThat(api.sendBody("POST", "/kv", "[{\"op\":\"get\",\"key\":\"k\"}]")
                        .text())
                .contains(DOCUMENT);
    }

    /** A copy made by a raw read and a raw write must have the type of its original. */
    @ParameterizedTest
    @ValueSource(strings = {"text/csv", "text/csv; charset=utf-8", "Text/CSV;header=present"})
    void a_raw_read_returns_the_type_as_it_was_stored(String stored) {
        Versioned value = state(sibling("a", 1, new Value("Grüße".getBytes(UTF_8), stored)));
        api.coordinator = question -> Future.succeededFuture(ApiFixture.read("k", value));

        assertThat(api.send("GET", "/kv/k?raw=True").header("Content-Type")).isEqualTo(stored);
        assertThat(api.send("GET", "/kv/k", "Accept", stored).header("Content-Type"))
                .isEqualTo(stored);
    }
}
