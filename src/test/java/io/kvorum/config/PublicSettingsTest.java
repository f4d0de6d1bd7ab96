package io.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ApiBaseline;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Configuration files, variables and flags that the released build took are taken today. */
class PublicSettingsTest {
    private static String line(ConfigField<?> field) {
        return field.path() + ": " + field.typeName() + ", " + field.env() + ", " + field.flag();
    }

    /** Each choice, or the ends of a range, as {@code <path>=<value>}. */
    private static Stream<String> outermostValues(ConfigField<?> field) {
        JsonObject schema = field.schema();
        // The values are replayed as text, and only JSON has the boolean that stands for "off".
        Stream<?> choices =
                schema.getJsonArray("enum", new JsonArray()).stream().filter(String.class::isInstance);
        Stream<?> ends = Stream.of("minimum", "maximum").map(schema::getValue).filter(end -> end != null);
        return Stream.concat(choices, ends).map(value -> field.path() + "=" + value);
    }

    private static <T> List<String> faults(ConfigField<T> field, String value) {
        List<String> faults = new ArrayList<>();
        ConfigType.Complaint complaint = (suffix, found, expected) -> faults.add(value + ": expected " + expected);
        field.type().check(field.type().fromText(value, complaint), complaint);
        return faults;
    }

    @Test
    void every_setting_of_the_release_is_there_under_its_names() {
        ApiBaseline.assertStillOffered(
                ConfigFields.all().stream().map(PublicSettingsTest::line).toList(), "settings");
    }

    @Test
    void every_value_that_the_release_took_is_taken() {
        Map<String, ConfigField<?>> fields =
                ConfigFields.all().stream().collect(Collectors.toMap(ConfigField::path, Function.identity()));
        ApiBaseline.updateIfRequested(
                "values",
                fields.values().stream()
                        .flatMap(PublicSettingsTest::outermostValues)
                        .toList());
        assertThat(ApiBaseline.released("values")).isNotEmpty().allSatisfy(line -> {
            String[] setting = line.split("=", 2);
            assertThat(faults(fields.get(setting[0]), setting[1])).isEmpty();
        });
    }
}
