package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.failure.Outcome;
import io.kvorum.json.JsonFields;
import io.kvorum.json.fast.Utf8;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.version.ContextToken;
import io.kvorum.version.DurationText;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Value;
import io.kvorum.version.WholeNumber;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Validates clients' requests, over both HTTP and the event bus. Each rejection is a {@link KvorumException} that says what was found and
 * what is accepted. Immutable; callable from any thread.
 */
public final class RequestRules {
    /** The upper bound on a key's size under any configuration, past or present. */
    public static final int MAX_KEY_BYTES = 1024;
    /** The upper bound on a value's size under any configuration, past or present. */
    public static final int MAX_VALUE_BYTES = 67_108_864;

    /** The longest that a read may wait for a change. Proxies give up on a request that is silent for much longer. */
    public static final long MAX_WAIT_MILLIS = 60_000;

    /** How long to keep waiting after a request's deadline, because its own response is more informative than a timeout. */
    private static final long GRACE_MILLIS = 250;

    private static final int MAX_CONTENT_TYPE = 255;
    private static final int PAGE_KEYS = 100;

    private final int keyBytes;
    private final int valueBytes;
    private final long timeoutMillis;
    private final long maxTimeoutMillis;

    /**
     * @param keyBytes the maximum key size in UTF-8
     * @param valueBytes the maximum value size
     * @param timeoutMillis the default timeout
     * @param maxTimeoutMillis the longest timeout that a request may specify
     */
    public RequestRules(int keyBytes, int valueBytes, long timeoutMillis, long maxTimeoutMillis) {
        this.keyBytes = keyBytes;
        this.valueBytes = valueBytes;
        this.timeoutMillis = timeoutMillis;
        this.maxTimeoutMillis = maxTimeoutMillis;
    }

    /**
     * The rules for requests from other nodes, which may have accepted a key or value before the limits were lowered. Rejecting one item
     * would fail all the other requests in its batch.
     */
    public RequestRules betweenNodes() {
        return new RequestRules(MAX_KEY_BYTES, MAX_VALUE_BYTES, timeoutMillis, maxTimeoutMillis);
    }

    /**
     * Validates a key, which must already be percent-decoded.
     *
     * @return the key
     * @throws KvorumException INVALID_KEY if it is missing, empty, too long or not valid Unicode
     */
    public String key(String key) {
        if (key == null) {
            throw invalid("The field \"key\" is missing");
        }
        int bytes = 0;
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            if (!Character.isSurrogate(c)) {
                bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
            } else if (Character.isHighSurrogate(c)
                    && i + 1 < key.length()
                    && Character.isLowSurrogate(key.charAt(i + 1))) {
                bytes += 4;
                i++;
            } else {
                throw new KvorumException(
                        FailureCode.INVALID_KEY,
                        "The key is not valid Unicode: it has an unpaired surrogate at character " + i);
            }
        }
        checkKeyLength(bytes);
        return key;
    }

    private void checkKeyLength(int bytes) {
        if (bytes < 1 || bytes > keyBytes) {
            throw new KvorumException(
                    FailureCode.INVALID_KEY,
                    "A key must be between 1 and " + keyBytes + " bytes of UTF-8, got " + bytes + " bytes",
                    Map.of("limit", keyBytes));
        }
    }

    /**
     * Parses the value in the field {@code value} or {@code valueBase64}. Text and binary values may have a {@code contentType}.
     *
     * @throws KvorumException INVALID_REQUEST or TOO_LARGE
     */
    public Value value(JsonFields fields) {
        boolean hasValueField = fields.has("value");
        String type = fields.text("contentType");
        if (hasValueField == fields.has("valueBase64")) {
            throw invalid("Exactly one of \"value\" and \"valueBase64\" is required, got "
                    + (hasValueField ? "both" : "neither"));
        }
        if (type != null && !isContentType(type)) {
            throw invalid("\"contentType\" must be a media type such as image/png, got \"" + type + "\"");
        }
        try {
            Value value = hasValueField
                    ? Value.of(fields, "value")
                    : new Value(Base64.getDecoder().decode(fields.utf8("valueBase64")), null);
            if (type != null && value.isJson()) {
                throw invalid("\"contentType\" is only valid for text and binary values, but this value is JSON");
            }
            return checkValueSize(type == null ? value : new Value(value.bytes(), type));
        } catch (IllegalArgumentException e) {
            throw invalid(
                    hasValueField
                            ? "\"value\" has an unpaired surrogate, which UTF-8 cannot encode; send binary data as \"valueBase64\""
                            : "\"valueBase64\" is not valid base64 (" + e.getMessage()
                                    + "). Use the standard encoding from RFC 4648, section 4");
        }
    }

    private Value checkValueSize(Value value) {
        if (value.bytes().length > valueBytes) {
            throw new KvorumException(
                    FailureCode.TOO_LARGE,
                    "The value is " + value.bytes().length + " bytes, but limits.valueBytes allows only " + valueBytes,
                    Map.of("limit", valueBytes));
        }
        return value;
    }

    /**
     * Parses a boolean case-insensitively, because Python writes {@code True}.
     *
     * @param where names the parameter or header for an error
     */
    public static boolean flag(Supplier<String> where, String text) {
        boolean isTrue = text.equalsIgnoreCase("true");
        if (!isTrue && !text.equalsIgnoreCase("false")) {
            throw invalid(
                    "The " + where.get() + " must be true or false, got \"" + text + "\". Omit it to use the default");
        }
        return isTrue;
    }

    /** Whether the text is {@code type/subtype}, parameters allowed, and safe to be sent back as a header. */
    public static boolean isContentType(String text) {
        int slash = text.indexOf('/');
        int semicolon = text.indexOf(';');
        int end = (semicolon < 0 ? text : text.substring(0, semicolon))
                .stripTrailing()
                .length();
        return text.length() <= MAX_CONTENT_TYPE
                && text.chars().allMatch(c -> c >= ' ' && c <= '~')
                && isToken(text, 0, slash)
                && isToken(text, slash + 1, end);
    }

    private static boolean isToken(String text, int from, int to) {
        for (int i = from; i < to; i++) {
            if (!isTokenChar(text.charAt(i))) {
                return false;
            }
        }
        return from < to;
    }

    private static boolean isTokenChar(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || "!#$%&'*+-.^_`|~".indexOf(c) >= 0;
    }

    /**
     * Decodes a context token, which must belong to this key.
     *
     * @return null when the token is null
     * @throws KvorumException INVALID_CONTEXT
     */
    public static ContextToken context(String key, String token) {
        if (token == null) {
            return null;
        }
        try {
            return ContextToken.decode(key, token);
        } catch (MalformedRecordException e) {
            throw new KvorumException(
                    FailureCode.INVALID_CONTEXT,
                    e.getMessage() + ". Read the key again and use the \"context\" from that response");
        }
    }

    /**
     * Parses a quorum parameter.
     *
     * @return null if the text is null
     * @throws KvorumException INVALID_QUORUM if it is invalid
     */
    public static QuorumLevel quorum(String name, String text) {
        if (text == null) {
            return null;
        }
        if (isLinearizable(text)) {
            throw new KvorumException(
                    FailureCode.INVALID_QUORUM,
                    "\"" + name
                            + "\" cannot be \"linearizable\": that level applies only to reads."
                            + " For a linearizable write, use If-Match or If-None-Match");
        }
        try {
            return QuorumLevel.parse(text);
        } catch (IllegalArgumentException e) {
            throw new KvorumException(
                    FailureCode.INVALID_QUORUM,
                    "\"" + name + "\" must be \"one\", \"quorum\", \"all\" or a number of replicas, got \"" + text
                            + "\"");
        }
    }

    /** Like {@link #quorum}, but also accepts "linearizable". */
    static QuorumLevel readQuorum(String name, String text) {
        try {
            return isLinearizable(text) ? QuorumLevel.LINEARIZABLE : quorum(name, text);
        } catch (KvorumException e) {
            throw new KvorumException(e.code(), e.getMessage() + "; a single-key read also accepts \"linearizable\"");
        }
    }

    private static boolean isLinearizable(String text) {
        return QuorumLevel.LINEARIZABLE.toString().equals(text);
    }

    /**
     * Validates the options of a listing.
     *
     * @throws KvorumException INVALID_QUORUM if they ask for linearizability, which only single-key reads support
     */
    public static RequestOptions checkListOptions(RequestOptions options) {
        if (QuorumLevel.LINEARIZABLE.equals(options.get(RequestFields.R))) {
            throw new KvorumException(
                    FailureCode.INVALID_QUORUM,
                    "Only single-key reads can be linearizable. To list keys, set \"r\" to \"quorum\" or \"all\"");
        }
        return options;
    }

    /**
     * Validates a key prefix, or a key that bounds a listing and need not exist.
     *
     * @throws KvorumException INVALID_REQUEST if it is too long or not valid Unicode
     */
    static String keyPart(String name, String text) {
        int bytes;
        try {
            bytes = Utf8.requireEncodable(text).getBytes(StandardCharsets.UTF_8).length;
        } catch (IllegalArgumentException e) {
            throw invalid("\"" + name + "\" contains an unpaired surrogate and is not valid Unicode");
        }
        if (bytes > MAX_KEY_BYTES) {
            throw invalid("\"" + name + "\" is " + bytes + " bytes of UTF-8, but the maximum key length is "
                    + MAX_KEY_BYTES + " bytes");
        }
        return text;
    }

    /**
     * Validates a listing's delimiter.
     *
     * @throws KvorumException INVALID_REQUEST if it is empty, or no key could contain it
     */
    static String delimiter(String name, String text) {
        if (text.isEmpty()) {
            throw invalid(
                    "\"" + name + "\" must not be empty; use a separator like \"/\", or omit it to list all keys");
        }
        return keyPart(name, text);
    }

    /**
     * Validates a listing's limit.
     *
     * @throws KvorumException INVALID_REQUEST if it is less than 1
     */
    static Long limit(String name, Long keys) {
        if (keys < 1) {
            throw invalid("\"" + name + "\" must be at least 1, got " + keys);
        }
        return keys;
    }

    /**
     * Parses how long a read may wait for a change.
     *
     * @throws KvorumException INVALID_REQUEST if the text is not a duration, or the duration is too long
     */
    static Long longPollMillis(String name, String text) {
        long millis = DurationText.millis(text, TimeUnit.SECONDS)
                .orElseThrow(() -> invalid("\"" + name
                        + "\" must be a duration like 30s or 500ms, or a number of seconds, got \"" + text + "\""));
        if (millis > MAX_WAIT_MILLIS) {
            throw invalid("\"" + name + "\" must be at most " + TimeUnit.MILLISECONDS.toSeconds(MAX_WAIT_MILLIS)
                    + "s, got \"" + text + "\"; to wait longer, repeat the read or watch the key");
        }
        return millis;
    }

    /**
     * Parses an amount or a bound. Query decoding turns the plus in {@code +5} into a space, which is ignored.
     *
     * @throws KvorumException INVALID_REQUEST if it is not a 64-bit integer
     */
    static Long integer(String name, String text) {
        return WholeNumber.signed(text)
                .orElseThrow(() -> invalid("\"" + name + "\" must be an integer between " + Long.MIN_VALUE + " and "
                        + Long.MAX_VALUE + ", got \"" + text + "\""));
    }

    /** The maximum number of keys in a page that is not streamed. */
    public static int pageKeys(RequestOptions options) {
        Long limit = options.get(RequestFields.LIMIT);
        return limit == null ? PAGE_KEYS : (int) Math.min(Integer.MAX_VALUE, limit);
    }

    /**
     * Resolves a request's timeout.
     *
     * @param millis the requested timeout, or null for the configured default
     * @throws KvorumException INVALID_REQUEST if it is out of range
     */
    public long timeoutMillis(Long millis) {
        if (millis == null) {
            return timeoutMillis;
        }
        if (millis < 1 || millis > maxTimeoutMillis) {
            throw invalid("\"timeoutMs\" must be between 1 and " + maxTimeoutMillis + ", got " + millis);
        }
        return millis;
    }

    /**
     * Resolves the timeout for one page of a listing. It defaults to the maximum, because a node's first listing has to sort its keys.
     *
     * @param millis the requested timeout, or null
     * @throws KvorumException INVALID_REQUEST if it is out of range
     */
    public long pageTimeoutMillis(Long millis) {
        return millis == null ? maxTimeoutMillis : timeoutMillis(millis);
    }

    /** How long to wait for an event bus reply, given the request's remaining time. */
    public static long busTimeoutMillis(long remainingMillis) {
        return Math.max(0, remainingMillis) + GRACE_MILLIS;
    }

    /** Turns a read's unknown outcome into a quorum failure, because a read has no effect that could be in doubt. */
    public static Throwable asReadFailure(Throwable failure) {
        return failure instanceof KvorumException known
                        && known.code().outcome() == Outcome.UNKNOWN
                        && known.code() != FailureCode.INTERNAL
                ? new KvorumException(FailureCode.READ_QUORUM_UNAVAILABLE, known.getMessage(), known.facts())
                : failure;
    }

    private static KvorumException invalid(String detail) {
        return new KvorumException(FailureCode.INVALID_REQUEST, detail);
    }
}
