package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.access.Caller;
import io.kvorum.access.Rights;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.ManualClock;
import io.kvorum.version.Value;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowLogTest {
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";

    /** The coordinator takes longer than any threshold of 1 ms, and waits for the disk meanwhile. */
    private static ApiFixture slow(String... settings) {
        ApiFixture api = ApiFixture.serving(settings);
        api.coordinator = message -> {
            Waits waits = ((WriteRequest) message).waits();
            waits.waitFor(Waits.Cause.DISK);
            return Vertx.currentContext().owner().timer(3).map(passed -> {
                waits.end();
                return ApiFixture.written("secret", ApiFixture.state(ApiFixture.sibling("a", 1, Value.text("v"))));
            });
        };
        return api;
    }

    @Test
    void a_slow_request_gets_one_line_with_its_size_its_wait_and_its_trace_but_no_key() {
        try (LoggedLines lines = LoggedLines.of("kvorum.http");
                ApiFixture api = slow("log.slowMs=1")) {
            int sent = api.sendBody(
                            "PUT",
                            "/kv/secret",
                            "12345",
                            "Content-Type",
                            "text/plain",
                            "traceparent",
                            "00-" + TRACE + "-00f067aa0ba902b7-01")
                    .text()
                    .length();
            api.sendBody(
                    "POST", "/kv", "{\"key\":\"secret\",\"value\":\"v\"}\n", "Content-Type", "application/x-ndjson");

            await().until(() -> lines.all().size() == 2);
            assertThat(lines.all().get(0))
                    .matches("WARN PUT /kv/:key 200 .* trace=" + TRACE + " slow=true in=5 out=" + sent
                            + " wait.disk=[0-9.]+");
            assertThat(lines.all().get(1))
                    .matches("WARN POST /kv 200 .* slow=true in=29 out=[1-9]\\d+ wait.disk=[0-9.]+");
            assertThat(lines.all()).noneMatch(line -> line.contains("secret"));
        }
    }

    @Test
    void the_line_is_written_whatever_log_requests_says() {
        try (LoggedLines lines = LoggedLines.of("kvorum.http");
                ApiFixture api = slow("log.slowMs=1", "log.requests=none", "log.keys=all")) {
            api.sendBody("PUT", "/kv/wanted", "v", "Content-Type", "text/plain");

            await().until(() -> lines.all().size() == 1);
            assertThat(lines.all().get(0)).contains(" key=\"wanted\" slow=true ");
        }
    }

    @Test
    void lines_beyond_the_rate_are_counted() {
        ManualClock clock = new ManualClock();
        LineLimiter lines = new LineLimiter(clock);

        assertThat(IntStream.range(0, 25).filter(i -> lines.tryAcquire())).hasSize(10);
        clock.advanceMillis(1_000);

        assertThat(lines.tryAcquire()).isTrue();
        assertThat(lines.takeSkippedField()).isEqualTo(" skipped=15");
        assertThat(lines.takeSkippedField()).isEmpty();
    }

    @Test
    void a_malformed_traceparent_is_ignored() {
        List<String> malformed = List.of(
                "00-" + "0".repeat(32) + "-00f067aa0ba902b7-01",
                "00-" + TRACE + "-0000000000000000-01",
                "ff-" + TRACE + "-00f067aa0ba902b7-01",
                "00-" + TRACE + "-00f067aa0ba902b7-01-more",
                "00-x\" by=admin-00f067aa0ba902b7-01");
        try (LoggedLines lines = LoggedLines.of("kvorum.http");
                ApiFixture api = ApiFixture.serving()) {
            malformed.forEach(header -> api.send("GET", "/nothing", "traceparent", header));
            api.send("GET", "/nothing", "traceparent", "01-" + TRACE + "-00f067aa0ba902b7-01-more");

            await().until(() -> lines.all().size() == malformed.size() + 1);
            assertThat(lines.all())
                    .filteredOn(line -> line.contains("trace="))
                    .containsExactly(lines.all().get(malformed.size()));
        }
    }

    @Test
    void the_labels_of_accounts_are_bounded() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        AccountMeters meters = AccountMeters.ofRequests(registry);

        for (int i = 0; i < 150; i++) {
            meters.count(new Caller(Caller.Kind.JWT, "person" + i, Rights.ALL));
            meters.count(new Caller(Caller.Kind.TOKEN, "account" + i, Rights.ALL));
        }

        assertThat(registry.getMeters()).hasSize(AccountMeters.MAX_ACCOUNTS + 2);
        assertThat(registry.get("kvorum.account.requests")
                        .tag("account", "(jwt)")
                        .counter()
                        .count())
                .isEqualTo(150);
        assertThat(registry.get("kvorum.account.requests")
                        .tag("account", "(other)")
                        .counter()
                        .count())
                .isEqualTo(51);
    }
}
