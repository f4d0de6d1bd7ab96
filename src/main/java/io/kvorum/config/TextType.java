package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** A string that must match a pattern, and a predicate for what the pattern cannot express. */
final class TextType extends ConfigType<String> {
    private static final String QUOTE_IT = "; put the value in quotes";

    private final String what;
    private final Pattern pattern;
    private final Predicate<String> also;

    /**
     * @param what describes the valid values
     * @param pattern an anchored pattern, in the syntax that Java and ECMAScript share
     */
    TextType(String what, String pattern, Predicate<String> also) {
        this.what = what;
        this.pattern = Pattern.compile(pattern);
        this.also = also;
    }

    TextType(String what, String pattern) {
        this(what, pattern, text -> true);
    }

    @Override
    String fromJson(JsonNode json, Complaint complaint) {
        if (!isText(json)) {
            complaint.add("", show(json), expected() + (json.isNumber() || json.isBoolean() ? QUOTE_IT : ""));
            return null;
        }
        return json.asText();
    }

    /** Accepts strings and integers. Other numbers and booleans have lost their original text: 1.10 becomes 1.1, and "no" becomes false. */
    static boolean isText(JsonNode json) {
        return json.isTextual() || json.isIntegralNumber();
    }

    @Override
    String fromText(String text, Complaint complaint) {
        return text;
    }

    @Override
    void check(String value, Complaint complaint) {
        accepts(value, "", complaint);
    }

    /** Whether the text is valid. If not, reports an error at this suffix. */
    boolean accepts(String text, String suffix, Complaint complaint) {
        boolean good = pattern.matcher(text).matches() && also.test(text);
        if (!good) {
            complaint.add(suffix, show(text), what);
        }
        return good;
    }

    @Override
    Object toJson(String value) {
        return value;
    }

    @Override
    String name() {
        return "string";
    }

    @Override
    String range() {
        return what;
    }

    @Override
    String expected() {
        return "a string containing " + what;
    }

    @Override
    JsonObject schema() {
        return new JsonObject().put("type", JsonArray.of("string", "integer")).put("pattern", pattern.pattern());
    }
}
