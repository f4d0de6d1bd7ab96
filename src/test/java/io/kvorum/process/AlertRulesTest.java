package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.testing.Dashboard;
import io.kvorum.testing.Program;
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
        Program.Ended checked = Program.run("promtool", "check", "rules", "deploy/alerts.yml");
        assertThat(checked.status()).as(checked.output()).isZero();
        Program.Ended tested = Program.run("promtool", "test", "rules", "deploy/alerts.test.yml");
        assertThat(tested.status()).as(tested.output()).isZero();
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

        Program.Ended checked = Program.run("promtool", "check", "rules", "--lint=none", file.toString());

        assertThat(rules).isNotEmpty();
        assertThat(checked.status()).as(checked.output()).isZero();
    }
}
