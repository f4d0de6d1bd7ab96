package io.kvorum.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonLinesTest {
    /** The line ends, and characters that share bytes with them. */
    private static final List<String> PIECES = List.of(
            "\n",
            "\r",
            "\u0085",
            "\u2028",
            "\u2029",
            "\t",
            "a",
            "abcdefgh",
            "\\\\",
            "Å",
            "é",
            "°",
            "…",
            "\u2027",
            "\u20a8",
            "\u3028",
            "😅");

    @Test
    void line_ends_go_at_any_offset_and_nothing_else_changes() {
        Seeds.forEach(2_000, (random, number) -> {
            StringBuilder text = new StringBuilder();
            for (int left = random.nextInt(20); left > 0; left--) {
                text.append(PIECES.get(random.nextInt(PIECES.size())));
            }
            String expected = text.toString()
                    .replaceAll("[\n\r]", " ")
                    .replace("\u0085", "\\u0085")
                    .replace("\u2028", "\\u2028")
                    .replace("\u2029", "\\u2029");

            assertThat(JsonLines.inOneLine((text + "\n").getBytes(UTF_8)))
                    .asString(UTF_8)
                    .isEqualTo(expected + "\n");
        });
    }

    @Test
    void a_line_that_needs_no_escape_is_not_copied() {
        byte[] line = "{\"value\":\n\"Grüße – 20 °C\"}\n".getBytes(UTF_8);
        assertThat(JsonLines.inOneLine(line)).isSameAs(line);
    }
}
