package io.kvorum.client;

import io.kvorum.bus.JsonObjects;
import io.kvorum.json.ByteScan;
import io.kvorum.version.Value;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads the usual answer to a get or a put without a JSON parser: one value, the members in a node's order, and no text with an escape.
 * A parser with its maps took a quarter of a batching client's time. Anything else, good or bad, is left to {@link Answers}.
 */
final class PlainAnswers {
    private static final byte[] KEY = ascii("{\"key\":");
    private static final byte[] VALUE = ascii(",\"value\":");
    private static final byte[] EXPIRES = ascii(",\"expires\":");
    private static final byte[] CLOCK = ascii(",\"clock\":{");
    private static final byte[] TIMESTAMP = ascii("},\"timestamp\":");
    private static final byte[] CONTEXT = ascii(",\"context\":");
    private static final byte[] ETAG = ascii(",\"etag\":");
    private static final byte[] REPLICAS = ascii(",\"replicas\":");

    /** Any number of so many digits fits into a {@code long}. */
    private static final int MOST_DIGITS = 18;

    /** The member {@code replicas} by its JSON, of which a cluster has few variants. */
    private static final Map<String, Replicas> KNOWN_REPLICAS = new ConcurrentHashMap<>();

    private static final int MOST_KNOWN = 256;
    private static final int LONGEST_KNOWN = 1_024;

    private final HttpCall.Answer answer;
    private final byte[] json;
    private int at;

    private Value value;
    private String expires;
    private Map<String, Long> clock;
    private String timestamp;
    private String context;
    private String etag;
    private Replicas replicas;

    private PlainAnswers(HttpCall.Answer answer) {
        this.answer = answer;
        this.json = answer.body().getBytes();
    }

    /** Null unless it is a plain answer about this key. */
    static GetResult getOrNull(String key, HttpCall.Answer answer) {
        PlainAnswers plain = new PlainAnswers(answer);
        return plain.read(key) && plain.value != null
                ? new GetResult(
                        key,
                        plain.siblings(),
                        plain.clock,
                        plain.timestamp,
                        plain.context,
                        plain.replicas,
                        plain.whole())
                : null;
    }

    /** Null unless it is a plain answer about this key. */
    static PutResult putOrNull(String key, HttpCall.Answer answer) {
        PlainAnswers plain = new PlainAnswers(answer);
        return plain.read(key)
                ? new PutResult(
                        key,
                        plain.clock,
                        plain.timestamp,
                        plain.context,
                        plain.replicas,
                        plain.siblings(),
                        plain.whole())
                : null;
    }

    private List<SiblingView> siblings() {
        return value == null ? List.of() : List.of(new SiblingView(value, timestamp, Optional.empty()));
    }

    private JsonObject whole() {
        String inHeader = Conditions.etagOf(answer.etag());
        return new JsonObject(new LazyAnswer(answer, inHeader != null ? inHeader : etag, expires));
    }

    private boolean read(String key) {
        try {
            if (!key.equals(text(KEY))) {
                return false;
            }
            value = take(VALUE) ? value() : null;
            expires = take(EXPIRES) ? text() : null;
            clock = clock();
            timestamp = text(TIMESTAMP);
            context = text(CONTEXT);
            etag = take(ETAG) ? text() : null;
            replicas = replicas();
            return true;
        } catch (RuntimeException notPlain) {
            return false;
        }
    }

    private Value value() {
        if (json[at] == '"') {
            int from = skipText();
            return new Value(Arrays.copyOfRange(json, from, at - 1), null);
        }
        int from = at;
        skipDocument();
        return Value.json(new String(json, from, at - from, StandardCharsets.ISO_8859_1));
    }

    /** Goes to the comma behind a document, without checking what stands before it. */
    private void skipDocument() {
        require(json[at] > ' ');
        for (int depth = 0; depth > 0 || json[at] != ','; ) {
            if (json[at] == '"') {
                skipText();
            } else {
                byte next = json[at++];
                depth += next == '{' || next == '[' ? 1 : next == '}' || next == ']' ? -1 : 0;
            }
        }
    }

    private Map<String, Long> clock() {
        require(take(CLOCK));
        String actor = text();
        long counter = counter();
        if (json[at] != ',') {
            return Map.of(actor, counter);
        }
        Map<String, Long> entries = new HashMap<>();
        entries.put(actor, counter);
        while (json[at] == ',') {
            at++;
            entries.put(text(), counter());
        }
        return entries;
    }

    /** A colon and a positive number. */
    private long counter() {
        require(json[at++] == ':' && json[at] != '0');
        int from = at;
        long number = 0;
        while (json[at] >= '0' && json[at] <= '9') {
            number = 10 * number + (json[at++] - '0');
        }
        require(at > from && at - from <= MOST_DIGITS);
        return number;
    }

    /** The last member. */
    private Replicas replicas() {
        int end = json.length - (json[json.length - 1] == '\n' ? 2 : 1);
        require(take(REPLICAS) && json[end] == '}' && end - at <= LONGEST_KNOWN);
        String spelt = new String(json, at, end - at, StandardCharsets.ISO_8859_1);
        Replicas known = KNOWN_REPLICAS.get(spelt);
        if (known != null) {
            return known;
        }
        Replicas parsed = Replicas.parse(JsonObjects.read("The answer", Arrays.copyOfRange(json, at, end)));
        if (KNOWN_REPLICAS.size() >= MOST_KNOWN) {
            KNOWN_REPLICAS.clear();
        }
        KNOWN_REPLICAS.put(spelt, parsed);
        return parsed;
    }

    private String text(byte[] name) {
        require(take(name));
        return text();
    }

    private String text() {
        int from = skipText();
        return new String(json, from, at - 1 - from, StandardCharsets.ISO_8859_1);
    }

    /** Goes behind the closing quote of a text, and yields where its first character is. */
    private int skipText() {
        require(json[at] == '"');
        int from = at + 1;
        at = ByteScan.plainEnd(json, from, json.length);
        require(json[at++] == '"');
        return from;
    }

    private boolean take(byte[] expected) {
        boolean isThere = ByteScan.hasAt(json, at, expected);
        at += isThere ? expected.length : 0;
        return isThere;
    }

    private static void require(boolean isPlain) {
        if (!isPlain) {
            throw new NotPlain();
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Without a stack trace, which would cost more than the parser that takes over. */
    private static final class NotPlain extends RuntimeException {
        NotPlain() {
            super(null, null, false, false);
        }
    }
}
