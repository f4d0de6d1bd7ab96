package io.kvorum.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.KvorumException;
import io.kvorum.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LineItemsTest {
    private static final int LONGEST = 20;
    private static final String TOO_LONG = "(too long)";

    @Test
    void lines_are_the_same_wherever_the_text_is_cut() {
        Seeds.forEach(5_000, (random, i) -> {
            String text = text(random);
            assertThat(taken(text, random)).as(text).isEqualTo(expected(text));
        });
    }

    /** Copying the gathered bytes for each piece would move 32 TB. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void a_long_line_is_not_copied_for_each_piece() {
        int length = 8_000_000;
        LineItems lines = new LineItems(length);
        for (int i = 0; i < length; i++) {
            lines.add(new byte[] {'x'});
        }
        lines.end();
        assertThat(lines.next()).hasSize(length);
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int part = random.nextInt(12); part > 0; part--) {
            text.append(" ".repeat(random.nextInt(2)))
                    .append("x".repeat(random.nextInt(random.nextInt(4) == 0 ? 60 : 8)))
                    .append(random.nextInt(4) == 0 ? "" : random.nextBoolean() ? "\n" : "\r\n");
        }
        return text.toString();
    }

    /** Each line behind its number. */
    private static List<String> expected(String text) {
        List<String> lines = new ArrayList<>();
        String[] all = text.split("\n", -1);
        for (int i = 0; i < all.length; i++) {
            if (all[i].length() > LONGEST) {
                lines.add((i + 1) + TOO_LONG);
            } else if (!all[i].isBlank()) {
                lines.add((i + 1) + all[i]);
            }
        }
        return lines;
    }

    private static List<String> taken(String text, Random random) {
        byte[] bytes = text.getBytes(UTF_8);
        LineItems items = new LineItems(LONGEST);
        List<String> lines = new ArrayList<>();
        int from = 0;
        while (from < bytes.length) {
            int to = Math.min(bytes.length, from + 1 + random.nextInt(30));
            items.add(Arrays.copyOfRange(bytes, from, to));
            from = to;
            if (random.nextBoolean()) {
                takeAll(items, lines);
                assertThat(items.waiting()).isLessThanOrEqualTo(LONGEST);
            }
        }
        items.end();
        takeAll(items, lines);
        assertThat(items.isOver()).isTrue();
        return lines;
    }

    private static void takeAll(LineItems items, List<String> lines) {
        while (true) {
            try {
                byte[] line = items.next();
                if (line == null) {
                    return;
                }
                lines.add(items.number() + new String(line, UTF_8));
            } catch (KvorumException tooLong) {
                lines.add(items.number() + TOO_LONG);
            }
        }
    }
}
