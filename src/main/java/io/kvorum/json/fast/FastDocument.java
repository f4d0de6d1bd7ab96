package io.kvorum.json.fast;

/**
 * The fast path for validating a JSON document (RFC 8259) in place. It accepts only what {@code JsonSource} accepts
 * too. A document that comes near one of the parser's limits, valid or not, is left to the parser, which also says what
 * is wrong. Thread-safe.
 */
public final class FastDocument {
    /**
     * The result of {@link #end} for input that is left to the parser. As an index it lies beyond any array, so each
     * later step fails too.
     */
    public static final int NOT_FAST = Integer.MAX_VALUE;

    private static final int DEEPEST = Long.SIZE;
    private static final int LONGEST_NUMBER = 100;
    private static final int LONGEST_NAME = 10_000;

    static final byte[] TRUE = FastJson.ascii("true");
    static final byte[] FALSE = FastJson.ascii("false");
    private static final byte[] NULL = FastJson.ascii("null");

    private FastDocument() {}

    /**
     * The index after the value that begins at {@code from}, or {@link #NOT_FAST}. The caller checks what follows the
     * value.
     */
    public static int end(byte[] json, int from) {
        // A stack with one bit for each open object (1) or array (0). The innermost is the lowest bit.
        long objects = 0;
        int depth = 0;
        int at = from;
        while (at < json.length) {
            byte first = json[at];
            if (first == '{' || first == '[') {
                boolean isObject = first == '{';
                at = spaceEnd(json, at + 1);
                if (depth++ == DEEPEST) {
                    return NOT_FAST;
                }
                objects = objects << 1 | (isObject ? 1 : 0);
                if (!has(json, at, closer(objects))) {
                    at = isObject ? nameEnd(json, at) : at;
                    continue;
                }
            } else {
                at = scalarEnd(json, at);
            }
            for (; depth > 0; depth--, objects >>>= 1, at++) {
                at = spaceEnd(json, at);
                if (!has(json, at, closer(objects))) {
                    break;
                }
            }
            if (depth == 0) {
                return at != NOT_FAST && Utf8.isValid(json, from, at) ? at : NOT_FAST;
            }
            at = spaceEnd(json, behind(json, at, ','));
            at = (objects & 1) != 0 ? nameEnd(json, at) : at;
        }
        return NOT_FAST;
    }

    private static char closer(long objects) {
        return (objects & 1) != 0 ? '}' : ']';
    }

    /** The index of the first byte at or after {@code from} that is not white space. */
    public static int spaceEnd(byte[] json, int from) {
        int at = from;
        while (at < json.length && isSpace(json[at])) {
            at++;
        }
        return at;
    }

    private static boolean isSpace(byte b) {
        return b <= ' ' && (b == ' ' || b == '\n' || b == '\r' || b == '\t');
    }

    /** Skips a member's name and colon. */
    private static int nameEnd(byte[] json, int from) {
        int end = textEnd(json, behind(json, from, '"'));
        return end - from > LONGEST_NAME ? NOT_FAST : spaceEnd(json, behind(json, spaceEnd(json, end), ':'));
    }

    private static int scalarEnd(byte[] json, int at) {
        return switch (json[at]) {
            case '"' -> textEnd(json, at + 1);
            case 't' -> behind(json, at, TRUE);
            case 'f' -> behind(json, at, FALSE);
            case 'n' -> behind(json, at, NULL);
            default -> numberEnd(json, at);
        };
    }

    /** Skips from after a string's opening quote to after its closing quote. */
    private static int textEnd(byte[] json, int from) {
        int at = ByteScan.verbatimEnd(json, from, json.length);
        while (!has(json, at, '"')) {
            int meant = Escapes.codePointAt(json, at, json.length);
            if (meant < 0) {
                return NOT_FAST;
            }
            at = ByteScan.verbatimEnd(json, at + Escapes.length(json, at, meant), json.length);
        }
        return at + 1;
    }

    private static int numberEnd(byte[] json, int from) {
        int at = has(json, from, '-') ? from + 1 : from;
        at = has(json, at, '0') ? at + 1 : digitsEnd(json, at);
        if (has(json, at, '.')) {
            at = digitsEnd(json, at + 1);
        }
        if (has(json, at, 'e') || has(json, at, 'E')) {
            at = digitsEnd(json, has(json, at + 1, '+') || has(json, at + 1, '-') ? at + 2 : at + 1);
        }
        return at - from > LONGEST_NUMBER ? NOT_FAST : at;
    }

    /** Skips one or more digits. */
    private static int digitsEnd(byte[] json, int from) {
        int at = from;
        while (at < json.length && json[at] >= '0' && json[at] <= '9') {
            at++;
        }
        return at > from ? at : NOT_FAST;
    }

    private static boolean has(byte[] json, int at, char expected) {
        return at < json.length && json[at] == expected;
    }

    private static int behind(byte[] json, int at, char expected) {
        return has(json, at, expected) ? at + 1 : NOT_FAST;
    }

    private static int behind(byte[] json, int at, byte[] expected) {
        return ByteScan.hasAt(json, at, expected) ? at + expected.length : NOT_FAST;
    }
}
