package io.kvorum.testing;

import java.util.List;
import java.util.Random;

/** Generates valid but awkward JSON, with arbitrary whitespace, duplicate members, escapes, and numbers that fit no primitive type. */
public final class RandomJson {
    private static final List<String> NUMBERS = List.of(
            "0", "-0", "1.0", "1.10", "1e400", "-1E-400", "12345678901234567890", "0.1234567890123456789", "7", "1E+2");
    private static final List<String> STRING_FRAGMENTS = List.of(
            "",
            "a",
            "value",
            "grün",
            "🙂",
            "\\u00e9",
            "\\ud83d\\ude42",
            "\\\\ud800",
            "\\\"",
            "\\/",
            "\\n",
            "\u007f",
            "]}",
            "a b");
    private static final List<String> SPACES = List.of("", "", "", "", " ", "\n", "\r\n  ", "\t");
    private static final int MAX_DEPTH = 5;

    private final Random random;
    private final StringBuilder json = new StringBuilder();

    private RandomJson(Random random) {
        this.random = random;
    }

    /** Returns a random JSON value of any type except string, without surrounding whitespace. */
    public static String document(Random random) {
        RandomJson generator = new RandomJson(random);
        generator.appendValue(0, random.nextInt(5));
        return generator.json.toString();
    }

    /** Returns random whitespace, which may be empty. */
    public static String whitespace(Random random) {
        return pick(random, SPACES);
    }

    private static String pick(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void appendValue(int depth, int kind) {
        switch (kind) {
            case 0 -> appendContainer('{', '}', depth);
            case 1 -> appendContainer('[', ']', depth);
            case 2 -> json.append(pick(random, NUMBERS));
            case 3 -> json.append(random.nextBoolean());
            case 4 -> json.append("null");
            default -> appendString();
        }
    }

    private void appendString() {
        json.append('"')
                .append(pick(random, STRING_FRAGMENTS))
                .append(pick(random, STRING_FRAGMENTS))
                .append('"');
    }

    private void appendContainer(char begin, char end, int depth) {
        json.append(begin);
        int members = depth == MAX_DEPTH ? 0 : random.nextInt(4);
        for (int i = 0; i < members; i++) {
            json.append(i == 0 ? "" : ",").append(whitespace(random));
            if (begin == '{') {
                appendString();
                json.append(whitespace(random)).append(':').append(whitespace(random));
            }
            appendValue(depth + 1, random.nextInt(7));
            json.append(whitespace(random));
        }
        json.append(members == 0 ? whitespace(random) : "").append(end);
    }
}
