package io.kvorum.json;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.FastDocument;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * The items of a JSON array, each in the bytes in which it arrived. The whole array is checked before the first item is
 * returned, so the caller has not acted on any item if a later one is malformed. {@link FastDocument} checks the items.
 * At the first item that it does not accept, a parser starts over, and says what is wrong.
 */
public final class ArrayItems {
    private final String what;
    private final byte[] json;
    /** Null as long as the fast path has accepted every item. */
    private JsonParser parser;

    private int depth;
    /** The start of the next item to check, and after the check, of the next item to take. */
    private int at;

    /**
     * Prepares to check a body.
     *
     * @param what the body's name in error messages
     * @throws KvorumException INVALID_REQUEST if the body is not an array
     */
    public ArrayItems(String what, byte[] json) {
        this.what = what;
        this.json = json;
        int first = FastDocument.spaceEnd(json, 0);
        if (has(first, '[')) {
            at = first + 1;
        } else {
            beginParser();
        }
    }

    private boolean has(int place, char expected) {
        return place < json.length && json[place] == expected;
    }

    private void beginParser() {
        parser = JsonShape.byteParser(what, json);
        if (next() != JsonToken.START_ARRAY) {
            throw refused(" is not a JSON array; expected [{\"key\": \"…\", \"value\": \"…\"}, …]");
        }
        depth = 1;
    }

    /**
     * Checks about this many more bytes. Checking a large body in one call would hold up other requests for too long.
     *
     * @return whether the whole array has now been checked
     * @throws KvorumException INVALID_REQUEST if the bytes are not valid JSON in UTF-8
     */
    public boolean check(int bytes) {
        boolean isWhole = parser == null ? checkFast(bytes) : parse(bytes);
        if (isWhole) {
            at = ByteScan.indexOf(json, 0, json.length, (byte) '[') + 1;
        }
        return isWhole;
    }

    private boolean checkFast(int bytes) {
        long stop = (long) at + bytes;
        while (at < stop) {
            int end = FastDocument.spaceEnd(json, FastDocument.end(json, FastDocument.spaceEnd(json, at)));
            if (has(end, ']') && FastDocument.spaceEnd(json, end + 1) == json.length) {
                return true;
            }
            if (!has(end, ',')) {
                beginParser();
                return parse(bytes);
            }
            at = end + 1;
        }
        return false;
    }

    private boolean parse(int bytes) {
        long end = parser.currentLocation().getByteOffset() + bytes;
        while (depth > 0 && (end > json.length || parser.currentLocation().getByteOffset() < end)) {
            JsonToken token = next();
            depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        }
        if (depth > 0) {
            return false;
        }
        if (next() != null) {
            JsonLocation place = parser.currentTokenLocation();
            throw refused(" has trailing data after the JSON array (line " + place.getLineNr() + ", column "
                    + place.getColumnNr() + ")");
        }
        close();
        return true;
    }

    private JsonToken next() {
        try {
            return parser.nextToken();
        } catch (JsonProcessingException e) {
            close();
            throw JsonShape.notJson(what, e);
        } catch (IOException e) {
            throw refused(" is not valid JSON: " + e.getMessage());
        }
    }

    /** The next item, or null after the last. May be called only once the whole array has been checked. */
    public byte[] take() {
        int from = FastDocument.spaceEnd(json, at);
        if (json[from] == ']') {
            return null;
        }
        int end = endOfValue(from);
        at = json[end] == ',' ? end + 1 : end;
        return Arrays.copyOfRange(json, from, end);
    }

    /** The index of the comma or closing bracket that follows the value. */
    private int endOfValue(int from) {
        int open = 0;
        int end = from;
        while (open > 0 || (json[end] != ',' && json[end] != ']')) {
            switch (json[end]) {
                case '"' -> end = ByteScan.closingQuote(json, end + 1, json.length);
                case '{', '[' -> open++;
                case '}', ']' -> open--;
                default -> {}
            }
            end++;
        }
        return end;
    }

    private KvorumException refused(String detail) {
        close();
        return new KvorumException(FailureCode.INVALID_REQUEST, what + detail);
    }

    /** Releases the parser's buffers for reuse by the next parser. */
    private void close() {
        try {
            parser.close();
        } catch (IOException e) {
            throw new UncheckedIOException("Closing an in-memory parser failed", e);
        }
    }
}
