package io.kvorum.client.http;

import io.kvorum.bus.JsonObjects;
import io.kvorum.client.GetResult;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.KeyPage;
import io.kvorum.client.PutResult;
import io.kvorum.client.Replicas;
import io.kvorum.client.SiblingView;
import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.Conditions;
import io.kvorum.client.protocol.LazyAnswer;
import io.kvorum.json.ByteScan;
import io.kvorum.json.FastDocument;
import io.kvorum.json.TextReader;
import io.kvorum.version.Value;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Reads the usual answer to a get, a put or a list, and the usual event, without a JSON parser: one value for a key, and the members in a node's order. A
 * parser with its maps took a quarter of a batching client's time. Anything else, good or bad, is left to {@link Answers}.
 */
public final class FastAnswers {
    private static final byte[] KEY = ascii("{\"key\":");
    private static final byte[] VALUE = ascii(",\"value\":");
    private static final byte[] BASE64 = ascii(",\"valueBase64\":");
    private static final byte[] CONTENT_TYPE = ascii(",\"contentType\":");
    private static final byte[] EXPIRES = ascii(",\"expires\":");
    private static final byte[] CLOCK = ascii(",\"clock\":{");
    private static final byte[] TIMESTAMP = ascii(",\"timestamp\":");
    private static final byte[] CONTEXT = ascii(",\"context\":");
    private static final byte[] ETAG = ascii(",\"etag\":");
    private static final byte[] REPLICAS = ascii(",\"replicas\":");
    private static final byte[] KEYS = ascii("{\"keys\":[");
    private static final byte[] BYTES = ascii(",\"bytes\":");
    private static final byte[] PREFIXES = ascii(",\"prefixes\":[");
    private static final byte[] NEXT = ascii(",\"next\":");
    private static final byte[] INCOMPLETE = ascii(",\"incomplete\":true");

    /** Any number of so many digits fits into a {@code long}. */
    private static final int MAX_DIGITS = 18;

    /** The member {@code replicas} by its JSON, of which a cluster has few variants. */
    private static final Map<String, Replicas> KNOWN_REPLICAS = new ConcurrentHashMap<>();

    private static final int MAX_KNOWN = 256;
    private static final int LONGEST_KNOWN = 1_024;

    private final byte[] json;
    private final TextReader texts = new TextReader();
    private int at;

    private Value value;
    private String contentType;
    private String expires;
    private Map<String, Long> clock;
    private String timestamp;
    private String context;
    private String etag;
    private Replicas replicas;

    private FastAnswers(byte[] json) {
        this.json = json;
    }

    /** Null unless it is a plain answer about this key. */
    public static GetResult getOrNull(String key, HttpCall.Answer answer) {
        FastAnswers plain = new FastAnswers(answer.body().getBytes());
        return plain.read(key) && plain.value != null
                ? new GetResult(
                        key,
                        plain.siblings(),
                        plain.clock,
                        plain.timestamp,
                        plain.context,
                        plain.replicas,
                        plain.whole(answer))
                : null;
    }

    /** Null unless it is a plain answer about this key. */
    public static PutResult putOrNull(String key, HttpCall.Answer answer) {
        FastAnswers plain = new FastAnswers(answer.body().getBytes());
        return plain.read(key)
                ? new PutResult(
                        key,
                        plain.clock,
                        plain.timestamp,
                        plain.context,
                        plain.replicas,
                        plain.siblings(),
                        plain.whole(answer))
                : null;
    }

    /** Null unless it is a plain page. */
    public static KeyPage pageOrNull(HttpCall.Answer answer) {
        try {
            return new FastAnswers(answer.body().getBytes()).page(answer.partial());
        } catch (RuntimeException notPlain) {
            return null;
        }
    }

    /** Null unless it is the plain data of an event {@code put}. */
    public static KeyEntry entryOrNull(byte[] json) {
        FastAnswers plain = new FastAnswers(json);
        try {
            KeyEntry entry = plain.entry();
            return plain.at == json.length ? entry : null;
        } catch (RuntimeException notPlain) {
            return null;
        }
    }

    private KeyPage page(boolean partial) {
        require(take(KEYS));
        List<KeyEntry> entries = items(this::entry);
        List<String> prefixes = take(PREFIXES) ? items(this::text) : List.of();
        String next = take(NEXT) ? text() : null;
        boolean incomplete = take(INCOMPLETE);
        require(at == lastBrace());
        return new KeyPage(entries, next, partial, prefixes, incomplete);
    }

    /** The items of an array whose opening bracket was taken. */
    private <T> List<T> items(Supplier<T> item) {
        List<T> items = new ArrayList<>();
        while (!take(']')) {
            require(items.isEmpty() || take(','));
            items.add(item.get());
        }
        return items;
    }

    private KeyEntry entry() {
        int from = at;
        String key = text(KEY);
        timestamp = text(TIMESTAMP);
        require(take(BYTES));
        long bytes = number();
        readValue();
        etag = take(ETAG) ? text() : null;
        require(take('}'));
        // A copy, so that an entry which is kept does not keep its whole page.
        byte[] spelt = Arrays.copyOfRange(json, from, at);
        LazyAnswer whole = new LazyAnswer(() -> JsonObjects.read("The response", spelt), etag, expires);
        Instant end = expires == null ? null : Instant.parse(expires);
        return new KeyEntry(key, timestamp, bytes, contentType, end, siblings(), new JsonObject(whole));
    }

    private List<SiblingView> siblings() {
        return value == null ? List.of() : List.of(new SiblingView(value, timestamp, Optional.empty()));
    }

    private JsonObject whole(HttpCall.Answer answer) {
        String inHeader = Conditions.etagOf(answer.etag());
        return new JsonObject(new LazyAnswer(answer::tagged, inHeader != null ? inHeader : etag, expires));
    }

    private boolean read(String key) {
        try {
            if (!key.equals(text(KEY))) {
                return false;
            }
            readValue();
            clock = clock();
            require(take('}'));
            timestamp = text(TIMESTAMP);
            context = text(CONTEXT);
            etag = take(ETAG) ? text() : null;
            replicas = replicas();
            return true;
        } catch (RuntimeException notPlain) {
            return false;
        }
    }

    /** The members that tell of a value. Each may be missing. */
    private void readValue() {
        byte[] bytes = null;
        boolean isJson = false;
        if (take(VALUE)) {
            isJson = json[at] != '"';
            bytes = isJson ? document() : utf8();
        } else if (take(BASE64)) {
            require(take('"'));
            bytes = passed(texts.base64OrNull(json, at, json.length));
        }
        contentType = take(CONTENT_TYPE) ? text() : null;
        value = bytes == null ? null : new Value(bytes, isJson ? null : contentType, isJson);
        expires = take(EXPIRES) ? text() : null;
    }

    private byte[] document() {
        int from = at;
        at = FastDocument.end(json, from);
        require(at != FastDocument.NOT_FAST);
        return Arrays.copyOfRange(json, from, at);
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

    private long counter() {
        require(take(':'));
        return number();
    }

    /** A number without a sign. */
    private long number() {
        if (take('0')) {
            return 0;
        }
        int from = at;
        long number = 0;
        while (json[at] >= '0' && json[at] <= '9') {
            number = 10 * number + (json[at++] - '0');
        }
        require(at > from && at - from <= MAX_DIGITS);
        return number;
    }

    /** The last member. */
    private Replicas replicas() {
        int end = lastBrace();
        require(take(REPLICAS) && end - at <= LONGEST_KNOWN);
        String spelt = new String(json, at, end - at, StandardCharsets.ISO_8859_1);
        Replicas known = KNOWN_REPLICAS.get(spelt);
        if (known != null) {
            return known;
        }
        Replicas parsed = Answers.parseReplicas(JsonObjects.read("The response", Arrays.copyOfRange(json, at, end)));
        if (KNOWN_REPLICAS.size() >= MAX_KNOWN) {
            KNOWN_REPLICAS.clear();
        }
        KNOWN_REPLICAS.put(spelt, parsed);
        return parsed;
    }

    private int lastBrace() {
        int last = json.length - (json[json.length - 1] == '\n' ? 2 : 1);
        require(json[last] == '}');
        return last;
    }

    private String text(byte[] name) {
        require(take(name));
        return text();
    }

    private String text() {
        require(json[at] == '"');
        int from = at + 1;
        int end = ByteScan.plainEnd(json, from, json.length);
        if (json[end] != '"') {
            return new String(utf8(), StandardCharsets.UTF_8);
        }
        at = end + 1;
        return new String(json, from, end - from, StandardCharsets.ISO_8859_1);
    }

    /** The text whose opening quote comes next. */
    private byte[] utf8() {
        return passed(texts.textOrNull(json, at + 1, json.length));
    }

    /** Goes behind the string that was just decoded. */
    private byte[] passed(byte[] decodedOrNull) {
        require(decodedOrNull != null);
        at = texts.end() + 1;
        return decodedOrNull;
    }

    private boolean take(char expected) {
        boolean isThere = json[at] == expected;
        at += isThere ? 1 : 0;
        return isThere;
    }

    private boolean take(byte[] expected) {
        boolean isThere = ByteScan.hasAt(json, at, expected);
        at += isThere ? expected.length : 0;
        return isThere;
    }

    private static void require(boolean isPlain) {
        if (!isPlain) {
            throw new NotFast();
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Without a stack trace, which would cost more than the parser that takes over. */
    private static final class NotFast extends RuntimeException {
        NotFast() {
            super(null, null, false, false);
        }
    }
}
