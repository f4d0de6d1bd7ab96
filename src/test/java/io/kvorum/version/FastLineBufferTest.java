package io.kvorum.version;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Coverage;
import io.kvorum.testing.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Lines put together from parts, against the lines that records have. */
class FastLineBufferTest {
    private static final int ROUNDS = 2_000;

    private final FastLineBuffer lines = new FastLineBuffer();

    /** Puts a text among others, so that its place counts; returns all of them. */
    private static byte[] among(Random random, byte[] text, int before) {
        byte[] bytes = new byte[before + text.length + random.nextInt(9)];
        random.nextBytes(bytes);
        System.arraycopy(text, 0, bytes, before, text.length);
        return bytes;
    }

    private void add(Random random, String key, Versioned versioned) {
        byte[] name = key.getBytes(UTF_8);
        int before = random.nextInt(9);
        lines.begin(among(random, name, before), before, before + name.length);
        for (Sibling sibling : versioned.siblings()) {
            lines.sibling(sibling.dot().actor().getBytes(UTF_8), sibling.dot().counter(), sibling.timestamp());
            if (sibling.isTombstone()) {
                lines.tombstone();
            } else {
                addValue(sibling.value());
            }
            byte[] attributes = sibling.attributes().fields();
            lines.endSibling(among(random, attributes, before), before, before + attributes.length);
        }
        lines.context();
        VectorClock context = versioned.context();
        for (int i = 0; i < context.size(); i++) {
            lines.entry(context.actor(i).getBytes(UTF_8), context.counter(i));
        }
        byte[] attributes = versioned.attributes().fields();
        lines.end(among(random, attributes, before), before, before + attributes.length);
    }

    private void addValue(Value value) {
        byte[] bytes = value.bytes();
        if (value.contentType() == null) {
            lines.value(bytes, 0, bytes.length);
            return;
        }
        byte[] type = value.contentType().getBytes(UTF_8);
        byte[] both = new byte[type.length + bytes.length];
        System.arraycopy(type, 0, both, 0, type.length);
        System.arraycopy(bytes, 0, both, type.length, bytes.length);
        lines.value(both, type.length, both.length, 0, type.length);
    }

    private String text() {
        return ISO_8859_1.decode(lines.lines()).toString();
    }

    private static String lineOf(String key, Versioned versioned) {
        return new String(JacksonLines.write(key, versioned), ISO_8859_1) + "\n";
    }

    @Test
    void any_record_has_its_line_and_leaves_the_lines_before_it_as_they_are() {
        Coverage kinds = new Coverage();
        Seeds.forEach(ROUNDS, (random, round) -> {
            lines.clear();
            StringBuilder expected = new StringBuilder();
            for (int i = random.nextInt(6); i >= 0; i--) {
                String key = RandomRecords.key(random);
                Versioned versioned = RandomRecords.versioned(random);
                add(random, key, versioned);
                expected.append(lineOf(key, versioned));
                kinds.count(versioned.siblings().size() + " siblings");
            }
            assertThat(text()).isEqualTo(expected.toString());
        });
        kinds.requireAll("0 siblings", "1 siblings", "2 siblings");
    }
}
