package io.kvorum.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A JSON value as a part of its document's text. It is parsed one level at a time, so what nobody enters keeps its exact text. */
final class JsonText {
    /** A table of field names would keep those of the application's maps. */
    private static final JsonFactory JSON = JsonSource.newFactory()
            .rebuild()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private final char[] document;
    private final int from;
    private final int to;

    private JsonText(char[] document, int from, int to) {
        this.document = document;
        this.from = from;
        this.to = to;
    }

    static JsonText of(String json) {
        char[] document = json.strip().toCharArray();
        return new JsonText(document, 0, document.length);
    }

    static JsonText object(Map<String, JsonText> members) {
        StringBuilder json = new StringBuilder("{");
        members.forEach((name, value) -> {
            json.append(json.length() > 1 ? ",\"" : "\"");
            JsonStringEncoder.getInstance().quoteAsString(name, json);
            value.appendTo(json.append("\":"));
        });
        return of(json.append('}').toString());
    }

    static JsonText array(List<JsonText> items) {
        StringBuilder json = new StringBuilder("[");
        items.forEach(item -> item.appendTo(json.length() > 1 ? json.append(',') : json));
        return of(json.append(']').toString());
    }

    private void appendTo(StringBuilder json) {
        json.append(document, from, to - from);
    }

    boolean isObject() {
        return from < to && document[from] == '{';
    }

    boolean isArray() {
        return from < to && document[from] == '[';
    }

    boolean isNumber() {
        return from < to && (document[from] == '-' || Character.isDigit(document[from]));
    }

    /** The members of an object, in their order and in a new map. */
    Map<String, JsonText> members() {
        Map<String, JsonText> members = new LinkedHashMap<>();
        try (JsonParser parser = enter()) {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                members.put(name, value(parser));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return members;
    }

    /** The items of an array, in a new list. */
    List<JsonText> items() {
        List<JsonText> items = new ArrayList<>();
        try (JsonParser parser = enter()) {
            while (!parser.nextToken().isStructEnd()) {
                items.add(value(parser));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return items;
    }

    private JsonParser enter() throws IOException {
        JsonParser parser = JSON.createParser(document, from, to - from);
        parser.nextToken();
        return parser;
    }

    private JsonText value(JsonParser parser) throws IOException {
        int start = from + (int) parser.currentTokenLocation().getCharOffset();
        parser.skipChildren().finishToken();
        return new JsonText(
                document, start, from + (int) parser.currentLocation().getCharOffset());
    }

    /** The whole document, with another value in the place of this one. */
    String documentWith(JsonText replacement) {
        return new String(document, 0, from) + replacement + new String(document, to, document.length - to);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof JsonText other && Arrays.equals(document, from, to, other.document, other.from, other.to);
    }

    @Override
    public int hashCode() {
        return CharBuffer.wrap(document, from, to - from).hashCode();
    }

    @Override
    public String toString() {
        return new String(document, from, to - from);
    }
}
