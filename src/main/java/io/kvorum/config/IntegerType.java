package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.OptionalLong;

/** An integer with inclusive bounds. As text, it may have a unit. */
final class IntegerType extends ConfigType<Long> {
    /** The JSON Schema pattern for sizes. */
    static final String SIZE_PATTERN = "[0-9]*\\.?[0-9]+ ?([KMGTkmgt]([Ii][Bb]?|[Bb])|[Bb](ytes?)?)?";

    private final Unit unit;
    private final long min;
    private final long max;

    IntegerType(Unit unit, long min, long max) {
        this.unit = unit;
        this.min = min;
        this.max = max;
    }

    @Override
    Long fromJson(JsonNode json, Complaint complaint) {
        if (json.isTextual()) {
            return fromText(json.textValue(), complaint);
        }
        if (json.isNumber()) {
            try {
                return json.decimalValue().longValueExact();
            } catch (ArithmeticException e) {
                // A fraction or an overflow is reported below.
            }
        }
        complaint.add("", show(json), expected());
        return null;
    }

    @Override
    Long fromText(String text, Complaint complaint) {
        try {
            OptionalLong value = unit.parse(text);
            if (value.isPresent()) {
                return value.getAsLong();
            }
            complaint.add("", show(text), expected());
        } catch (Unit.AmbiguousException e) {
            complaint.add("", ConfigError.ambiguous(show(text)), e.getMessage());
        }
        return null;
    }

    @Override
    void check(Long value, Complaint complaint) {
        if (value < min || value > max) {
            complaint.add("", value.toString(), bounds());
        }
    }

    @Override
    Object toJson(Long value) {
        return value;
    }

    @Override
    String name() {
        return "integer";
    }

    @Override
    String range() {
        return min + ".." + max;
    }

    private String bounds() {
        return ("an integer between " + min + " and " + max + " " + unit.label()).strip();
    }

    @Override
    String expected() {
        return unit == Unit.NONE ? bounds() : bounds() + ", or " + unit.examples();
    }

    @Override
    JsonObject schema() {
        String pattern =
                switch (unit) {
                    case NONE -> "-?[0-9]+(\\.0+)?";
                    case BYTES -> SIZE_PATTERN;
                    case BYTES_PER_SECOND -> SIZE_PATTERN + "(/s)?";
                    case MILLIS, SECONDS -> "[0-9.Pp][0-9A-Za-z. ]*";
                };
        return new JsonObject()
                .put("type", JsonArray.of("integer", "string"))
                .put("minimum", min)
                .put("maximum", max)
                .put("pattern", "^ *" + pattern + " *$");
    }
}
