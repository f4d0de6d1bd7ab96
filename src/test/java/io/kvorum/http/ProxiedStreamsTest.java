package io.kvorum.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.bus.CoordinatorMessages.ListKeys;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.Nginx;
import io.kvorum.testing.RawHttp;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers that are sent while they are made, in HTTP/1.0 and through nginx. */
@Tag("deploy")
class ProxiedStreamsTest {
    private static final String LINES = "application/x-ndjson";
    private static final String ITEM = "{\"key\":\"k\",\"value\":\"v\"}";

    private static ApiFixture api;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        api = ApiFixture.serving();
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    /** Writes succeed. A list has a short page, another one that may be too long to be collected, and a last one that may fail. */
    private static void coordinate(boolean isLong, boolean isCut) {
        api.coordinator = message -> {
            if (message instanceof WriteRequest write) {
                return Future.succeededFuture(ApiFixture.written(write.key(), ApiFixture.text("v")));
            }
            if (message instanceof ReadRequest read) {
                return Future.succeededFuture(ApiFixture.read(read.key(), ApiFixture.text("v".repeat(1 << 20))));
            }
            String after = ((ListKeys) message).request().after();
            if (after == null) {
                return page("first", 1, "first");
            }
            if (after.equals("first")) {
                return page("second", isLong ? CollectedAnswer.MAX_BYTES : 1, "second");
            }
            return isCut
                    ? Future.failedFuture(new KvorumException(FailureCode.UNAVAILABLE, "nobody answered"))
                    : page("third", 1, null);
        };
    }

    private static Future<ListAnswer> page(String key, int bytes, String next) {
        ListEntry entry = ListEntry.of(key, ApiFixture.text("v".repeat(bytes)), true);
        return Future.succeededFuture(new ListAnswer(List.of(entry), next));
    }

    /** The first characters of each line. */
    private static List<String> shortened(String answer) {
        return answer.lines()
                .map(line -> line.substring(0, Math.min(line.length(), 17)))
                .toList();
    }

    /** All that comes until the connection ends in an orderly way. */
    private static String inHttp10(String method, String connection, String header, String body) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write((method + " /kv HTTP/1.0\r\nConnection: " + connection + "\r\n" + header
                                    + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                            .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void a_short_stream_in_http_1_0_has_a_length_or_the_status_of_its_failure() throws IOException {
        coordinate(false, false);
        assertThat(inHttp10("GET", "close", "Accept: " + LINES, "")).contains("content-length", "first", "third");
        assertThat(inHttp10("POST", "close", "Content-Type: " + LINES, (ITEM + "\n").repeat(500)))
                .contains("content-length");
        coordinate(false, true);
        assertThat(inHttp10("GET", "close", "Accept: " + LINES, "")).startsWith("HTTP/1.0 503");
        await().until(() -> api.admission.bodies().reservedBytes() == 0);
    }

    @Test
    void results_come_in_any_order_only_where_they_can_be_streamed() throws IOException {
        coordinate(false, false);
        RawHttp.Response streamed = api.sendBody("POST", "/kv", ITEM, "Content-Type", LINES, "X-Kvorum-Order", "any");
        assertThat(streamed.text()).startsWith("{\"item\":1,\"status\":200,");
        assertThat(streamed.header("X-Accel-Buffering")).isEqualTo("no");
        assertThat(inHttp10("POST", "close", "X-Kvorum-Order: any\r\nContent-Type: " + LINES, ITEM))
                .contains("\r\n{\"status\":200,");
    }

    @Test
    void a_long_stream_in_http_1_0_ends_with_its_connection_despite_keep_alive() throws IOException {
        coordinate(true, false);
        assertThat(shortened(inHttp10("GET", "keep-alive", "Accept: " + LINES, "")))
                .contains("connection: close")
                .endsWith("{\"key\":\"first\",\"t", "{\"key\":\"second\",\"", "{\"key\":\"third\",\"t");

        String reads = String.join(",", Collections.nCopies(9, "{\"op\":\"get\",\"key\":\"k\"}"));
        String array = inHttp10("POST", "keep-alive", "Content-Type: application/json", "[" + reads + "]");
        assertThat(new JsonArray(array.substring(array.indexOf("\r\n\r\n"))).size())
                .isEqualTo(9);
        await().until(() -> api.admission.bodies().reservedBytes() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "keep-alive"})
    void a_long_stream_in_http_1_0_that_is_cut_ends_with_a_reset(String connection) {
        coordinate(true, true);
        assertThatThrownBy(() -> inHttp10("GET", connection, "Accept: " + LINES, ""))
                .isInstanceOf(SocketException.class);
    }

    @Test
    void a_long_list_in_http_1_0_over_tls_is_refused() {
        Exchange read = (Exchange) Proxy.newProxyInstance(
                Exchange.class.getClassLoader(),
                new Class<?>[] {Exchange.class},
                (exchange, method, arguments) -> false);
        Answer endless = Answer.stream(LINES, new byte[1], () -> Future.succeededFuture(new byte[1 << 20]));

        Future<Answer> collected =
                new CollectedAnswer(read, endless, CollectedAnswer.MAX_BYTES, true, bytes -> {}).collect();

        assertThat(collected.cause()).hasMessageContaining("proxy_http_version 1.1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_reader_behind_nginx_can_tell_a_cut_list_from_a_whole_one(boolean deployed) throws IOException {
        String node = "127.0.0.1:" + api.port();
        try (Nginx nginx = deployed
                ? Nginx.withShippedConfig(directory, node, node, node)
                : Nginx.withDirectives(directory, "proxy_pass http://" + node + ";")) {
            for (boolean cut : List.of(false, true)) {
                coordinate(true, cut);
                RawHttp.Response answer = RawHttp.send(nginx.port(), "GET", "/kv", null, "Accept", LINES);
                assertThat(answer.status()).isEqualTo(200);
                assertThat(answer.isComplete()).isEqualTo(!cut);
            }
        }
    }

    /** The body is longer than what the sockets and the node hold of it. */
    @Test
    void nginx_gets_no_answer_before_it_has_sent_all_of_a_batch() throws IOException {
        coordinate(false, false);
        String node = "127.0.0.1:" + api.port();
        String large = "{\"key\":\"k\",\"value\":\"" + "v".repeat(100_000) + "\"}\n";
        byte[] body = ((ITEM + "\n").repeat(500) + large.repeat(80)).getBytes(UTF_8);
        try (Nginx nginx = Nginx.withShippedConfig(directory, node, node, node)) {
            RawHttp.Response answer = RawHttp.send(nginx.port(), "POST", "/kv", body, "Content-Type", LINES);
            assertThat(answer.text().lines()).hasSize(580).allMatch(line -> line.startsWith("{\"status\":200"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"X-Forwarded-For", "X-Real-IP", "Forwarded", "Via", "X-Kvorum-Buffer"})
    void a_batch_through_a_proxy_begins_when_all_of_it_has_come(String header) {
        coordinate(false, false);
        api.asked.clear();
        try (RawHttp http = api.connect()) {
            String length = Integer.toString(2 * ITEM.length() + 1);
            http.write(RawHttp.request(
                    "POST",
                    "/kv",
                    (ITEM + "\n").getBytes(UTF_8),
                    "Content-Type",
                    LINES,
                    "Content-Length",
                    length,
                    header,
                    "True"));
            // The same loop answers this, after it has read the first line.
            assertThat(api.send("GET", "/health/live").status()).isEqualTo(200);
            assertThat(api.asked).isEmpty();
            http.write(ITEM);
            assertThat(http.read().text().lines()).hasSize(2);
        }
    }
}
