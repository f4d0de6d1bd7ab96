package io.kvorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ApiBaseline;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The files that describe Kvorum to other tools keep what they had in the releases. Other tests compare them with the program. */
class PublicDescriptorsTest {
    private static final Set<String> PROSE = Set.of("description", "summary", "title", "example", "examples", "info");
    private static final Predicate<String> IS_CONSTRAINT = Pattern.compile(
                    "/(required|pattern|(min|max)(imum|Length|Items)) = ")
            .asPredicate();
    private static final String CHART = "deploy/chart/values.schema.json";

    /** Each leaf of a JSON file but its prose, as {@code /path = value}. The items of an array share its path. */
    private static List<String> leaves(String file) throws IOException {
        return leaves("", new JsonObject(Files.readString(Path.of(file)))).toList();
    }

    private static Stream<String> leaves(String path, Object value) {
        if (value instanceof JsonObject object) {
            boolean namesProperties = path.endsWith("/properties");
            return object.fieldNames().stream()
                    .filter(name -> namesProperties || !PROSE.contains(name))
                    .flatMap(name -> Stream.concat(
                            namesProperties ? Stream.of(path + "/" + name) : Stream.empty(),
                            leaves(path + "/" + name, object.getValue(name))));
        }
        return value instanceof JsonArray array
                ? array.stream().flatMap(item -> leaves(path, item))
                : Stream.of((path + " = " + value).strip());
    }

    private static Stream<String> found(String file, String pattern) throws IOException {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(Files.readString(Path.of(file)))
                .results()
                .map(match -> match.group(1));
    }

    /** Generated clients take their names from it, and it has the members that only a cluster in trouble sends. */
    @Test
    void every_operation_parameter_and_schema_of_the_released_openapi_is_there() throws IOException {
        ApiBaseline.assertStillOffered(
                leaves("conf/openapi.json").stream()
                        .filter(IS_CONSTRAINT.negate())
                        .toList(),
                "openapi");
    }

    @Test
    void every_value_of_the_released_chart_is_there_with_its_type_and_choices() throws IOException {
        ApiBaseline.assertStillOffered(
                leaves(CHART).stream().filter(IS_CONSTRAINT.negate()).toList(), "chart");
    }

    @Test
    void a_value_of_the_released_chart_gets_no_new_constraint() throws IOException {
        List<String> constraints = leaves(CHART).stream().filter(IS_CONSTRAINT).toList();
        ApiBaseline.updateIfRequested("chart-constraints", constraints);
        List<String> released = ApiBaseline.released("chart");
        assertThat(constraints)
                .filteredOn(line -> released.contains(line.replaceFirst("(/items)?/\\w+ = .*", "")))
                .as("Add a constraint to chart-constraints.txt only if all released values still pass it")
                .isNotEmpty()
                .isSubsetOf(ApiBaseline.released("chart-constraints"));
    }

    @Test
    void every_released_metric_keeps_its_type_and_every_alert_its_name() throws IOException {
        ApiBaseline.assertStillOffered(
                Stream.concat(
                                found("src/docs/reference/metrics.md", "^\\| (`kvorum_[^`]+` \\| \\w+)"),
                                found("deploy/alerts.yml", "- (alert: \\w+)"))
                        .toList(),
                "monitoring");
    }

    @Test
    void every_released_artifact_keeps_its_coordinates_and_module_name() throws IOException {
        List<String> offered = new ArrayList<>();
        for (String module : found("pom.xml", "<module>(.+)</module>").toList()) {
            String pom = module + "/pom.xml";
            String group = found(pom, "<groupId>(.+)</").findFirst().orElseThrow();
            String artifact = found(pom, "^  <artifactId>(.+)</").findFirst().orElseThrow();
            found(pom, "<module.name>(.+)</")
                    .forEach(name -> offered.add(group + ":" + artifact + " is the module " + name));
        }
        ApiBaseline.assertStillOffered(offered, "artifacts");
    }
}
