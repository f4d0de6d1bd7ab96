package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.cluster.status.ServedRequests;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.RawHttp;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A batch has the status 200 whatever becomes of its items, so metrics, status and the log must look inside. */
class BatchMetersTest {
    private static final String ITEMS = "kvorum_batch_items_seconds_count";

    /** A write of a key that is named after a failure code fails with it. */
    private static Future<?> coordinate(Object message) {
        if (message instanceof ReadRequest read) {
            Versioned held = read.key().equals("absent") ? Versioned.empty() : ApiFixture.text("v");
            return Future.succeededFuture(ApiFixture.read(read.key(), held));
        }
        String key = ((WriteRequest) message).key();
        return FailureCode.fromCode(key)
                .<Future<?>>map(code -> Future.failedFuture(new KvorumException(code, "because of " + key)))
                .orElseGet(() -> Future.succeededFuture(ApiFixture.written(key, ApiFixture.text("v"))));
    }

    private static List<String> series(ApiFixture api, String metric) {
        return api.meters
                .scrape()
                .lines()
                .filter(line -> line.startsWith(metric + "{"))
                .map(line -> line.substring(metric.length()).replace("\"", ""))
                .toList();
    }

    @Test
    void each_item_counts_as_a_request_of_its_own_would_and_the_batch_still_counts_once() {
        try (ApiFixture api = ApiFixture.serving()) {
            api.coordinator = BatchMetersTest::coordinate;

            api.sendBody("POST", "/kv", """
                    {"op":"get","key":"a"}
                    {"op":"get","key":"absent"}
                    {"key":"a","value":"v"}
                    {"key":"a","value":"w"}
                    {"op":"delete","key":"outcome_unknown"}
                    {"op":"fly","key":"a"}
                    """);
            api.send("GET", "/kv/a");

            await().untilAsserted(() -> assertThat(series(api, "kvorum_account_operations_total"))
                    .containsExactly("{account=(anonymous)} 7.0"));
            assertThat(series(api, "kvorum_account_requests_total")).containsExactly("{account=(anonymous)} 2.0");
            assertThat(series(api, ITEMS))
                    .containsExactlyInAnyOrder(
                            "{method=GET,status=200} 1",
                            "{method=GET,status=404} 1",
                            "{method=PUT,status=200} 2",
                            "{method=DELETE,status=504} 1",
                            "{method=other,status=400} 1");
            ServedRequests served = RequestTotals.of(api.meters);
            assertThat(List.of(served.read(), served.write(), served.batch(), served.batchRead(), served.batchWrite()))
                    .map(counts -> counts.failed() + " of " + counts.count())
                    .containsExactly("0 of 1", "0 of 0", "0 of 1", "0 of 2", "1 of 3");
        }
    }

    @Test
    void an_item_with_a_deadline_that_nobody_could_keep_is_the_clients_doing() {
        try (ApiFixture api = ApiFixture.serving()) {
            api.coordinator = message -> Vertx.currentContext()
                    .owner()
                    .timer(20, TimeUnit.MILLISECONDS)
                    .compose(late ->
                            Future.failedFuture(new KvorumException(FailureCode.READ_QUORUM_UNAVAILABLE, "too late")));

            api.sendBody("POST", "/kv", """
                    [{"op":"get","key":"a","timeoutMs":1}, {"op":"get","key":"b"}]""");

            assertThat(series(api, ITEMS))
                    .containsExactlyInAnyOrder("{method=GET,status=499} 1", "{method=GET,status=503} 1");
        }
    }

    @Test
    void items_whose_client_has_left_are_no_failures_of_the_node() {
        try (ApiFixture api = ApiFixture.serving()) {
            Promise<Object> held = Promise.promise();
            api.coordinator = message -> held.future();
            String body = "[{\"key\":\"a\",\"value\":1},{\"key\":\"a\",\"value\":2}]";
            try (RawHttp client = api.connect()) {
                client.write(
                        "POST /kv HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
                await().until(() -> api.asked.size() == 1);
            }
            await().until(() ->
                    api.meters.get("kvorum.http.connections").gauge().value() == 0);

            held.fail(new KvorumException(FailureCode.DEADLINE_EXPIRED, "abandoned"));

            await().untilAsserted(() -> assertThat(series(api, ITEMS)).containsExactly("{method=PUT,status=499} 2"));
        }
    }

    @Test
    void a_batch_with_failed_items_is_logged_as_an_error_with_a_failure_that_needs_attention() {
        try (LoggedLines lines = LoggedLines.of("kvorum.http");
                ApiFixture api = ApiFixture.serving("log.requests=errors", "log.slowMs=0")) {
            api.coordinator = BatchMetersTest::coordinate;

            api.sendBody("POST", "/kv", """
                    [{"key":"a","value":1}, {"op":"get","key":"absent"}]""");
            api.sendBody("POST", "/kv", """
                    [{"key":"quota_exceeded","value":1}]""");
            api.sendBody("POST", "/kv", """
                    [{"key":"quota_exceeded","value":1}, {"key":"overloaded","value":1}, {"key":"a","value":1}]""");

            await().untilAsserted(() -> assertThat(lines.all())
                    .satisfiesExactly(
                            routine -> assertThat(routine)
                                    .startsWith("INFO POST /kv 200 ")
                                    .contains(" failed=1 code=quota_exceeded "),
                            alarming -> assertThat(alarming)
                                    .startsWith("WARN POST /kv 200 ")
                                    .endsWith(" failed=2 code=overloaded detail=\"because of overloaded\"")));
        }
    }

    @Test
    void only_ten_refusals_of_an_overload_are_logged_in_a_second_and_the_next_line_counts_the_rest() {
        try (LoggedLines lines = LoggedLines.of("kvorum.http");
                ApiFixture api = ApiFixture.paused("log.slowMs=0")) {
            api.coordinator = BatchMetersTest::coordinate;
            for (int i = 0; i < 13; i++) {
                api.sendBody("PUT", "/kv/overloaded", "v", "Content-Type", "text/plain");
            }
            api.sendBody("PUT", "/kv/a", "v", "Content-Type", "text/plain");
            await().until(() -> lines.all().stream().anyMatch(line -> line.startsWith("INFO")));
            api.clock.step(1_000);
            api.sendBody("PUT", "/kv/overloaded", "v", "Content-Type", "text/plain");

            await().untilAsserted(() ->
                    assertThat(lines.all()).hasSize(12).last().asString().endsWith(" skipped=3"));
        }
    }
}
