package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/** A boolean. As text, it is case-insensitive. */
final class BooleanType extends ConfigType<Boolean> {
    @Override
    Boolean fromJson(JsonNode json, Complaint complaint) {
        if (json.isTextual()) {
            return fromText(json.textValue(), complaint);
        }
        if (!json.isBoolean()) {
            complaint.add("", show(json), expected());
        }
        return json.booleanValue();
    }

    @Override
    Boolean fromText(String text, Complaint complaint) {
        String word = text.strip();
        if (!word.equalsIgnoreCase("true") && !word.equalsIgnoreCase("false")) {
            complaint.add("", show(text), expected());
        }
        return Boolean.parseBoolean(word);
    }

    @Override
    void check(Boolean value, Complaint complaint) {
        // Both values are valid.
    }

    @Override
    Object toJson(Boolean value) {
        return value;
    }

    @Override
    String name() {
        return "boolean";
    }

    @Override
    String range() {
        return "true or false";
    }

    @Override
    String expected() {
        return range();
    }

    @Override
    JsonObject schema() {
        return new JsonObject()
                .put("type", JsonArray.of("boolean", "string"))
                .put("pattern", "^ *([Tt]rue|TRUE|[Ff]alse|FALSE) *$");
    }
}
