package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.json.JsonObject;

/** Yes or no; the environment and flags may write it in any letter case. */
final class BooleanType extends ConfigType<Boolean> {
    @Override
    Boolean fromJson(JsonNode json, Complaint complaint) {
        if (!json.isBoolean()) {
            complaint.add("", show(json), expected() + " (without quotes)");
        }
        return json.booleanValue();
    }

    @Override
    Boolean fromText(String text, Complaint complaint) {
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            complaint.add("", show(text), expected());
        }
        return Boolean.parseBoolean(text);
    }

    @Override
    void check(Boolean value, Complaint complaint) {
        // Both are good.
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
        return new JsonObject().put("type", "boolean");
    }
}
