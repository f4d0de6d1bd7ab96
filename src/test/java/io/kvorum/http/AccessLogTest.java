package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.http.health.HealthSource;
import io.kvorum.testing.LoggedLines;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccessLogTest {
    /** One read that is answered, then one that fails. */
    private static List<String> linesOfTwoReads(String target, String... settings) {
        try (LoggedLines lines = LoggedLines.of("kvorum.http");
                ApiFixture api = ApiFixture.serving(settings)) {
            api.coordinator = message -> Future.succeededFuture(ApiFixture.read("any", Versioned.empty()));
            api.send("GET", target);
            api.coordinator = message -> Future.failedFuture(new IllegalStateException("a bug"));
            api.send("GET", target);
            await().until(() -> lines.all().size() == 2);
            return lines.all();
        }
    }

    @Test
    void no_line_names_the_key_unless_that_is_asked_for() {
        assertThat(linesOfTwoReads("/kv/secret")).noneMatch(line -> line.contains("secret"));
        assertThat(linesOfTwoReads("/kv/wanted", "log.keys=all")).allMatch(line -> line.contains(" key=\"wanted\""));
        assertThat(linesOfTwoReads("/kv/wanted", "log.keys=errors"))
                .satisfiesExactly(
                        answered -> assertThat(answered).doesNotContain("wanted"),
                        failed -> assertThat(failed).contains(" 500 ", " key=\"wanted\" code=internal"));
    }

    @Test
    void a_key_cannot_pass_for_anything_else_in_the_log() {
        assertThat(linesOfTwoReads("/kv/a%22%20code=no%5C%0AWARN%20%E2%80%AE%C3%A9", "log.keys=all"))
                .allMatch(line -> line.contains(" key=\"a\\\" code=no\\\\\\u000aWARN \\u202eé\""));
        assertThat(AccessLog.quoteKey("x".repeat(1_025))).isEqualTo("\"" + "x".repeat(1_024) + "\"...");
        assertThat(AccessLog.quoteKey("%zz")).as("no text at all").isEqualTo("\"%zz\"");
    }

    @Test
    void a_node_that_starts_refuses_without_a_warning() {
        try (LoggedLines lines = LoggedLines.of("kvorum.http");
                ApiFixture api = ApiFixture.serving()) {
            api.status = HealthSource.Status.STARTING;
            api.send("GET", "/health/ready");
            api.send("GET", "/kv/a");
            await().until(() -> lines.all().size() == 2);
            assertThat(lines.all())
                    .allMatch(line -> line.startsWith("INFO GET ") && line.contains(" 503 "))
                    .allMatch(line -> line.contains("code=not_ready"));
        }
    }
}
