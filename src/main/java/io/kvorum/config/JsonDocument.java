package io.kvorum.config;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A JSON tree that remembers each value's position in the text. It is built token by token, because Jackson's own tree drops positions and
 * stops at the first duplicate key. The text may have comments and trailing commas.
 */
final class JsonDocument {
    private static final int MAX_DEPTH = 32;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(
                    JsonReadFeature.ALLOW_JAVA_COMMENTS,
                    JsonReadFeature.ALLOW_YAML_COMMENTS,
                    JsonReadFeature.ALLOW_TRAILING_COMMA)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9_$.-]{1,64}");
    private static final Pattern PARSER_PLACE = Pattern.compile("\\[Source: [^;\\]]*; ([^\\]]*)\\]");

    /** Advice for programmers, which the author of a file cannot follow. */
    private static final Pattern PARSER_ADVICE = Pattern.compile(": enable `JsonReadFeature.*");

    private final String name;
    private final List<ConfigError> errors;
    private final Map<String, JsonLocation> places = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private JsonNode root;

    private JsonDocument(String name, List<ConfigError> errors) {
        this.name = name;
        this.errors = errors;
    }

    /**
     * Parses a text. Reports invalid JSON, and up to {@link ConfigLoader#MAX_ERRORS} duplicate keys.
     *
     * @param name what to call the source in errors
     */
    static JsonDocument parse(byte[] text, String name, List<ConfigError> errors) {
        JsonDocument document = new JsonDocument(name, errors);
        try (JsonParser parser = JSON.createParser(text)) {
            document.read(parser);
        } catch (JsonProcessingException e) {
            document.broken(e.getLocation(), explain(e, text));
        } catch (IOException e) {
            document.broken(null, String.valueOf(e.getMessage()));
        }
        return document;
    }

    private static String explain(JsonProcessingException fault, byte[] text) {
        String message = PARSER_PLACE.matcher(fault.getOriginalMessage()).replaceAll("$1");
        message = PARSER_ADVICE.matcher(message).replaceFirst("");
        int number = fault.getLocation() == null ? 0 : fault.getLocation().getLineNr();
        // A leading byte order mark is not a mistake.
        String all = new String(text, StandardCharsets.UTF_8).replaceFirst("^\uFEFF", "");
        String line = number < 1 ? "" : all.lines().skip(number - 1).findFirst().orElse("");
        return SyntaxHints.of(line, message).orElse(message);
    }

    /** The tree, or null if the text is not JSON. */
    JsonNode root() {
        return root;
    }

    /** Warnings about ambiguous notation, which the tree does not preserve. */
    List<String> warnings() {
        return warnings;
    }

    /** The source's name, with the line and column of the value at this path. */
    String source(String path) {
        JsonLocation place = places.get(path);
        if (place == null) {
            // A missing value is reported at its parent's position.
            int end = Math.max(path.lastIndexOf('.'), path.lastIndexOf('['));
            return end > 0 ? source(path.substring(0, end)) : name;
        }
        return at(place);
    }

    /** Formats a key for use in a path, quoted if it contains anything that could mislead a reader. */
    static String printable(String key) {
        return PLAIN_NAME.matcher(key).matches() ? key : ConfigType.show(key);
    }

    private void read(JsonParser parser) throws IOException {
        if (parser.nextToken() == null) {
            errors.add(new ConfigError("", name, "the file is empty", "a JSON object"));
            return;
        }
        JsonNode tree = value(parser, "");
        if (parser.nextToken() != null) {
            broken(parser.currentTokenLocation(), "unexpected text after the end of the document");
            return;
        }
        root = tree;
    }

    private JsonNode value(JsonParser parser, String path) throws IOException {
        places.putIfAbsent(path, parser.currentTokenLocation());
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser, path);
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(value(parser, path + "[" + array.size() + "]"));
                }
                yield array;
            }
            case VALUE_NUMBER_FLOAT -> {
                warnIfAmbiguous(parser.getText(), path);
                yield scalar(parser);
            }
            default -> scalar(parser);
        };
    }

    /** In quotes, 20.000 is an error. Without them it is valid JSON for 20, which existing files may rely on. */
    private void warnIfAmbiguous(String number, String path) {
        try {
            Unit.refuseSeparators(number);
        } catch (Unit.AmbiguousException e) {
            if (warnings.size() < ConfigLoader.MAX_ERRORS) {
                warnings.add(source(path) + ": " + path + " " + ConfigError.ambiguous(number)
                        + ", whose dot is read as a decimal point. Write " + e.getMessage() + ".");
            }
        }
    }

    private static JsonNode scalar(JsonParser parser) throws IOException {
        try {
            return switch (parser.currentToken()) {
                case VALUE_STRING -> NODES.textNode(parser.getText());
                case VALUE_NUMBER_INT -> integer(parser);
                case VALUE_NUMBER_FLOAT ->
                    NODES.numberNode(parser.getDecimalValue().stripTrailingZeros());
                case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
                default -> NODES.nullNode();
            };
        } catch (NumberFormatException | ArithmeticException e) {
            throw new JsonParseException(parser, "a number is out of range", parser.currentTokenLocation());
        }
    }

    private static JsonNode integer(JsonParser parser) throws IOException {
        return switch (parser.getNumberType()) {
            case INT -> NODES.numberNode(parser.getIntValue());
            case LONG -> NODES.numberNode(parser.getLongValue());
            default -> NODES.numberNode(parser.getBigIntegerValue());
        };
    }

    private ObjectNode object(JsonParser parser, String path) throws IOException {
        ObjectNode object = NODES.objectNode();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String key = parser.currentName();
            String child = path.isEmpty() ? printable(key) : path + "." + printable(key);
            boolean duplicate = object.has(key);
            if (duplicate && errors.size() < ConfigLoader.MAX_ERRORS) {
                String source = at(parser.currentTokenLocation());
                errors.add(new ConfigError(child, source, ConfigError.DUPLICATE_KEY, "every key once"));
            }
            parser.nextToken();
            JsonNode value = value(parser, child);
            if (!duplicate) {
                object.set(key, value);
            }
        }
        return object;
    }

    private void broken(JsonLocation place, String reason) {
        String source = place == null ? name : at(place);
        errors.add(new ConfigError("", source, "invalid JSON (" + reason + ")", ConfigError.JSON_SYNTAX));
    }

    private String at(JsonLocation place) {
        return place.getLineNr() < 1 ? name : name + ":" + place.getLineNr() + ":" + place.getColumnNr();
    }
}
