package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vertx.core.json.JsonObject;

/** How the values of a setting are read, checked, written and described. Stateless. */
abstract class ConfigType<T> {
    private static final int MAX_SHOWN = 80;

    /** Collects the errors in one value. */
    interface Complaint {
        /**
         * Reports one error.
         *
         * @param suffix the path within the setting, such as {@code [1].address}; usually empty
         */
        void add(String suffix, String found, String expected);
    }

    /** Parses a value from the file. The result is valid only if no error was reported. */
    abstract T fromJson(JsonNode json, Complaint complaint);

    /** Parses a value from a variable or flag. The result is valid only if no error was reported. */
    abstract T fromText(String text, Complaint complaint);

    /** Whether empty text is a valid value. */
    boolean canBeEmpty() {
        return false;
    }

    /** Reports an error if the value breaks the setting's own rule. */
    abstract void check(T value, Complaint complaint);

    /** The value as the file would hold it. */
    abstract Object toJson(T value);

    /** The kind of value, for example {@code integer}. */
    abstract String name();

    /** The valid values, for example {@code 1..1024}. */
    abstract String range();

    /** The rule as JSON Schema, as far as that can express it. */
    abstract JsonObject schema();

    /** Describes the expected value, for an error about the wrong type. */
    abstract String expected();

    static String show(JsonNode json) {
        return shorten(json.toString());
    }

    static String show(String text) {
        return shorten(TextNode.valueOf(text).toString());
    }

    private static String shorten(String text) {
        if (text.length() <= MAX_SHOWN) {
            return text;
        }
        return text.startsWith("\"")
                ? text.substring(0, MAX_SHOWN - 1) + "\"..."
                : text.substring(0, MAX_SHOWN) + "...";
    }
}
