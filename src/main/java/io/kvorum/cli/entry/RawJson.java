package io.kvorum.cli.entry;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Splits JSON into its parts without changing their text, so numbers keep their digits and objects their order. */
public final class RawJson {
    public static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            // The nodes enforce the limit on a value's size.
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

    private RawJson() {}

    /** The members of an object by name, each as raw JSON. */
    public static Map<String, String> members(String json) throws NotReadable {
        try (JsonParser parser = FACTORY.createParser(json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new NotReadable("expected a JSON object");
            }
            Map<String, String> members = new LinkedHashMap<>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                String name = parser.currentName();
                parser.nextToken();
                if (members.put(name, slice(parser, json)) != null) {
                    throw new NotReadable("duplicate field \"" + name + "\"");
                }
            }
            if (parser.nextToken() != null) {
                throw new NotReadable("unexpected text after the JSON object");
            }
            return members;
        } catch (JsonProcessingException e) {
            throw broken(e);
        } catch (IOException e) {
            throw new UncheckedIOException("Reading from memory failed", e);
        }
    }

    /** The elements of an array, each as raw JSON. */
    public static List<String> elements(String json) throws NotReadable {
        try (JsonParser parser = FACTORY.createParser(json)) {
            if (parser.nextToken() != JsonToken.START_ARRAY) {
                throw new NotReadable("expected a JSON array");
            }
            List<String> elements = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                elements.add(slice(parser, json));
            }
            return elements;
        } catch (JsonProcessingException e) {
            throw broken(e);
        } catch (IOException e) {
            throw new UncheckedIOException("Reading from memory failed", e);
        }
    }

    private static String slice(JsonParser parser, String json) throws IOException {
        long from = parser.currentTokenLocation().getCharOffset();
        parser.skipChildren();
        parser.finishToken();
        return json.substring((int) from, (int) parser.currentLocation().getCharOffset());
    }

    /** Decodes a JSON string; returns null for anything else. */
    public static String text(String json) {
        if (json == null || !json.startsWith("\"")) {
            return null;
        }
        try (JsonParser parser = FACTORY.createParser(json)) {
            parser.nextToken();
            return parser.getText();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot parse a string that was parsed before", e);
        }
    }

    /** The string value of an object's member; null if it is absent, is not a string, or follows a syntax error. */
    public static String textOfMember(String json, String name) {
        try (JsonParser parser = FACTORY.createParser(json)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                boolean isWanted = parser.currentName().equals(name);
                if (parser.nextToken() == JsonToken.VALUE_STRING && isWanted) {
                    return parser.getText();
                }
                parser.skipChildren();
            }
            return null;
        } catch (IOException broken) {
            return null;
        }
    }

    /** This text as a JSON string. */
    public static String string(String text) {
        return "\"" + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + "\"";
    }

    /** Returns the parser's current value on one line, and advances the parser to the value's end. */
    public static String compact(JsonParser parser) throws IOException {
        StringWriter written = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(written)) {
            int depth = 0;
            do {
                JsonToken token = parser.currentToken();
                if (token.isNumeric()) {
                    json.writeNumber(parser.getText());
                } else {
                    json.copyCurrentEvent(parser);
                }
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            } while (depth > 0 && parser.nextToken() != null);
        }
        return encodable(written.toString());
    }

    /** Escapes lone surrogates, which UTF-8 encoding would turn into question marks. The node can then reject them. */
    private static String encodable(String json) {
        return LONE_SURROGATE
                .matcher(json)
                .replaceAll(half -> "\\\\u" + Integer.toHexString(half.group().charAt(0)));
    }

    public static NotReadable broken(JsonProcessingException e) {
        JsonLocation place = e.getLocation();
        String where = place == null ? "" : " at column " + place.getColumnNr();
        // Jackson's wording and advice are meant for programmers.
        String why = e.getOriginalMessage()
                .replaceFirst(": enable .*", "")
                .replaceFirst("^Unexpected character \\(('.') [^)]*\\)\\): was expecting", "unexpected $1, expected")
                .replace("comma to separate Object entries", "a comma between fields")
                .replace("comma to separate Array entries", "a comma between array elements");
        return new NotReadable("invalid JSON" + where + ": " + why);
    }

    /** The input is malformed. The message is a clause that ends a sentence. */
    public static final class NotReadable extends Exception {
        private static final long serialVersionUID = 1L;

        public NotReadable(String reason) {
            super(reason, null, false, false);
        }
    }
}
