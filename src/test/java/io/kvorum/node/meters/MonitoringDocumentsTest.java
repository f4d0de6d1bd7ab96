package io.kvorum.node.meters;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Dashboard;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual, the alarms and the dashboard name the metrics that a node has, and lead to headings of the runbook. */
class MonitoringDocumentsTest {
    private static final Path METRICS = Path.of("src/docs/reference/metrics.md");
    private static final Path ALERTS = Path.of("deploy/alerts.yml");

    /** Prometheus adds these to all that it scrapes, the last only on Kubernetes. */
    private static final List<String> TARGET_LABELS = List.of("job", "instance", "namespace");

    /** What a query has beside series: the labels that it groups by, ranges, functions and keywords. */
    private static final String NO_SERIES = "\\w+ by \\([^)]*\\)|\\[[^]]*]|\\w+\\(|\\b(and|or|Inf)\\b";

    private static String scrape;

    /** Some metrics exist only with TLS or a quota, or after a batch or a refusal. */
    @BeforeAll
    static void scrapeSecuredNode(@TempDir Path directory) {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        String monitor = accounts.bearer("prometheus", "monitor");
        String writer = accounts.bearer("shop", "write:");
        TestAuthority authority = new TestAuthority(directory.resolve("certs"));
        List<String> settings = new ArrayList<>(authority.settings("optional", authority.node("node1")));
        settings.add(accounts.setting());
        settings.add("storage.quotas=cache:=40%");
        try (TestNodes nodes = new TestNodes(directory.resolve("data")).with(settings.toArray(String[]::new))) {
            nodes.startWithoutAwaitingPeers("node1");
            assertThat(Http.get(nodes.url("node1", "/kv/a")).status()).isEqualTo(401);
            Http.post(nodes.url("node1", "/kv"), "[{}]", "Authorization", writer);
            scrape = Http.get(nodes.url("node1", "/metrics"), "Authorization", monitor)
                    .body();
        }
    }

    @Test
    void each_metric_has_one_row_with_its_labels_and_type() throws IOException {
        List<String> exposed = matches("(?m)^# TYPE (kvorum_\\w+)(?<!_max) (\\w+)$", scrape)
                .map(metric -> metric.group(1) + labelsOf(metric.group(1)) + " " + metric.group(2))
                .toList();

        assertThat(matches("(?m)^\\| `(kvorum_[^`]+)` \\| (\\w+) \\|", Files.readString(METRICS))
                        .map(row -> row.group(1) + " " + row.group(2)))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(exposed);
    }

    @Test
    void every_metric_and_label_that_a_page_or_an_alarm_names_exists() throws IOException {
        List<Path> files = new ArrayList<>(List.of(Path.of("README.md"), ALERTS));
        try (Stream<Path> docs = Files.walk(Path.of("src/docs"))) {
            docs.filter(file -> file.toString().endsWith(".md")).forEach(files::add);
        }
        for (Path file : files) {
            // A name that ends at a bracket is the common prefix in a pattern for grep.
            assertThat(matches("\\b(kvorum_[a-z_]++)(?!\\()(?:\\{([^}]+)})?", Files.readString(file)))
                    .as("%s", file)
                    // The command `backup` writes this one, and no node has it.
                    .filteredOn(named -> !named.group(1).equals("kvorum_backup_last_success_timestamp_seconds"))
                    .allSatisfy(named -> assertExists(named.group(1), named.group(2)));
        }
    }

    /** {@code DocumentsTest} checks that the links lead to headings. */
    @Test
    void each_alarm_has_a_severity_and_a_link_to_the_runbook() throws IOException {
        assertThat(Stream.of(Files.readString(ALERTS).split("- alert:")).skip(1))
                .isNotEmpty()
                .allSatisfy(rule -> assertThat(rule)
                        .containsPattern("severity: (critical|warning)")
                        .contains("runbook: src/docs/operate/runbook.md#"));
    }

    @Test
    void every_metric_and_label_that_the_dashboard_names_exists() throws IOException {
        assertThat(Dashboard.queries()).isNotEmpty().allSatisfy(query -> {
            Set<String> labels = new HashSet<>();
            assertThat(matches(
                            "([a-zA-Z_]\\w*)(?:\\{([^}]*)})?",
                            query.expression().replaceAll(NO_SERIES, " ")))
                    .isNotEmpty()
                    .allSatisfy(series -> labels.addAll(assertSelects(series.group(1), series.group(2))));

            matches(" by \\(([^)]*)\\)", query.expression()).forEach(grouping -> {
                List<String> kept = List.of(grouping.group(1).split(", "));
                assertThat(labels).containsAll(kept);
                labels.retainAll(kept);
            });
            assertThat(matches("\\{\\{(\\w+)}}", query.legend()).map(label -> label.group(1)))
                    .isSubsetOf(labels);
        });
    }

    @Test
    void each_panel_has_a_unit_and_a_description_whose_heading_the_runbook_has() throws IOException {
        List<String> runbook = Files.readAllLines(Path.of("src/docs/operate/runbook.md"));

        assertThat(Dashboard.panels()).isNotEmpty().allSatisfy(panel -> {
            String description = panel.path("description").asText();
            assertThat(panel.at("/fieldConfig/defaults/unit").asText()).isNotEmpty();
            assertThat(description).isNotEmpty();
            assertThat(matches("Runbook: (.+)\\.$", description).map(heading -> "## " + heading.group(1)))
                    .isSubsetOf(runbook);
        });
    }

    /** Checks that a series of exactly this name has the selector's labels, and returns all its labels. */
    private static List<String> assertSelects(String series, String selector) {
        List<String> labels = new ArrayList<>(TARGET_LABELS);
        // Prometheus makes "up" and "ALERTS" itself.
        if (series.equals("ALERTS")) {
            labels.addAll(List.of("alertname", "alertstate"));
        } else if (!series.equals("up")) {
            assertThat(matches("(?m)^" + series + "[ {]", scrape)).as(series).isNotEmpty();
            labels.addAll(List.of(labelsOf(series).split("[{,}]")));
        }
        if (selector != null) {
            assertThat(matches("(\\w+)[=!~]+\"", selector).map(label -> label.group(1)))
                    .as(series)
                    .isSubsetOf(labels);
        }
        return labels;
    }

    private static void assertExists(String metric, String selector) {
        assertThat(matches("(?m)^" + metric + "(_count)?[ {]", scrape))
                .as(metric)
                .isNotEmpty();
        if (selector != null) {
            assertThat(labelsOf(metric).split("[{,}]"))
                    .as(metric)
                    .containsAll(Stream.of(selector.split(","))
                            .map(label -> label.replaceFirst("!?=.*", ""))
                            .toList());
        }
    }

    /** The names of a metric's labels as the page writes them: "{kind,result}", or nothing. */
    private static String labelsOf(String metric) {
        String labels = matches("(?m)^" + metric + "(?:_count)?\\{(.*)}", scrape)
                .flatMap(series -> matches("(\\w+)=\"", series.group(1)))
                .map(label -> label.group(1))
                .distinct()
                .collect(Collectors.joining(","));
        return labels.isEmpty() ? "" : "{" + labels + "}";
    }

    private static Stream<MatchResult> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results();
    }
}
