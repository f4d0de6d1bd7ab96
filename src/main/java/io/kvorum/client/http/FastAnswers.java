package io.kvorum.client.http;

import static io.kvorum.json.fast.FastJson.ascii;

import io.kvorum.bus.JsonObjects;
import io.kvorum.client.AddResult;
import io.kvorum.client.DeleteResult;
import io.kvorum.client.GetResult;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.KeyPage;
import io.kvorum.client.PutResult;
import io.kvorum.client.Replicas;
import io.kvorum.client.SiblingView;
import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.Conditions;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.protocol.LazyAnswer;
import io.kvorum.json.fast.FastReader;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestFields;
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
 * The fast path for reading the usual response to a get, put, list or batch item, and the usual watch event. "Usual" means at most
 * one value for each key, with the members in the order in which a node writes them. Anything else, valid or not, is
 * left to {@link Answers}.
 */
public final class FastAnswers extends FastReader {
    private static final byte[] KEY = ascii("{\"key\":");
    private static final byte[] ITEM_KEY = ascii("{\"status\":200,\"key\":");
    private static final byte[] DELETED = ascii(",\"deleted\":true");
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

    /** A cache of the parsed member {@code replicas} by its JSON text, of which a cluster has few variants. */
    private static final Map<String, Replicas> KNOWN_REPLICAS = new ConcurrentHashMap<>();

    private static final int MAX_KNOWN = 256;
    private static final int LONGEST_KNOWN = 1_024;

    private Value value;
    private String contentType;
    private String expires;
    private Map<String, Long> clock;
    private String timestamp;
    private String context;
    private String etag;
    private Replicas replicas;

    private FastAnswers(byte[] json) {
        begin(json, 0, json.length);
    }

    /** Reads the usual response to a get of this key; returns null for anything else. */
    public static GetResult getOrNull(String key, HttpCall.Answer answer) {
        FastAnswers reader = new FastAnswers(answer.body().getBytes());
        return reader.read(key) && reader.value != null
                ? new GetResult(
                        key,
                        reader.siblings(),
                        reader.clock,
                        reader.timestamp,
                        reader.context,
                        reader.replicas,
                        reader.whole(answer))
                : null;
    }

    /** Reads the usual response to a put of this key; returns null for anything else. */
    public static PutResult putOrNull(String key, HttpCall.Answer answer) {
        FastAnswers reader = new FastAnswers(answer.body().getBytes());
        return reader.read(key)
                ? new PutResult(
                        key,
                        reader.clock,
                        reader.timestamp,
                        reader.context,
                        reader.replicas,
                        reader.siblings(),
                        reader.whole(answer))
                : null;
    }

    /**
     * Reads the usual result of a batch item that gets, puts, deletes or adds; returns null for anything else.
     *
     * @param parser parses the whole line, if the application asks for it
     */
    public static Object itemOrNull(KvRequest request, byte[] line, Supplier<JsonObject> parser) {
        try {
            return new FastAnswers(line).item(request, parser);
        } catch (RuntimeException notFast) {
            return null;
        }
    }

    /** Reads the usual page of a list; returns null for anything else. */
    public static KeyPage pageOrNull(HttpCall.Answer answer) {
        try {
            return new FastAnswers(answer.body().getBytes()).page(answer.partial());
        } catch (RuntimeException notFast) {
            return null;
        }
    }

    /** Reads the usual data of a {@code put} event; returns null for anything else. */
    public static KeyEntry entryOrNull(byte[] json) {
        FastAnswers reader = new FastAnswers(json);
        try {
            KeyEntry entry = reader.entry();
            return reader.at == json.length ? entry : null;
        } catch (RuntimeException notFast) {
            return null;
        }
    }

    private Object item(KvRequest request, Supplier<JsonObject> parser) {
        String key = request.key();
        require(key.equals(member(ITEM_KEY)) && took(DELETED) == (request.operation() == Operation.DELETE));
        readValue();
        readVersion();
        JsonObject whole = new JsonObject(new LazyAnswer(parser, etag, expires));
        if (request.findsValue()) {
            require(value != null);
            return new GetResult(key, siblings(), clock, timestamp, context, replicas, whole);
        }
        if (request.options().contains(RequestFields.ADD)) {
            require(value != null && value.isJson());
            return new AddResult(key, Long.parseLong(new String(value.bytes(), StandardCharsets.US_ASCII)), whole);
        }
        return switch (request.operation()) {
            case PUT -> new PutResult(key, clock, timestamp, context, replicas, siblings(), whole);
            case DELETE -> new DeleteResult(key, clock, timestamp, context, replicas, whole);
            default -> null;
        };
    }

    private KeyPage page(boolean partial) {
        require(took(KEYS));
        List<KeyEntry> entries = items(this::entry);
        List<String> prefixes = took(PREFIXES) ? items(this::string) : List.of();
        String next = took(NEXT) ? string() : null;
        boolean incomplete = took(INCOMPLETE);
        require(at == lastBrace());
        return new KeyPage(entries, next, partial, prefixes, incomplete);
    }

    /** Reads the items of an array, starting after its opening bracket. */
    private <T> List<T> items(Supplier<T> item) {
        List<T> items = new ArrayList<>();
        while (!took(']')) {
            require(items.isEmpty() || took(','));
            items.add(item.get());
        }
        return items;
    }

    private KeyEntry entry() {
        int from = at;
        String key = member(KEY);
        timestamp = member(TIMESTAMP);
        require(took(BYTES));
        long bytes = number();
        readValue();
        etag = took(ETAG) ? string() : null;
        require(took('}'));
        // Copy the bytes, so that an entry which the application keeps does not retain its whole page.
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
            if (!key.equals(member(KEY))) {
                return false;
            }
            readValue();
            readVersion();
            return true;
        } catch (RuntimeException notFast) {
            return false;
        }
    }

    /** Reads the members from the clock to the end. */
    private void readVersion() {
        clock = clock();
        require(took('}'));
        timestamp = member(TIMESTAMP);
        context = member(CONTEXT);
        etag = took(ETAG) ? string() : null;
        replicas = replicas();
    }

    /** Reads the value, its content type and its expiry. Each of these members may be missing. */
    private void readValue() {
        byte[] bytes = null;
        boolean isJson = false;
        if (took(VALUE)) {
            isJson = !isNext('"');
            bytes = required(isJson ? documentOrNull() : utf8OrNull());
        } else if (took(BASE64)) {
            require(took('"'));
            bytes = base64();
            at++;
        }
        contentType = took(CONTENT_TYPE) ? string() : null;
        value = bytes == null ? null : new Value(bytes, isJson ? null : contentType, isJson);
        expires = took(EXPIRES) ? string() : null;
    }

    private Map<String, Long> clock() {
        require(took(CLOCK));
        String actor = string();
        long counter = counter();
        if (!isNext(',')) {
            return Map.of(actor, counter);
        }
        Map<String, Long> entries = new HashMap<>();
        entries.put(actor, counter);
        while (took(',')) {
            entries.put(string(), counter());
        }
        return entries;
    }

    private long counter() {
        require(took(':'));
        return number();
    }

    /** Reads {@code replicas}, which is the last member. */
    private Replicas replicas() {
        int end = lastBrace();
        require(took(REPLICAS) && end - at <= LONGEST_KNOWN);
        String spelt = asciiText(at, end);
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

    private String member(byte[] name) {
        require(took(name));
        return string();
    }
}
