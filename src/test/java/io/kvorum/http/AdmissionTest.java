package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.health.HealthSource;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.RawHttp;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** When the node takes no requests, and what it writes down of those it took. */
class AdmissionTest {
    private static ApiFixture limitedTo(int inFlight) {
        return ApiFixture.serving("limits.inFlightRequests=" + inFlight);
    }

    @Test
    void a_full_node_refuses_clients_at_once_and_nobody_else() {
        try (ApiFixture api = limitedTo(2);
                RawHttp first = api.connect();
                RawHttp second = api.connect()) {
            Promise<Object> answer = Promise.promise();
            api.coordinator = message -> answer.future();
            first.write(RawHttp.request("GET", "/kv/a", null));
            second.write(RawHttp.request("GET", "/kv/b", null));
            await().until(() -> api.admission.requests() == 2);

            RawHttp.Response refused = api.send("GET", "/kv/c");
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.json().getString("code")).isEqualTo("overloaded");
            assertThat(refused.header("Retry-After")).isEqualTo("1");
            assertThat(api.send("GET", "/cluster/nodes").status()).isEqualTo(503);
            assertThat(api.send("GET", "/health/live").status()).isEqualTo(200);
            assertThat(api.send("GET", "/health/ready").status()).isEqualTo(200);
            assertThat(api.send("GET", "/metrics").text()).contains("kvorum_http_requests_in_flight 2.0");
            assertThat(api.send("GET", "/internal/ping").status()).isEqualTo(200);

            answer.complete(ApiFixture.read("a", Versioned.empty()));
            assertThat(first.read().status()).isEqualTo(404);
            assertThat(second.read().status()).isEqualTo(404);
            await().until(() -> api.admission.requests() == 0);
            assertThat(api.send("GET", "/kv/c").status()).isEqualTo(404);
        }
    }

    @Test
    void two_servers_of_a_node_count_their_clients_together() {
        try (ApiFixture api = limitedTo(1);
                RawHttp first = api.connect();
                RawHttp second = new RawHttp(api.serveOnAnotherLoop())) {
            Promise<Object> answer = Promise.promise();
            api.coordinator = message -> answer.future();
            first.write(RawHttp.request("GET", "/kv/a", null));
            await().until(() -> api.admission.requests() == 1);

            second.write(RawHttp.request("GET", "/kv/b", null));
            assertThat(second.read().json().getString("code")).isEqualTo("overloaded");
            assertThat(api.meters.scrape()).contains("kvorum_http_connections 2.0");

            answer.complete(ApiFixture.read("a", Versioned.empty()));
            assertThat(first.read().status()).isEqualTo(404);
            second.write(RawHttp.request("GET", "/kv/b", null));
            assertThat(second.read().status()).isEqualTo(404);
        }
    }

    @Test
    void a_client_that_left_while_it_waited_gives_its_place_back() {
        try (ApiFixture api = limitedTo(1)) {
            Promise<Object> answer = Promise.promise();
            api.coordinator = message -> answer.future();
            try (RawHttp gone = api.connect()) {
                gone.write(RawHttp.request("GET", "/kv/a", null));
                await().until(() -> api.admission.requests() == 1);
            }
            await().until(() -> api.meters.scrape().contains("kvorum_http_connections 0.0"));
            answer.complete(ApiFixture.read("a", Versioned.empty()));
            await().until(() -> api.meters.scrape().contains("status=\"499\""));
            assertThat(api.admission.requests()).isZero();
        }
    }

    private static final int LARGE_BYTES = 64 * 1024 * 1024;

    private static ApiFixture takingLargeValues() {
        int batchBytes = 8 * LARGE_BYTES;
        return ApiFixture.serving(
                "limits.valueBytes=" + LARGE_BYTES,
                "limits.batchBytes=" + batchBytes,
                "wal.segmentBytes=" + batchBytes);
    }

    /** Clients that announce bodies until these take all the memory there is for bodies, and send none. */
    private static List<RawHttp> takingAllMemory(ApiFixture api) {
        List<RawHttp> clients = new ArrayList<>();
        long left = ApiFixture.BODY_BYTES;
        while (left > 0) {
            int bytes = (int) Math.min(left, LARGE_BYTES);
            clients.add(api.connect());
            clients.get(clients.size() - 1).write(announced(bytes));
            left -= bytes;
        }
        await().until(() -> api.admission.requests() == clients.size());
        return clients;
    }

    @Test
    void bodies_that_memory_has_no_room_for_are_refused_before_they_come() {
        try (ApiFixture api = takingLargeValues()) {
            List<RawHttp> clients = takingAllMemory(api);

            try (RawHttp refused = api.connect()) {
                refused.write(announced(LARGE_BYTES));
                RawHttp.Response answer = refused.read();
                assertThat(answer.status()).isEqualTo(503);
                assertThat(answer.json().getString("code")).isEqualTo("overloaded");
                assertThat(answer.header("Retry-After")).isEqualTo("1");
            }
            try (RawHttp node = api.connect()) {
                node.write(
                        "POST /internal/replicate HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nX-Kvorum-Cluster: kvorum\r\n"
                                + "Expect: 100-continue\r\nContent-Length: " + LARGE_BYTES + "\r\n\r\n");
                assertThat(node.read().status()).isEqualTo(100);
            }

            clients.forEach(RawHttp::close);
            await().until(() -> api.meters.scrape().contains("kvorum_http_body_memory_bytes 0.0"));
        }
    }

    private static String announced(int bytes) {
        return "PUT /kv/a?timeoutMs=30000 HTTP/1.1\r\nHost: localhost\r\nContent-Type: text/plain\r\nContent-Length: "
                + bytes + "\r\n\r\n";
    }

    private static ApiFixture closingSilentConnectionsSoon() {

        return ApiFixture.paused(
                "quorum.peerTimeoutMs=1000",
                "quorum.timeoutMs=1000",
                "quorum.maxTimeoutMs=1000",
                "http.idleTimeoutMs=2000");
    }

    @Test
    void a_body_that_takes_long_keeps_no_memory_for_what_has_not_come() {
        try (ApiFixture api = closingSilentConnectionsSoon()) {
            try (RawHttp slow = api.connect()) {
                slow.write(announced(1_000_000).replace("?timeoutMs=30000", ""));
                await().until(() -> api.meters.scrape().contains("kvorum_http_body_memory_bytes 1000000.0"));
                await().atMost(Duration.ofMinutes(1)).until(() -> {
                    slow.write("x".repeat(1_000));
                    api.clock.step(60);
                    return api.meters.scrape().contains("kvorum_http_body_memory_bytes 62500.0");
                });
                assertThat(api.admission.requests()).isOne();
            }
            await().until(() -> api.meters.scrape().contains("kvorum_http_body_memory_bytes 0.0"));
        }
    }

    @Test
    void a_deadline_that_nobody_could_keep_is_the_clients_doing() {
        try (ApiFixture api = ApiFixture.serving()) {
            api.coordinator = message -> Vertx.currentContext()
                    .owner()
                    .timer(20, TimeUnit.MILLISECONDS)
                    .compose(late ->
                            Future.failedFuture(new KvorumException(FailureCode.READ_QUORUM_UNAVAILABLE, "too late")));
            assertThat(api.send("GET", "/kv/a?timeoutMs=1").status()).isEqualTo(503);
            assertThat(api.send("GET", "/kv/a").status()).isEqualTo(503);
            assertThat(api.send("GET", "/metrics").text())
                    .contains("kvorum_http_requests_seconds_count{method=\"GET\",route=\"/kv/:key\",status=\"499\"} 1")
                    .contains("kvorum_http_requests_seconds_count{method=\"GET\",route=\"/kv/:key\",status=\"503\"} 1");
        }
    }

    @Test
    void a_body_that_does_not_come_gives_back_its_place_and_its_memory_and_ends_the_connection() {
        try (ApiFixture api = closingSilentConnectionsSoon();
                RawHttp half = api.connect()) {
            half.write("PUT /kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Type: text/plain\r\n"
                    + "Content-Length: 100000\r\n\r\nhalf");
            await().until(() -> api.admission.requests() == 1);
            api.clock.resume();
            RawHttp.Response answer = half.read();
            assertThat(answer.status()).isEqualTo(408);
            assertThat(answer.header("Connection")).isEqualTo("close");
            assertThat(answer.json().getString("code")).isEqualTo("request_timeout");
            assertThat(answer.json().getString("outcome")).isEqualTo("not_applied");
            assertThat(answer.json().getBoolean("retryable")).isTrue();
            assertThat(answer.json().getString("detail")).contains("1000 ms", "1024 bytes per second", "4 bytes");
            assertThat(half.isClosedByServer()).isTrue();
            assertThat(api.admission.requests()).isZero();
            assertThat(api.meters.scrape()).contains("kvorum_http_body_memory_bytes 0.0");
            assertThat(api.asked).isEmpty();
        }
    }

    @Test
    void the_deadline_of_a_write_begins_when_its_body_is_there() {
        try (ApiFixture api = ApiFixture.paused();
                RawHttp slow = api.connect()) {
            api.coordinator = message -> Future.succeededFuture(ApiFixture.written("a", ApiFixture.text("slow")));

            slow.write("PUT /kv/a?timeoutMs=30000 HTTP/1.1\r\nHost: localhost\r\nContent-Type: text/plain\r\n"
                    + "Content-Length: 4\r\n\r\nsl");
            await().until(() -> api.admission.requests() == 1);
            api.clock.step(200);
            slow.write("ow");

            assertThat(slow.read().status()).isEqualTo(200);
            assertThat(api.lastAsked(WriteRequest.class).deadlineNanos() - api.clock.nanoTime())
                    .isEqualTo(30_000_000_000L);
        }
    }

    @Test
    void a_node_that_stops_does_not_wait_for_a_client_that_is_slow_to_send() {
        try (ApiFixture api = closingSilentConnectionsSoon();
                RawHttp half = api.connect()) {
            half.write(announced(100_000).replace("?timeoutMs=30000", ""));
            await().until(() -> api.admission.requests() == 1);
            api.status = HealthSource.Status.STOPPING;
            api.clock.resume();

            assertThat(half.read().json().getString("code")).isEqualTo("not_ready");
            assertThat(half.isClosedByServer()).isTrue();
        }
    }

    @Test
    void a_write_that_was_applied_is_never_said_to_be_refused_however_long_its_answer() {
        try (ApiFixture api = takingLargeValues()) {
            Value value = Value.text("x".repeat(100_000));
            Versioned two = ApiFixture.state(
                    ApiFixture.sibling("node1@00", 1, value), ApiFixture.sibling("node2@00", 1, value));
            api.coordinator = message -> Future.succeededFuture(
                    message instanceof ReadRequest ? ApiFixture.read("a", two) : ApiFixture.written("a", two));
            List<RawHttp> clients = takingAllMemory(api);

            assertThat(api.send("GET", "/kv/a").status()).isEqualTo(503);
            assertThat(api.send("DELETE", "/kv/a").status()).isEqualTo(200);
            clients.forEach(RawHttp::close);
        }
    }

    @Test
    @Tag("medium")
    void a_large_answer_takes_memory_until_it_is_written() {
        try (ApiFixture api = ApiFixture.serving()) {
            api.coordinator =
                    message -> Future.succeededFuture(ApiFixture.read("a", ApiFixture.text("x".repeat(40_000_000))));
            try (RawHttp slow = api.connect()) {
                slow.write(RawHttp.request("GET", "/kv/a", null));
                await().until(() -> api.meters.scrape().contains("kvorum_http_body_memory_bytes 4.0"));
            }
            await().until(() -> api.meters.scrape().contains("kvorum_http_body_memory_bytes 0.0"));
            assertThat(api.send("GET", "/kv/a").body()).hasSizeGreaterThan(40_000_000);
            await().until(() -> api.meters.scrape().contains("kvorum_http_body_memory_bytes 0.0"));
        }
    }

    @Test
    void clients_of_a_node_that_stops_hear_with_an_answer_that_the_connection_ends() {
        try (ApiFixture api = ApiFixture.alone()) {
            assertThat(api.send("GET", "/health/live").header("Connection")).isNull();
            api.status = HealthSource.Status.STOPPING;

            RawHttp.Response refused = api.sendBody("PUT", "/kv/a", "{\"value\":\"x\"}");

            assertThat(refused.json().getString("outcome")).isEqualTo("not_applied");
            assertThat(refused.header("Connection")).isEqualTo("close");
        }
    }

    @Test
    void before_it_is_ready_a_node_answers_probes_only() {
        try (ApiFixture api = ApiFixture.alone()) {
            api.status = HealthSource.Status.STARTING;
            api.topology = null;
            RawHttp.Response refused = api.send("GET", "/kv/a");
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.json().getString("code")).isEqualTo("not_ready");
            assertThat(refused.header("Retry-After")).isEqualTo("1");
            RawHttp.Response write = api.sendBody("PUT", "/kv/a", "{\"value\":\"x\"}");
            assertThat(write.json().getString("outcome")).isEqualTo("not_applied");
            assertThat(api.send("GET", "/health/live").json().getString("status"))
                    .isEqualTo("up");
            RawHttp.Response ready = api.send("GET", "/health/ready");
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.json().getString("stage")).isEqualTo("starting");
            RawHttp.Response health = api.send("GET", "/health");
            assertThat(health.status()).isEqualTo(200);
            assertThat(health.json().getString("status")).isEqualTo("starting");
            assertThat(health.json().getBoolean("ready")).isFalse();
            assertThat(health.json().getString("reads")).isEqualTo("none");
            assertThat(health.json().getValue("keys")).isNull();
            assertThat(health.json().getValue("epoch")).isNull();
            assertThat(api.send("GET", "/cluster/nodes").json().getString("code"))
                    .isEqualTo("not_ready");
            RawHttp.Response ping = api.send("GET", "/internal/ping");
            assertThat(ping.json().getString("code")).isEqualTo("not_ready");
            assertThat(ping.header("X-Kvorum-Node")).isEqualTo("node1");
        }
    }

    @Test
    void a_request_leaves_one_line_without_its_key() {
        assertThat(linesAtLevel("all"))
                .hasSize(2)
                .first()
                .asString()
                .matches("GET /kv/:key 404 \\d+\\.\\d{3} ms id=first from=127\\.0\\.0\\.1:\\d+ code=not_found");
    }

    @Test
    void a_request_that_the_node_could_not_serve_leaves_a_line_that_says_why() {
        assertThat(lineOfFailure(FailureCode.DISK_FULL, "The disk has 7 bytes left"))
                .matches("PUT /kv/:key 507 .* from=\\S+ code=disk_full detail=\"The disk has 7 bytes left\"");
    }

    @Test
    void what_is_the_clients_mistake_is_not_told_in_full() {
        assertThat(lineOfFailure(FailureCode.CLOCK_SKEW, "The context token is ahead"))
                .endsWith(" code=clock_skew");
    }

    @Test
    void a_detail_cannot_pass_for_a_line_or_an_end_of_its_own() {
        assertThat(lineOfFailure(
                        FailureCode.UNAVAILABLE,
                        "node2 said \"no\"\r\nPUT /kv/:key 200\u2028\u001b[2K" + "é".repeat(2_000)))
                .endsWith(" detail=\"node2 said 'no'??PUT /kv/:key 200??[2K" + "é".repeat(962) + '"');
    }

    private static String lineOfFailure(FailureCode code, String detail) {
        return linesOf("all", api -> {
                    api.coordinator = message -> Future.failedFuture(new KvorumException(code, detail));
                    api.sendBody("PUT", "/kv/secret", "{\"value\":\"v\"}");
                })
                .get(0);
    }

    @Test
    void the_log_can_be_limited_to_errors_or_silenced() {
        assertThat(linesAtLevel("errors")).hasSize(1).first().asString().startsWith("GET /kv/:key 500 ");
        assertThat(linesAtLevel("none")).isEmpty();
    }

    @Test
    void what_nodes_ask_one_another_leaves_lines_at_debug_only() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger("kvorum.http");
        Level before = logger.getLevel();
        logger.setLevel(Level.DEBUG);
        logger.addAppender(lines);
        try (ApiFixture api = ApiFixture.serving()) {
            api.send("GET", "/internal/ping", "X-Kvorum-Cluster", "kvorum");
            api.send("GET", "/internal/ping", "X-Kvorum-Cluster", "another");
            await().until(() -> api.meters.scrape().contains("status=\"403\""));
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(before);
        }
        assertThat(lines.list).hasSize(2).allSatisfy(line -> {
            assertThat(line.getLevel()).isEqualTo(Level.DEBUG);
            assertThat(line.getFormattedMessage()).startsWith("GET /internal/ping ");
        });
    }

    private static List<String> linesAtLevel(String requests) {
        return linesOf(requests, api -> {
            api.coordinator = message -> Future.succeededFuture(ApiFixture.read("secret", Versioned.empty()));
            api.send("GET", "/kv/secret", "X-Request-Id", "first");
            api.coordinator = message -> Future.failedFuture(new IllegalStateException("a bug"));
            api.send("GET", "/kv/secret", "X-Request-Id", "second");
            await().until(() -> api.meters.scrape().contains("status=\"500\""));
        });
    }

    private static List<String> linesOf(String requests, Consumer<ApiFixture> calls) {
        Logger logger = (Logger) LoggerFactory.getLogger("kvorum.http");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Level before = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
        try (ApiFixture api = ApiFixture.serving("log.requests=" + requests)) {
            calls.accept(api);
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(before);
        }
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
