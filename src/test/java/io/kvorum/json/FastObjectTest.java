package io.kvorum.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.json.JsonShape.Kind;
import io.kvorum.testing.Coverage;
import io.kvorum.testing.Seeds;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

/** Bodies and documents that are read without a parser, against the parser. */
class FastObjectTest {
    private static final int CASES = 10_000;
    private static final JsonShape SHAPE = new JsonShape(
            "The body",
            "{}",
            Map.of("value", Kind.ANY, "text", Kind.TEXT, "flag", Kind.FLAG, "count", Kind.NUMBER, "add", Kind.INTEGER));

    private static final String[] SPACES = {"", "", "", " ", "\r\n\t"};
    private static final String[] SCALARS = {"true", "false", "null", "0", "-0", "17", "-1.50", "2e5", "0.1E-07", "1e+2"
    };
    private static final String[] PIECES = {
        "a",
        "some words ",
        "é",
        "漢",
        "😀",
        "\u007f",
        "\\\"",
        "\\\\",
        "\\/",
        "\\n",
        "\\u0000",
        "\\u00e9",
        "\\u6F22",
        "\\ud83d\\uDE00",
        "}",
        "],"
    };
    private static final byte[] DAMAGE = "\"\\{}[],:01-+.eEud/ \n\0é".getBytes(UTF_8);

    private static String any(Random random, String[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static String spaced(Random random, String json) {
        return any(random, SPACES) + json + any(random, SPACES);
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder("\"");
        for (int i = random.nextInt(5); i > 0; i--) {
            text.append(any(random, PIECES));
        }
        return text.append('"').toString();
    }

    private static String value(Random random, int depth) {
        int kind = random.nextInt(depth == 0 ? 2 : 4);
        if (kind < 2) {
            return spaced(random, kind == 0 ? text(random) : any(random, SCALARS));
        }
        boolean isObject = kind == 2;
        StringJoiner items = new StringJoiner(",", isObject ? "{" : "[", any(random, SPACES) + (isObject ? "}" : "]"));
        for (int i = random.nextInt(3); i > 0; i--) {
            items.add((isObject ? spaced(random, text(random)) + ":" : "") + value(random, depth - 1));
        }
        return spaced(random, items.toString());
    }

    private static byte[] damaged(Random random, byte[] good) {
        byte[] bytes = good.clone();
        int at = random.nextInt(bytes.length);
        switch (random.nextInt(6)) {
            case 0 -> bytes = Arrays.copyOf(bytes, at);
            case 1 -> {
                System.arraycopy(bytes, at + 1, bytes, at, bytes.length - at - 1);
                bytes = Arrays.copyOf(bytes, bytes.length - 1);
            }
            default -> bytes[at] = DAMAGE[random.nextInt(DAMAGE.length)];
        }
        return bytes;
    }

    private static void assertSameValue(JsonFields plain, JsonFields parsed) {
        assertThat(plain.names()).isEqualTo(parsed.names());
        for (String name : plain.names()) {
            assertThat(plain.get(name)).isEqualTo(parsed.get(name));
        }
    }

    /** Yields whether it was plain. */
    private static boolean assertAnyAsParsed(byte[] json) {
        Object plain = FastObject.readAnyOrNull(json);
        if (plain != null) {
            assertSameValue(new JsonFields(Map.of("value", plain)), JsonShape.parseAny("It", "value", json));
        }
        return plain != null;
    }

    private static boolean assertBodyAsParsed(byte[] body) {
        Map<String, Object> plain = FastObject.readOrNull(body, SHAPE.members());
        if (plain != null) {
            assertSameValue(new JsonFields(plain), SHAPE.parse(body));
        }
        return plain != null;
    }

    @Test
    void any_value_is_plain_and_a_damaged_one_means_the_same_to_the_parser_or_is_left_to_it() {
        Coverage damaged = new Coverage();
        Seeds.forEach(CASES, (random, i) -> {
            byte[] json = value(random, 3).getBytes(UTF_8);
            assertThat(assertAnyAsParsed(json)).isTrue();
            damaged.count(assertAnyAsParsed(damaged(random, json)) ? "plain" : "left");
        });
        damaged.requireAll("plain", "left");
    }

    @Test
    void a_body_is_plain_and_a_damaged_one_means_the_same_to_the_parser_or_is_left_to_it() {
        Seeds.forEach(CASES, (random, i) -> {
            String count = Long.toString(random.nextLong() >>> (5 + random.nextInt(59)));
            String amount = any(random, new String[] {count, "-" + count, "-0", "\"" + count + "\""});
            byte[] body = ("{\"flag\":" + spaced(random, Boolean.toString(random.nextBoolean())) + ",\"value\":"
                            + value(random, 1) + ",\"count\":" + spaced(random, count) + ",\"text\":" + text(random)
                            + ",\"add\":" + spaced(random, amount) + "}")
                    .getBytes(UTF_8);
            assertThat(assertBodyAsParsed(body)).isTrue();
            assertBodyAsParsed(damaged(random, body));
        });
    }

    @Test
    void what_comes_near_a_limit_of_the_parser_is_left_to_it() {
        assertThat(assertAnyAsParsed(nested(32))).isTrue();
        assertThat(assertAnyAsParsed(nested(33))).isFalse();
        assertThat(assertAnyAsParsed(("[" + "9".repeat(1_001) + "]").getBytes(UTF_8)))
                .isFalse();
        assertThat(assertAnyAsParsed(("{\"" + "n".repeat(50_001) + "\":1}").getBytes(UTF_8)))
                .isFalse();
        assertThat(assertBodyAsParsed(("{\"count\":" + "9".repeat(19) + "}").getBytes(UTF_8)))
                .isFalse();
    }

    private static byte[] nested(int pairs) {
        return ("{\"a\":[".repeat(pairs) + "]}".repeat(pairs)).getBytes(UTF_8);
    }
}
