package io.kvorum.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** A mapper reads the decimals of a map or tree as doubles, so an update of one member would round all the others. This undoes that. */
final class Decimals {
    private static final JsonFactory JSON = new JsonFactory();

    private record Decimal(int offset, String digits) {}

    private Decimals() {}

    /** Restores the original digits of each decimal that changed only by being rounded to a double. */
    static String restore(String before, String after) {
        Map<String, Decimal> old = byPointer(before);
        if (old.isEmpty()) {
            return after;
        }
        StringBuilder restored = new StringBuilder();
        int copied = 0;
        for (Map.Entry<String, Decimal> entry : byPointer(after).entrySet()) {
            Decimal was = old.get(entry.getKey());
            Decimal is = entry.getValue();
            if (was != null && Double.toString(Double.parseDouble(was.digits())).equals(is.digits())) {
                restored.append(after, copied, is.offset()).append(was.digits());
                copied = is.offset() + is.digits().length();
            }
        }
        return restored.append(after, copied, after.length()).toString();
    }

    /** The document's decimals by JSON pointer, in order; empty if the text is not JSON. */
    private static Map<String, Decimal> byPointer(String json) {
        Map<String, Decimal> found = new LinkedHashMap<>();
        try (JsonParser parser = JSON.createParser(json.toCharArray())) {
            while (parser.nextToken() != null) {
                if (parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
                    found.putIfAbsent(
                            parser.getParsingContext().pathAsPointer().toString(),
                            new Decimal((int) parser.currentTokenLocation().getCharOffset(), parser.getText()));
                }
            }
        } catch (IOException noJson) {
            return Map.of();
        }
        return found;
    }
}
