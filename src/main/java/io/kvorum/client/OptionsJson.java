package io.kvorum.client;

import io.kvorum.client.connection.BearerToken;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.config.Unit;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The JSON form of {@link KvClientOptions}. */
final class OptionsJson {
    private static final String ENDPOINTS = "endpoints";
    private static final String TIMEOUT = "timeoutMs";
    private static final String CONNECT_TIMEOUT = "connectTimeoutMs";
    private static final String BACKOFF = "backoffMs";
    private static final String CONNECTIONS = "connections";
    private static final String WAIT_QUEUE = "waitQueue";
    private static final String MAX_ANSWER_BYTES = "maxAnswerBytes";
    private static final String BATCHING = "batching";
    private static final String ROUTE_BY_KEY = "routeByKey";
    private static final String RETRY_WRITES = "retryWrites";
    private static final String DISCOVER = "discover";
    private static final String AUTHORITIES = "tlsAuthoritiesFile";
    private static final String CERTIFICATE = "tlsCertificateFile";
    private static final String KEY = "tlsKeyFile";
    private static final String TOKEN_FILE = "tokenFile";
    private static final String TOKEN = "token";

    private static final JsonShape SHAPE = JsonShape.ofRequest(
            "The client's options",
            "{\"endpoints\": [\"localhost:8080\"]}",
            Map.ofEntries(
                    Map.entry(ENDPOINTS, Kind.TEXT),
                    Map.entry(AUTHORITIES, Kind.TEXT),
                    Map.entry(CERTIFICATE, Kind.TEXT),
                    Map.entry(KEY, Kind.TEXT),
                    Map.entry(TOKEN_FILE, Kind.TEXT),
                    Map.entry(TOKEN, Kind.TEXT),
                    Map.entry(BATCHING, Kind.FLAG),
                    Map.entry(ROUTE_BY_KEY, Kind.FLAG),
                    Map.entry(RETRY_WRITES, Kind.FLAG),
                    Map.entry(DISCOVER, Kind.FLAG),
                    Map.entry(TIMEOUT, Kind.NUMBER),
                    Map.entry(CONNECT_TIMEOUT, Kind.NUMBER),
                    Map.entry(BACKOFF, Kind.NUMBER),
                    Map.entry(CONNECTIONS, Kind.NUMBER),
                    Map.entry(WAIT_QUEUE, Kind.NUMBER),
                    Map.entry(MAX_ANSWER_BYTES, Kind.NUMBER)));

    private OptionsJson() {}

    static JsonObject write(KvClientOptions options) {
        JsonObject json = new JsonObject()
                .put(ENDPOINTS, new JsonArray(options.endpoints()))
                .put(TIMEOUT, options.timeout().toMillis())
                .put(CONNECT_TIMEOUT, options.connectTimeout().toMillis())
                .put(BACKOFF, options.backoff().toMillis())
                .put(CONNECTIONS, options.connections())
                .put(WAIT_QUEUE, options.waitQueue())
                .put(MAX_ANSWER_BYTES, options.maxAnswerBytes());
        // These options are omitted at their defaults, because released clients reject a member that they do not know.
        if (options.batching()) {
            json.put(BATCHING, true);
        }
        if (options.routeByKey()) {
            json.put(ROUTE_BY_KEY, true);
        }
        if (!options.retryWrites()) {
            json.put(RETRY_WRITES, false);
        }
        if (options.discover()) {
            json.put(DISCOVER, true);
        }
        Credentials credentials = options.credentials();
        putIfSet(json, AUTHORITIES, credentials.authorities());
        putIfSet(json, CERTIFICATE, credentials.certificate());
        putIfSet(json, KEY, credentials.key());
        putIfSet(json, TOKEN_FILE, credentials.tokenFile());
        return json;
    }

    private static void putIfSet(JsonObject json, String name, Path file) {
        if (file != null) {
            json.put(name, file.toString());
        }
    }

    /**
     * Parses the options.
     *
     * @throws IllegalArgumentException if a member is unknown or invalid
     */
    static KvClientOptions read(JsonObject json) {
        KvClientOptions defaults = KvClientOptions.of(endpoints(json));
        Map<String, Object> others = new HashMap<>(json.getMap());
        others.remove(ENDPOINTS);
        others.replaceAll((name, value) -> value instanceof String text ? typed(name, text) : value);
        JsonFields fields;
        try {
            fields = SHAPE.read(others);
        } catch (KvorumException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return new KvClientOptions(
                defaults.endpoints(),
                duration(fields, TIMEOUT, defaults.timeout()),
                duration(fields, CONNECT_TIMEOUT, defaults.connectTimeout()),
                duration(fields, BACKOFF, defaults.backoff()),
                count(fields, CONNECTIONS, defaults.connections()),
                count(fields, WAIT_QUEUE, defaults.waitQueue()),
                count(fields, MAX_ANSWER_BYTES, defaults.maxAnswerBytes()),
                new Credentials(
                        file(fields, AUTHORITIES),
                        file(fields, CERTIFICATE),
                        file(fields, KEY),
                        file(fields, TOKEN_FILE),
                        fields.has(TOKEN) ? new BearerToken(fields.text(TOKEN)) : null),
                fields.flag(BATCHING),
                fields.flag(ROUTE_BY_KEY),
                !fields.has(RETRY_WRITES) || fields.flag(RETRY_WRITES),
                fields.flag(DISCOVER));
    }

    /** Converts a number or a flag that came as text, as it does from system properties and environment variables. */
    private static Object typed(String name, String text) {
        Kind kind = name == null ? null : SHAPE.members().get(name);
        if (kind == Kind.NUMBER) {
            return number(name, text);
        }
        if (kind != Kind.FLAG) {
            return text;
        }
        String word = text.strip();
        if (!word.equalsIgnoreCase("true") && !word.equalsIgnoreCase("false")) {
            throw invalid(name, "must be true or false, got \"" + text + "\"");
        }
        return Boolean.valueOf(word);
    }

    private static long number(String name, String text) {
        Unit unit =
                switch (name) {
                    case TIMEOUT, CONNECT_TIMEOUT, BACKOFF -> Unit.MILLIS;
                    case MAX_ANSWER_BYTES -> Unit.BYTES;
                    default -> Unit.NONE;
                };
        String expected = "a whole number" + (unit == Unit.NONE ? "" : " or " + unit.examples());
        try {
            return unit.parse(text).orElseThrow(() -> invalid(name, "must be " + expected + ", got \"" + text + "\""));
        } catch (Unit.AmbiguousException e) {
            throw invalid(name, "has an ambiguous value (\"" + text + "\"); expected " + e.getMessage());
        }
    }

    private static IllegalArgumentException invalid(String name, String fault) {
        return new IllegalArgumentException("The client option \"" + name + "\" " + fault);
    }

    private static Path file(JsonFields fields, String name) {
        if (!fields.has(name)) {
            return null;
        }
        String text = fields.text(name);
        if (text.isBlank() || text.contains("-----BEGIN") || text.chars().anyMatch(Character::isISOControl)) {
            throw invalid(name, "must be the path of a file, not its contents");
        }
        return Path.of(text);
    }

    private static List<String> endpoints(JsonObject json) {
        Object found = json.getValue(ENDPOINTS);
        if (found instanceof String text) {
            // A comma in a password must not split it, or the error for the first part would show half of it.
            return (text.contains("@") ? Stream.of(text) : Stream.of(text.split(",", -1)))
                    .map(String::strip)
                    .filter(endpoint -> !endpoint.isEmpty())
                    .toList();
        }
        if (!(found instanceof JsonArray listed) || !listed.stream().allMatch(String.class::isInstance)) {
            throw invalid(
                    ENDPOINTS,
                    "must be a JSON array of strings or one comma-separated string, as in " + SHAPE.example() + ", got "
                            + Endpoint.withoutSecrets(String.valueOf(found)));
        }
        return listed.stream().map(String.class::cast).toList();
    }

    private static Duration duration(JsonFields fields, String name, Duration otherwise) {
        return fields.has(name) ? Duration.ofMillis(fields.number(name)) : otherwise;
    }

    private static int count(JsonFields fields, String name, int otherwise) {
        if (!fields.has(name)) {
            return otherwise;
        }
        long number = fields.number(name);
        if (number < 1 || number > Integer.MAX_VALUE) {
            throw invalid(name, "must be between 1 and " + Integer.MAX_VALUE + ", got " + number);
        }
        return (int) number;
    }
}
