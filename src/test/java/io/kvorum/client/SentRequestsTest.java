package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Pins what the client sends, because released nodes must understand it. Queries and headers have no order, so they are sorted. */
@ExtendWith(VertxExtension.class)
class SentRequestsTest {
    private static final Set<String> HEADERS = Set.of("Content-Type", "If-Match", "If-None-Match", "X-Kvorum-Context");
    private static final String LONG_CONTEXT = "c".repeat(8 * 1024 + 1);
    private static final Value BYTES = new Value("v".getBytes(UTF_8), "a/b");

    /** No node would take the quorum or the context, but that is for the node to say. */
    private static final PutOptions ALL = new PutOptions(
            new QuorumLevel("02"),
            null,
            "opaque",
            true,
            Duration.ofSeconds(90),
            Instant.parse("2030-12-24T20:15:30Z"),
            "a:1",
            "*");

    private static Vertx vertx;
    private static KvClient http;
    private static RawClient raw;
    private static KvClient bus;
    private static volatile Object last;

    @BeforeAll
    static void start(Vertx provided) {
        vertx = provided;
        HttpServer node = vertx.createHttpServer()
                .requestHandler(request -> request.body().onSuccess(body -> {
                    last = describe(request, body);
                    request.response().end("{\"keys\":[]}");
                }));
        int port = await(node.listen(0, "127.0.0.1")).actualPort();
        KvClientOptions options = KvClientOptions.of("127.0.0.1:" + port).timeout(Duration.ofMinutes(1));
        http = KvClient.http(vertx, options);
        raw = RawClient.http(vertx, options);
        bus = KvClient.eventBus(vertx, "n", Duration.ofMinutes(1));
        for (String operation : List.of("get", "patch", "list")) {
            vertx.eventBus().consumer("kvorum.n.kv." + operation, message -> {
                last = message.body();
                message.reply(new JsonObject());
            });
        }
    }

    private static String describe(HttpServerRequest request, Buffer body) {
        Stream<String> query = request.query() == null
                ? Stream.of()
                : Stream.of(request.query().split("&"));
        Stream<String> headers =
                HEADERS.stream().filter(request.headers()::contains).map(name -> name + ": " + request.getHeader(name));
        return Stream.of(
                        Stream.of(request.method() + " " + request.path()),
                        query.sorted(),
                        headers.sorted(),
                        Stream.of(body.toString()))
                .flatMap(parts -> parts)
                .collect(Collectors.joining(" "))
                .strip();
    }

    private static Object sent(Future<?> request) {
        await(request.otherwiseEmpty());
        return last;
    }

    @Test
    void options_stand_in_the_query_and_the_headers_as_the_caller_spelt_them() {
        String query = "expires=2030-12-24T20:15:30Z returnBody=true ttl=90000ms w=02";
        String conditions = "If-Match: \"a:1\" If-None-Match: *";

        assertThat(sent(http.get("k", GetOptions.DEFAULT.linearizable()))).isEqualTo("GET /kv/k r=linearizable");
        assertThat(sent(http.put("k", BYTES, ALL)))
                .isEqualTo("PUT /kv/k " + query + " Content-Type: a/b " + conditions + " X-Kvorum-Context: opaque v");
        assertThat(sent(http.expire("k", ALL))).isEqualTo("PATCH /kv/k " + query + " " + conditions);
        assertThat(sent(http.expire("k", PutOptions.DEFAULT))).isEqualTo("PATCH /kv/k ttl=none");
        assertThat(sent(http.delete("k", new DeleteOptions(QuorumLevel.of(1), null, "opaque", "*"))))
                .isEqualTo("DELETE /kv/k w=1 If-Match: * X-Kvorum-Context: opaque");
    }

    @Test
    void a_context_goes_into_the_body_when_that_is_json_or_a_header_is_too_small() {
        String json = " /kv/k Content-Type: application/json ";
        PutOptions seen = PutOptions.DEFAULT.context("opaque");

        assertThat(sent(http.put(
                        "k", Value.text("v"), seen.ttl(Duration.ofMillis(5)).ifAbsent())))
                .isEqualTo("PUT /kv/k ttl=5ms Content-Type: application/json If-None-Match: *"
                        + " {\"value\":\"v\",\"context\":\"opaque\"}");
        assertThat(sent(http.put("k", Value.json("[1.50]"), seen)))
                .isEqualTo("PUT" + json + "{\"value\":[1.50],\"context\":\"opaque\"}");
        assertThat(sent(http.put("k", BYTES, seen.context(LONG_CONTEXT))))
                .isEqualTo("PUT" + json + "{\"valueBase64\":\"dg==\",\"contentType\":\"a/b\",\"context\":\""
                        + LONG_CONTEXT + "\"}");
        assertThat(sent(http.delete("k", DeleteOptions.DEFAULT.context(LONG_CONTEXT))))
                .isEqualTo("DELETE" + json + "{\"context\":\"" + LONG_CONTEXT + "\"}");
    }

    @Test
    void a_list_has_its_keys_percent_encoded() {
        assertThat(sent(http.list(ListOptions.DEFAULT))).isEqualTo("GET /kv prefix=");
        assertThat(sent(http.list(new ListOptions("a&", "a&é", 7, true, null))))
                .isEqualTo("GET /kv after=a%26%C3%A9 limit=7 prefix=a%26 values=true");
        assertThat(sent(http.count("a:"))).isEqualTo("GET /kv count=true prefix=a%3A");
        assertThat(sent(raw.page("a.", "a/", 0, QuorumLevel.of(1))))
                .isEqualTo("GET /kv after=a%2F limit=0 prefix=a%2E r=1 values=true");
    }

    @Test
    void a_prefix_of_null_is_not_taken_for_all_keys() {
        for (KvClient client : List.of(http, bus)) {
            assertThatNullPointerException().isThrownBy(() -> client.list(ListOptions.of(null)));
            assertThatNullPointerException().isThrownBy(() -> client.count(null));
        }
    }

    @Test
    void items_of_a_batch_keep_the_order_of_their_members() {
        assertThat(Stream.of(
                                BatchRequest.put("k", BYTES, ALL.timeout(Duration.ofSeconds(1))),
                                BatchRequest.get("k", new GetOptions(QuorumLevel.of(2), Duration.ofSeconds(1))),
                                BatchRequest.delete("k", new DeleteOptions(QuorumLevel.of(1), null, "opaque", "*")))
                        .map(request -> request.item().encode() + "\n")
                        .collect(Collectors.joining()))
                .isEqualTo("""
                        {"key":"k","context":"opaque","timeoutMs":900,"valueBase64":"dg==","contentType":"a/b","w":"02",\
                        "ifMatch":"\\"a:1\\"","ifNoneMatch":"*","returnBody":true,"ttl":"90000ms","expires":"2030-12-24T20:15:30Z"}
                        {"key":"k","timeoutMs":900,"r":"2","op":"get"}
                        {"key":"k","context":"opaque","w":"1","ifMatch":"*","op":"delete"}
                        """);
    }

    @Test
    void messages_of_the_event_bus_have_a_member_for_each_option() {
        assertThat(sent(bus.get("k"))).isEqualTo(JsonObject.of("key", "k"));
        assertThat(sent(bus.expire("k", PutOptions.DEFAULT.context("opaque"))))
                .isEqualTo(JsonObject.of("key", "k", "ttl", "none"));
        assertThat(sent(bus.list(new ListOptions("a&", "a&é", 7, true, Duration.ofMinutes(1)))))
                .isEqualTo(
                        JsonObject.of("prefix", "a&", "after", "a&é", "limit", 7, "values", true, "timeoutMs", 54_000));
        assertThat(sent(bus.count("a:"))).isEqualTo(JsonObject.of("prefix", "a:", "count", true));
    }
}
