package io.kvorum.request;

import io.kvorum.version.Expiry;
import io.kvorum.version.ExpiryText;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.PlainJson;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes the usual answer of {@link AnswerJson} without a generator: one value, and no text that needs an escape. */
final class PlainAnswer {
    private static final int LONGEST_VALUE = 4_096;
    private static final int ENVELOPE = 256;
    private static final byte[] KEY = ascii("{\"key\":\"");
    private static final byte[] VALUE = ascii("\",\"value\":\"");
    private static final byte[] EXPIRES = ascii("\",\"expires\":\"");
    private static final byte[] CLOCK = ascii("\",\"clock\":{");
    private static final byte[] TIMESTAMP = ascii("},\"timestamp\":\"");
    private static final byte[] CONTEXT = ascii("\",\"context\":\"");
    private static final byte[] ETAG = ascii("\",\"etag\":\"");
    private static final byte[] REPLICAS = ascii("\",\"replicas\":");
    private static final byte[] END = ascii("}\n");

    private PlainAnswer() {}

    /**
     * The answer's line; null when it is not of that kind.
     *
     * @param evidence as JSON
     */
    static byte[] lineOrNull(
            String key,
            Versioned state,
            boolean showsValue,
            HybridTimestamp timestamp,
            String context,
            String etagOrNull,
            byte[] evidence) {
        Sibling only = state.last();
        if (state.siblings().size() != 1 || only.isTombstone()) {
            return null;
        }
        Value value = only.value();
        int valueBytes = showsValue ? value.bytes().length : 0;
        if (showsValue && (value.isJson() || value.contentType() != null || valueBytes > LONGEST_VALUE)) {
            return null;
        }
        PlainJson json = new PlainJson(ENVELOPE + key.length() + valueBytes + context.length() + evidence.length);
        json.put(KEY);
        json.putText(key);
        if (showsValue) {
            json.put(VALUE);
            json.putText(value.bytes());
        }
        long expires = only.expiresMillis();
        if (expires != Expiry.NEVER_MILLIS) {
            json.put(EXPIRES);
            json.putText(ExpiryText.moment(expires));
        }
        json.put(CLOCK);
        json.putClock(state.context());
        json.put(TIMESTAMP);
        json.put(timestamp);
        json.put(CONTEXT);
        json.put(ascii(context));
        if (etagOrNull != null) {
            json.put(ETAG);
            json.putText(etagOrNull);
        }
        json.put(REPLICAS);
        json.put(evidence);
        json.put(END);
        return json.isPlain() ? Arrays.copyOf(json.bytes(), json.length()) : null;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
