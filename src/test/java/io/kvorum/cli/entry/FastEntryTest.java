package io.kvorum.cli.entry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;

class FastEntryTest {
    private static final String DAMAGE = "\"\\{}[],:0-9.e x\tu";
    private static final List<String> USUAL = List.of(
            "{\"key\":\"a\",\"value\":\"\"}",
            "{\"key\":\"ü\\n\\\"🙂\",\"timestamp\":\"1.00000\",\"bytes\":3,\"value\":{\"a\": [1.50,\"\\u00e9\",null]},"
                    + "\"expires\":\"2099-12-24T20:15:30.123Z\",\"checksum\":\"0123abcd\"}",
            "{\"key\":\"b\",\"timestamp\":\"1.00000\",\"bytes\":2,\"valueBase64\":\"/9g=\",\"contentType\":\"image/png\"}");

    @Test
    void the_usual_lines_are_read_as_by_the_parser() {
        assertThat(USUAL).allSatisfy(line -> assertThat(FastEntry.readOrNull(7, line.getBytes(UTF_8)))
                .isEqualTo(EntryForm.read(7, line)));
    }

    @Test
    void a_changed_line_is_read_as_by_the_parser_or_left_to_it() {
        Seeds.forEach(3_000, (random, number) -> {
            StringBuilder changed = new StringBuilder(USUAL.get(random.nextInt(USUAL.size())));
            int at = random.nextInt(changed.length() + 1);
            changed.replace(at, at + random.nextInt(3), "" + DAMAGE.charAt(random.nextInt(DAMAGE.length())));
            byte[] line = changed.toString().getBytes(UTF_8);
            assertThat(EntryForm.read(7, line)).isEqualTo(EntryForm.read(7, new String(line, UTF_8)));
        });
    }
}
