package io.kvorum.json;

import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.FastJson;

/**
 * JSON for responses that are read line by line. JSON allows line ends between tokens, and U+0085, U+2028 and U+2029
 * inside strings. Python's {@code splitlines}, and with it that language's HTTP libraries, cut a line at each of those.
 * All other characters at which readers cut are control characters, which JSON always escapes.
 */
public final class JsonLines {
    private static final byte[] NEXT_LINE = FastJson.ascii("\\u0085");
    private static final byte[] LINE_SEPARATOR = FastJson.ascii("\\u2028");
    private static final byte[] PARAGRAPH_SEPARATOR = FastJson.ascii("\\u2029");

    private JsonLines() {}

    /**
     * Returns the same JSON with no line end but its last byte. Line ends between tokens become spaces, and those
     * inside strings are escaped. The bytes are copied only if one needs an escape.
     *
     * @param json valid UTF-8 that ends in a newline; may be modified
     */
    public static byte[] inOneLine(byte[] json) {
        int end = json.length - 1;
        FastJson escaped = null;
        int copied = 0;
        for (int at = ByteScan.possibleLineEnd(json, 0, end);
                at < end;
                at = ByteScan.possibleLineEnd(json, at + 1, end)) {
            byte[] escape = escapeOrNull(json, at);
            if (escape != null) {
                escaped = escaped == null ? new FastJson(FastJson.capacityFor(json.length)) : escaped;
                escaped.put(json, copied, at);
                escaped.put(escape);
                copied = at + (escape == NEXT_LINE ? 2 : 3);
            } else if (json[at] == '\n' || json[at] == '\r') {
                json[at] = ' ';
            }
        }
        if (escaped == null) {
            return json;
        }
        escaped.put(json, copied, json.length);
        return escaped.toBytes();
    }

    private static byte[] escapeOrNull(byte[] json, int at) {
        int firstTwo = (json[at] & 0xff) << Byte.SIZE | (json[at + 1] & 0xff);
        if (firstTwo == 0xc285) {
            return NEXT_LINE;
        }
        int third = firstTwo == 0xe280 ? json[at + 2] & 0xff : 0;
        return third == 0xa8 ? LINE_SEPARATOR : third == 0xa9 ? PARAGRAPH_SEPARATOR : null;
    }
}
