package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Several strings of one kind: an array, or one string with commas between them. */
final class TextsType extends ConfigType<List<String>> {
    private static final int MAX = 100;

    private final TextType item;

    TextsType(TextType item) {
        this.item = item;
    }

    @Override
    List<String> fromJson(JsonNode json, Complaint complaint) {
        if (json.isTextual()) {
            return fromText(json.textValue(), complaint);
        }
        if (!json.isArray() || !items(json).allMatch(JsonNode::isTextual)) {
            complaint.add("", show(json), expected());
            return List.of();
        }
        return items(json).map(JsonNode::textValue).toList();
    }

    private static Stream<JsonNode> items(JsonNode array) {
        return IntStream.range(0, array.size()).mapToObj(array::get);
    }

    @Override
    List<String> fromText(String text, Complaint complaint) {
        return Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .toList();
    }

    @Override
    boolean canBeEmpty() {
        return true;
    }

    @Override
    void check(List<String> value, Complaint complaint) {
        if (value.size() > MAX) {
            complaint.add("", value.size() + " strings", "an array of at most " + MAX + " strings");
            return;
        }
        for (int i = 0; i < value.size(); i++) {
            item.accepts(value.get(i), "[" + i + "]", complaint);
        }
    }

    @Override
    Object toJson(List<String> value) {
        return new JsonArray(new ArrayList<>(value));
    }

    @Override
    String name() {
        return "array of strings";
    }

    @Override
    String range() {
        return "up to " + MAX + " entries, each " + item.range();
    }

    @Override
    String expected() {
        return "an array of at most " + MAX + " strings, each " + item.range();
    }

    @Override
    JsonObject schema() {
        return new JsonObject()
                .put("type", JsonArray.of("array", "string"))
                .put("maxItems", MAX)
                .put("items", item.schema().put("type", "string"));
    }
}
