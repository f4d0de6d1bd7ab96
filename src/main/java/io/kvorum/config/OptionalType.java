package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.json.JsonObject;

/** Makes another type nullable. An empty variable or flag means null. */
final class OptionalType<T> extends ConfigType<T> {
    private final ConfigType<T> type;

    OptionalType(ConfigType<T> type) {
        this.type = type;
    }

    @Override
    T fromJson(JsonNode json, Complaint complaint) {
        return json.isNull() ? null : type.fromJson(json, complaint);
    }

    @Override
    T fromText(String text, Complaint complaint) {
        return text.isEmpty() ? null : type.fromText(text, complaint);
    }

    @Override
    boolean canBeEmpty() {
        return true;
    }

    @Override
    void check(T value, Complaint complaint) {
        if (value != null) {
            type.check(value, complaint);
        }
    }

    @Override
    Object toJson(T value) {
        return value == null ? null : type.toJson(value);
    }

    @Override
    String name() {
        return type.name() + " or null";
    }

    @Override
    String range() {
        return type.range();
    }

    @Override
    String expected() {
        return type.expected();
    }

    @Override
    JsonObject schema() {
        JsonObject schema = type.schema();
        schema.getJsonArray("type").add("null");
        return schema;
    }
}
