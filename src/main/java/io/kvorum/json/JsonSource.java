package io.kvorum.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.Escapes;
import io.kvorum.json.fast.Utf8;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A parser together with its UTF-8 input, so that a value can be extracted in its original bytes. */
final class JsonSource implements Closeable {
    /**
     * The maximum nesting depth. Many clients' parsers give up at a thousand levels, and a response adds a few levels
     * around a document.
     */
    static final int DEEPEST = 500;

    private static final JsonFactory JSON = JsonFactory.builder()
            // Only UTF-8 is allowed, and charset detection would also accept UTF-16.
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    // Bodies are bounded where they enter; the parser need not know a second limit.
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private final String what;
    private final JsonParser json;
    private final byte[] bytes;
    /** Null when each byte is a character, and the parser counts bytes. */
    private final String text;

    /**
     * Creates a parser for the bytes.
     *
     * @param what the input's name in error messages
     * @throws KvorumException INVALID_REQUEST if the bytes are not valid UTF-8
     */
    JsonSource(String what, byte[] bytes) throws IOException {
        this.what = what;
        this.bytes = bytes;
        if (ByteScan.isAscii(bytes)) {
            text = null;
            json = newFactory().createParser(bytes);
            return;
        }
        // Jackson reads overlong forms and encoded surrogates; strict decoding refuses them.
        text = Utf8.decodeOrNull(bytes);
        if (text == null) {
            throw invalid(what + " is not valid UTF-8");
        }
        json = newFactory().createParser(text);
    }

    /**
     * A factory for one input. A shared one would keep thousands of users' field names, outside every memory limit.
     * Its table of them also stops growing if each input adds only one, and is then rebuilt for each later input.
     */
    static JsonFactory newFactory() {
        return JSON.copy();
    }

    JsonParser parser() {
        return json;
    }

    /**
     * Returns the bytes of the value that begins at the current token, and leaves the parser at the value's last token.
     *
     * @throws KvorumException INVALID_REQUEST if the value is nested too deeply, or one of its strings is not valid
     *     Unicode
     */
    byte[] value() throws IOException {
        int from = offset(json.currentTokenLocation());
        int depth = 0;
        for (JsonToken token = json.currentToken(); ; token = json.nextToken()) {
            depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            if (depth > DEEPEST) {
                throw invalid(what + " has a value nested more than " + DEEPEST + " levels deep" + where(json));
            }
            if (depth == 0) {
                break;
            }
        }
        int to = endOfValue(offset(json.currentLocation()));
        byte[] value = text == null
                ? Arrays.copyOfRange(bytes, from, to)
                : text.substring(from, to).getBytes(StandardCharsets.UTF_8);
        requireWholeCharacters(value);
        return value;
    }

    /** Trims trailing white space, which the parser has already consumed after a top-level number. */
    private int endOfValue(int to) {
        int end = to;
        while (text == null && bytes[end - 1] <= ' ') {
            end--;
        }
        return end;
    }

    private int offset(JsonLocation place) {
        return Math.toIntExact(text == null ? place.getByteOffset() : place.getCharOffset());
    }

    /** Refuses an escaped unpaired surrogate. UTF-8 cannot encode it, and many parsers would fail on it. */
    private void requireWholeCharacters(byte[] value) {
        int at = ByteScan.indexOf(value, 0, value.length, (byte) '\\');
        while (at < value.length) {
            int meant = Escapes.codePointAt(value, at, value.length);
            if (meant < 0) {
                throw invalid(what + " has a string with the unpaired surrogate "
                        + new String(value, at, Escapes.LONGEST, StandardCharsets.US_ASCII)
                        + ", which is not valid Unicode");
            }
            at = ByteScan.indexOf(value, at + Escapes.length(value, at, meant), value.length, (byte) '\\');
        }
    }

    /** The place of the current token, for messages. */
    static String where(JsonParser json) {
        return " (line " + json.currentTokenLocation().getLineNr() + ", column "
                + json.currentTokenLocation().getColumnNr() + ")";
    }

    private static KvorumException invalid(String detail) {
        return new KvorumException(FailureCode.INVALID_REQUEST, detail);
    }

    @Override
    public void close() throws IOException {
        json.close();
    }
}
