package io.kvorum.json;

import io.kvorum.json.JsonShape.Kind;
import io.kvorum.json.fast.FastDocument;
import io.kvorum.json.fast.FastReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * The fast path for reading a flat object of strings, documents, flags and whole numbers, which covers nearly all request
 * bodies. Anything else, valid or not, is left to {@link JsonShape}'s parser, which says what is wrong.
 */
final class FastObject extends FastReader {
    private FastObject(byte[] json) {
        begin(json, 0, json.length);
        skipSpace();
    }

    /**
     * Reads an object's members, in the form in which {@link JsonFields} holds them.
     *
     * @param members the members that may occur, each once
     * @return null for any other input, including an empty object
     */
    static Map<String, Object> readOrNull(byte[] json, Map<String, Kind> members) {
        return new FastObject(json).read(members);
    }

    /**
     * Reads one value, in the form in which {@link JsonFields} holds a member of kind {@code ANY}; returns null for any
     * other input.
     */
    static Object readAnyOrNull(byte[] json) {
        FastObject reader = new FastObject(json);
        Object value = reader.value(Kind.ANY);
        return reader.at == reader.to ? value : null;
    }

    private Map<String, Object> read(Map<String, Kind> members) {
        if (!tookSpaced('{')) {
            return null;
        }
        Map<String, Object> values = new HashMap<>();
        do {
            byte[] name = utf8OrNull();
            if (name == null || !tookSpaced(':')) {
                return null;
            }
            String member = new String(name, StandardCharsets.ISO_8859_1);
            Kind kind = members.get(member);
            Object value = kind == null ? null : value(kind);
            if (value == null || values.put(member, value) != null) {
                return null;
            }
        } while (tookSpaced(','));
        return tookSpaced('}') && at == to ? values : null;
    }

    private Object value(Kind kind) {
        Object value =
                switch (kind) {
                    case TEXT -> utf8OrNull();
                    case LEVEL, INTEGER, TIME -> isNext('"') ? utf8OrNull() : wholeNumberTextOrNull();
                    case ANY -> isNext('"') ? utf8OrNull() : wrapped(documentOrNull());
                    case FLAG -> flagOrNull();
                    case NUMBER -> countOrNull();
                };
        skipSpace();
        return value;
    }

    private static JsonFields.Document wrapped(byte[] documentOrNull) {
        return documentOrNull == null ? null : new JsonFields.Document(ByteBuffer.wrap(documentOrNull));
    }

    private Long countOrNull() {
        long count = numberOrNegative();
        return count < 0 ? null : count;
    }

    private String wholeNumberTextOrNull() {
        int from = at;
        took('-');
        return numberOrNegative() < 0 ? null : asciiText(from, at);
    }

    /** Skips the expected character with the white space around it, and returns whether the character was there. */
    private boolean tookSpaced(char expected) {
        skipSpace();
        boolean isThere = took(expected);
        skipSpace();
        return isThere;
    }

    private void skipSpace() {
        at = FastDocument.spaceEnd(json, at);
    }
}
