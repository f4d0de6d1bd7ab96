package io.kvorum.http.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.bus.CoordinatorMessages.ListKeys;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.ApiFixture;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ListRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.RawHttp;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListRoutesTest {
    private static final String LINES = "application/x-ndjson";

    private static ApiFixture api;

    @BeforeAll
    static void start() {
        api = ApiFixture.serving();
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static void listWith(Function<ListRequest, Future<ListAnswer>> lister) {
        api.coordinator = message -> lister.apply(((ListKeys) message).request());
    }

    /** Keys {@code k0}, {@code k1}, … up to that number. */
    private static ListAnswer page(ListRequest request, int keys) {
        int from =
                request.after() == null ? 0 : Integer.parseInt(request.after().substring(1)) + 1;
        List<ListEntry> entries = new ArrayList<>();
        for (int i = from; i < keys && entries.size() < request.limit(); i++) {
            entries.add(ListEntry.of("k" + i, ApiFixture.text("value"), request.values()));
        }
        return new ListAnswer(entries, from + entries.size() < keys ? "k" + (from + entries.size() - 1) : null);
    }

    @ParameterizedTest
    @CsvSource({"/kv", "/kv/"})
    void a_page_is_answered_as_one_object_and_counted_under_its_route(String path) {
        listWith(request -> Future.succeededFuture(page(request, 3)));
        try (LoggedLines log = LoggedLines.of("kvorum.http")) {
            RawHttp.Response answer = api.send("GET", path + "?prefix=%C3%A9&after=k0&limit=1&values=true");

            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.json())
                    .isEqualTo(new JsonObject("{\"keys\":[{\"key\":\"k1\",\"timestamp\":\"" + ApiFixture.TIME
                            + "\",\"bytes\":5,\"value\":\"value\"}],\"next\":\"k1\"}"));
            ListRequest asked = api.lastAsked(ListKeys.class).request();
            assertThat(asked.prefix()).isEqualTo("\u00e9");
            // The line of the test before may come only now.
            String id = "id=" + answer.header("X-Request-Id") + " ";
            await().untilAsserted(() -> assertThat(log.all())
                    .filteredOn(line -> line.contains(id))
                    .singleElement()
                    .asString()
                    .contains("GET /kv 200 "));
        }
        assertThat(api.meters.scrape()).contains("route=\"/kv\"");
        assertThat(api.send("HEAD", path).status()).isEqualTo(200);
        assertThat(api.send("GET", path + "?count=true").text()).isEqualTo("{\"count\":3}\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "limit=0 | \"limit\" must be at least 1, got 0",
                "limit=many | must be a whole number, got \"many\"",
                "values=yes | must be true or false, got \"yes\"",
                "limt=5 | \"limt\" is not known to this endpoint. Valid parameters: r, timeoutMs, watch, prefix,",
                "timeoutMs=0 | \"timeoutMs\" must be between 1 and",
                "after=a&after=b | specified more than once",
            })
    void a_bad_parameter_is_refused_with_what_was_expected(String query, String detail) {
        RawHttp.Response answer = api.send("GET", "/kv?" + query);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().getString("detail")).contains(detail);
    }

    @Test
    void what_no_key_can_begin_with_and_what_nobody_can_read_is_refused() {
        assertThat(api.send("GET", "/kv?prefix=" + "a".repeat(1_025)).json().getString("detail"))
                .contains("\"prefix\" is 1025 bytes");
        assertThat(api.send("GET", "/kv", "Accept", "text/html").status()).isEqualTo(406);
        assertThat(api.send("GET", "/kv/k?limit=5").json().getString("detail"))
                .contains("\"limit\" is not known to this endpoint.");
    }

    /** The next piece of a body; null at its end. */
    private static String chunk(RawHttp http) {
        byte[] chunk = http.readChunk();
        return chunk.length == 0 ? null : new String(chunk, UTF_8);
    }

    private static RawHttp stream(String query) {
        RawHttp http = api.connect();
        http.write(RawHttp.request("GET", "/kv?" + query, null, "Accept", LINES));
        return http;
    }

    @Test
    void a_stream_has_all_keys_one_a_line() {
        listWith(request -> Future.succeededFuture(page(request, 2_500)));
        try (RawHttp http = stream("")) {
            RawHttp.Response head = http.readHead();
            assertThat(head.header("Content-Type")).isEqualTo(LINES + "; charset=utf-8");
            StringBuilder lines = new StringBuilder();
            for (String chunk = chunk(http); chunk != null; chunk = chunk(http)) {
                lines.append(chunk);
            }
            assertThat(lines.toString().lines().map(line -> new JsonObject(line).getString("key")))
                    .hasSize(2_500)
                    .startsWith("k0", "k1")
                    .endsWith("k2499");
        }
        try (RawHttp http = stream("limit=3")) {
            http.readHead();
            assertThat(chunk(http).lines()).hasSize(3);
            assertThat(chunk(http)).isNull();
        }
        assertThat(api.send("HEAD", "/kv", "Accept", LINES).status()).isEqualTo(200);
    }

    @Test
    void a_stream_that_cannot_go_on_says_why_and_does_not_look_whole() {
        listWith(request -> request.after() == null
                ? Future.succeededFuture(page(request, 5_000))
                : Future.failedFuture(new KvorumException(FailureCode.OUTCOME_UNKNOWN, "nobody answered")));
        try (RawHttp http = stream("")) {
            http.readHead();
            assertThat(chunk(http).lines()).hasSize(1_000);
            JsonObject last = new JsonObject(chunk(http));
            assertThat(last.getJsonObject("error").getString("code")).isEqualTo("read_quorum_unavailable");
            assertThatThrownBy(http::readChunk).isInstanceOf(UncheckedIOException.class);
        }
        listWith(request -> Future.failedFuture(new KvorumException(FailureCode.LEVEL_NOT_REACHED, "not yet")));
        try (RawHttp http = stream("")) {
            assertThat(http.readHead().status())
                    .as("a stream that did not begin")
                    .isEqualTo(409);
        }
    }

    /** What lies between the two is in the buffers of their sockets. */
    @Test
    @Tag("medium")
    void a_stream_waits_for_a_slow_reader_and_ends_when_he_goes() {
        int pageBytes = 1 << 20;
        int maxAhead = 32;
        AtomicInteger made = new AtomicInteger();
        ListEntry large = ListEntry.of("k", ApiFixture.text("v".repeat(pageBytes)), true);
        listWith(request -> {
            made.incrementAndGet();
            assertThat(request.options().isTrue(RequestFields.VALUES)).isTrue();
            return Future.succeededFuture(new ListAnswer(List.of(large), "k"));
        });
        try (RawHttp http = stream("values=true")) {
            http.readHead();
            for (int read = 0; read < 3 * maxAhead; read++) {
                assertThat(chunk(http)).hasSizeGreaterThan(pageBytes);
                assertThat(made.get() - read).isLessThan(maxAhead);
            }
        }
        await().until(() ->
                api.admission.requests() == 0 && api.admission.bodies().reservedBytes() == 0);
    }
}
