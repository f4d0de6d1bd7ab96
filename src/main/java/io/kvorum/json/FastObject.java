package io.kvorum.json;

import io.kvorum.json.JsonShape.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads an object of texts, documents, flags and counts, as nearly all bodies are, in a fraction of the time that a JSON parser takes,
 * and nothing else: whatever looks different, good or bad, is left to {@link JsonShape}'s parser, which says what is wrong.
 */
final class FastObject {
    private static final int END = -1;

    /** Any number of so many digits fits into a {@code long}. */
    private static final int MAX_DIGITS = 18;

    private static final byte[] TRUE = "true".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FALSE = "false".getBytes(StandardCharsets.US_ASCII);

    private final TextReader texts = new TextReader();
    private final byte[] json;
    private int at;

    private FastObject(byte[] json) {
        this.json = json;
    }

    /**
     * The members as {@link JsonFields} holds them.
     *
     * @param members those that may be there, each once
     * @return null when the bytes are anything else, an empty object included
     */
    static Map<String, Object> readOrNull(byte[] json, Map<String, Kind> members) {
        return new FastObject(json).read(members);
    }

    /** One value as {@link JsonFields} holds a member of kind {@code ANY}; null when the bytes are anything else. */
    static Object readAnyOrNull(byte[] json) {
        FastObject plain = new FastObject(json);
        Object value = plain.value(Kind.ANY);
        return plain.next() == END ? value : null;
    }

    private Map<String, Object> read(Map<String, Kind> members) {
        if (!take('{')) {
            return null;
        }
        Map<String, Object> values = new HashMap<>();
        do {
            byte[] name = text();
            if (name == null || !take(':')) {
                return null;
            }
            String member = new String(name, StandardCharsets.ISO_8859_1);
            Kind kind = members.get(member);
            Object value = kind == null ? null : value(kind);
            if (value == null || values.put(member, value) != null) {
                return null;
            }
        } while (take(','));
        return take('}') && next() == END ? values : null;
    }

    private Object value(Kind kind) {
        return switch (kind) {
            case TEXT, LEVEL, INTEGER, TIME -> text();
            case ANY -> next() == '"' ? text() : document();
            case FLAG -> flag();
            case NUMBER -> count();
        };
    }

    /** The byte after white space. */
    private int next() {
        at = FastDocument.spaceEnd(json, at);
        return at < json.length ? json[at] & 0xff : END;
    }

    private boolean take(char expected) {
        boolean there = next() == expected;
        if (there) {
            at++;
        }
        return there;
    }

    private byte[] text() {
        byte[] text = take('"') ? texts.textOrNull(json, at, json.length) : null;
        if (text != null) {
            at = texts.end() + 1;
        }
        return text;
    }

    private JsonFields.Document document() {
        int from = at;
        at = FastDocument.end(json, from);
        return at == FastDocument.NOT_FAST
                ? null
                : new JsonFields.Document(ByteBuffer.wrap(Arrays.copyOfRange(json, from, at)));
    }

    private Boolean flag() {
        boolean isTrue = next() == 't';
        byte[] word = isTrue ? TRUE : FALSE;
        if (!ByteScan.hasAt(json, at, word)) {
            return null;
        }
        at += word.length;
        return isTrue;
    }

    private Long count() {
        if (take('0')) {
            return 0L;
        }
        int from = at;
        long number = 0;
        while (at < json.length && json[at] >= '0' && json[at] <= '9') {
            number = 10 * number + (json[at++] - '0');
        }
        return at > from && at - from <= MAX_DIGITS ? number : null;
    }
}
