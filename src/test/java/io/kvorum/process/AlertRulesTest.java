package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.testing.Dashboard;
import io.kvorum.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The alarms go off when they should, and the dashboard's queries parse. Without Prometheus' own {@code promtool} this is skipped;
 * with {@code REQUIRE_PROMTOOL=1} in the environment it fails instead.
 */
@Tag("deploy")
class AlertRulesTest {
    @BeforeEach
    void needPromtool() {
        boolean installed = Program.isInstalled("promtool");
        if ("1".equals(System.getenv("REQUIRE_PROMTOOL"))) {
            assertThat(installed).as("REQUIRE_PROMTOOL=1: is promtool there").isTrue();
        }
        assumeTrue(installed, "The alarms and the dashboard are not tested: there is no promtool on the PATH");
    }

    @Test
    @Tag("long")
    void each_alarm_sounds_for_its_trouble_and_for_nothing_else() throws Exception {
        Program.Result checked = Program.run("promtool", "check", "rules", "deploy/alerts.yml");
        assertThat(checked.status()).as(checked.output()).isZero();
        Program.Result tested = Program.run("promtool", "test", "rules", "deploy/alerts.test.yml");
        assertThat(tested.status()).as(tested.output()).isZero();
    }

    /** Each second brings 1 slow and failed read, 1 refused batch, and 1 batch of 200 quick writes, of which 50 fail. */
    @Test
    void the_dashboard_counts_the_items_of_batches(@TempDir Path directory) throws Exception {
        List<Map<String, String>> series = List.of(
                rising("kvorum_http_requests_seconds_count", "route='/kv/:key',method='GET',status='503'", 1),
                rising("kvorum_http_requests_seconds_count", "route='/kv',method='POST',status='503'", 1),
                rising("kvorum_http_requests_seconds_count", "route='/kv',method='POST',status='200'", 1),
                rising("kvorum_batch_items_seconds_count", "method='PUT',status='200'", 150),
                rising("kvorum_batch_items_seconds_count", "method='PUT',status='507'", 50),
                rising("kvorum_http_requests_seconds_bucket", "route='/kv/:key',method='GET',le='1.0'", 0),
                rising("kvorum_http_requests_seconds_bucket", "route='/kv/:key',method='GET',le='2.0'", 1),
                rising("kvorum_http_requests_seconds_bucket", "route='/kv/:key',method='GET',le='+Inf'", 1),
                rising("kvorum_batch_items_seconds_bucket", "method='PUT',le='1.0'", 200),
                rising("kvorum_batch_items_seconds_bucket", "method='PUT',le='2.0'", 200),
                rising("kvorum_batch_items_seconds_bucket", "method='PUT',le='+Inf'", 200),
                rising("kvorum_account_requests_total", "account='shop'", 3),
                rising("kvorum_account_operations_total", "account='shop'", 202));
        List<Map<String, Object>> panels = List.of(
                shows("Reads and writes", 202),
                shows("Failed reads and writes", 52),
                shows("Responses by status", 202),
                shows("Who sends the requests?", 202),
                shows("Latency, p99", 1),
                shows("How long do requests take?", 1 + 2));
        Path file = directory.resolve("panels.yml");
        Map<String, Object> test = Map.of("interval", "1m", "input_series", series, "promql_expr_test", panels);
        new ObjectMapper().writeValue(file.toFile(), Map.of("tests", List.of(test)));

        Program.Result tested = Program.run("promtool", "test", "rules", file.toString());

        assertThat(tested.status()).as(tested.output()).isZero();
    }

    private static Map<String, String> rising(String metric, String labels, int perSecond) {
        return Map.of("series", metric + "{job='kvorum'," + labels + "}", "values", "0+" + 60 * perSecond + "x5");
    }

    /** Expects the lines of a panel to add up to about this much. */
    private static Map<String, Object> shows(String title, int sum) throws IOException {
        String expression = Dashboard.panels().stream()
                .filter(panel -> panel.get("title").asText().equals(title))
                .findFirst()
                .orElseThrow()
                .at("/targets/0/expr")
                .asText()
                .replace("$job", "kvorum")
                .replaceAll("\\$(namespace|instance)", ".*")
                .replace("$__rate_interval", "3m");
        return Map.of(
                "expr",
                "round(sum(" + expression + "))",
                "eval_time",
                "5m",
                "exp_samples",
                List.of(Map.of("labels", "{}", "value", sum)));
    }

    /** promtool parses queries only as parts of rules, so each becomes a recording rule. JSON is also YAML. */
    @Test
    void each_query_of_the_dashboard_parses(@TempDir Path directory) throws Exception {
        List<Map<String, String>> rules = Dashboard.queries().stream()
                .map(query -> query.expression().replace("$__rate_interval", "1m"))
                .map(expression -> Map.of("record", "query", "expr", expression))
                .toList();
        Path file = directory.resolve("queries.yml");
        new ObjectMapper()
                .writeValue(file.toFile(), Map.of("groups", List.of(Map.of("name", "dashboard", "rules", rules))));

        Program.Result checked = Program.run("promtool", "check", "rules", "--lint=none", file.toString());

        assertThat(rules).isNotEmpty();
        assertThat(checked.status()).as(checked.output()).isZero();
    }
}
