package io.kvorum.json.fast;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Seeds;
import io.kvorum.version.RandomRecords;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Against the JDK, which replaces what is not valid. */
class Utf8Test {
    /** Both ends of each range in table 3-7 of the Unicode standard, and of the gaps. */
    private static final int[] EDGES = {
        0x00, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0, 0xc1, 0xc2, 0xdf, 0xe0, 0xe1, 0xec, 0xed, 0xee, 0xef,
        0xf0, 0xf1, 0xf3, 0xf4, 0xf5, 0xff
    };

    private static boolean agrees(byte[] bytes) {
        boolean isValid = Arrays.equals(new String(bytes, UTF_8).getBytes(UTF_8), bytes);
        return Utf8.isValid(bytes) == isValid && (Utf8.decodeOrNull(bytes) != null) == isValid;
    }

    /** The number's digits choose the bytes. */
    private static byte[] edges(int number) {
        byte[] bytes = new byte[4];
        for (int i = 0, rest = number; i < bytes.length; i++, rest /= EDGES.length) {
            bytes[i] = (byte) EDGES[rest % EDGES.length];
        }
        return bytes;
    }

    @Test
    void any_four_bytes_at_the_edges_of_the_ranges_are_judged_alike() {
        assertThat(IntStream.range(0, (int) Math.pow(EDGES.length, 4)).filter(number -> !agrees(edges(number))))
                .isEmpty();
    }

    @Test
    void a_long_text_is_judged_alike_wherever_it_is_damaged_or_cut() {
        Seeds.forEach(3_000, (random, i) -> {
            byte[] text = (RandomRecords.text(random, 40)
                            + "a".repeat(1 + random.nextInt(99))
                            + RandomRecords.text(random, 9))
                    .getBytes(UTF_8);
            if (random.nextBoolean()) {
                text[random.nextInt(text.length)] = (byte) EDGES[random.nextInt(EDGES.length)];
            }
            int from = random.nextInt(text.length);
            int to = from + random.nextInt(text.length - from + 1);
            byte[] part = Arrays.copyOfRange(text, from, to);

            assertThat(agrees(text) && agrees(part)).isTrue();
            assertThat(Utf8.isValid(text, from, to)).isEqualTo(Utf8.isValid(part));
        });
    }

    @Test
    void a_text_may_contain_the_replacement_character_itself() {
        String text = "a" + Character.toString(0xfffd);

        assertThat(Utf8.decodeOrNull(text.getBytes(UTF_8))).isEqualTo(text);
    }

    @Test
    void a_code_point_is_written_as_the_jdk_writes_it() {
        for (int codePoint : new int[] {0, 0x7f, 0x80, 0x7ff, 0x800, 0xd7ff, 0xe000, 0xffff, 0x10000, 0x10ffff}) {
            byte[] bytes = new byte[5];
            int end = Utf8.put(codePoint, bytes, 1);
            assertThat(Arrays.copyOfRange(bytes, 1, end))
                    .isEqualTo(Character.toString(codePoint).getBytes(UTF_8));
        }
    }
}
