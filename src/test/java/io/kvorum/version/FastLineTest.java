package io.kvorum.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kvorum.json.fast.Checksum;
import io.kvorum.testing.Coverage;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The short way to write and read a record, against Jackson. */
class FastLineTest {
    private static final String PLAIN = " !#09AZaz~/.:;<>[]{},@_|";
    private static final int CASES = 5_000;

    private static String plainText(Random random, int length) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++) {
            text.append(PLAIN.charAt(random.nextInt(PLAIN.length())));
        }
        return text.toString();
    }

    private static Value plainValue(Random random) {
        String type = random.nextBoolean() ? null : plainText(random, random.nextInt(9));
        return random.nextInt(4) == 0
                ? null
                : new Value(Value.text(plainText(random, random.nextInt(40))).bytes(), type);
    }

    private static Versioned plainVersioned(Random random) {
        TreeMap<String, Long> context = new TreeMap<>();
        List<Sibling> siblings = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            Dot dot = new Dot(i + plainText(random, 5), 1 + (random.nextLong() >>> (1 + random.nextInt(63))));
            siblings.add(new Sibling(
                    dot,
                    new HybridTimestamp(random.nextLong() >>> 1),
                    plainValue(random),
                    RandomRecords.attributes(random)));
            context.put(dot.actor(), dot.counter());
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            context.merge("9gone" + i, 1L + random.nextInt(9), Math::max);
        }
        return Versioned.of(VectorClock.of(context), siblings, RandomRecords.attributes(random));
    }

    private static byte[] generated(String key, Versioned versioned) {
        return JacksonLines.write(key, versioned);
    }

    @Test
    void a_record_of_plain_texts_is_written_as_the_generator_writes_it() {
        Seeds.forEach(CASES, (random, i) -> {
            String key = "k" + plainText(random, random.nextInt(20));
            Versioned versioned = plainVersioned(random);
            assertThat(FastLineWriter.encode(key, versioned)).isEqualTo(generated(key, versioned));
        });
    }

    @Test
    void any_record_is_written_as_the_generator_writes_it_and_read_without_the_parser() {
        Seeds.forEach(
                CASES, (random, i) -> assertAsByJackson(RandomRecords.key(random), RandomRecords.versioned(random)));
    }

    private static void assertAsByJackson(String key, Versioned versioned) {
        byte[] line = generated(key, versioned);
        assertThat(FastLineWriter.encode(key, versioned)).isEqualTo(line);
        assertThat(FastLine.recordOrNull(line)).isEqualTo(hasLongNumber(versioned) ? null : Record.of(key, versioned));
    }

    private static boolean hasLongNumber(Versioned versioned) {
        return versioned.context().toMap().values().stream().anyMatch(counter -> counter > 999_999_999_999_999_999L);
    }

    private static Versioned holding(String actor, Value value) {
        return Versioned.empty().write(new Dot(actor, 1), HybridTimestamp.ofMillis(1), null, value, ConflictPolicy.LWW);
    }

    @Test
    void every_character_is_written_as_the_generator_writes_it_and_read_back() {
        for (int first = 0; first < 0x11000; first += 0x800) {
            int[] characters = IntStream.range(first, first + 0x800)
                    .filter(c -> Character.getType(c) != Character.SURROGATE)
                    .toArray();
            String text = "a" + new String(characters, 0, characters.length);
            assertAsByJackson(text, holding("a@1", new Value(Value.text(text).bytes(), text)));
        }
    }

    @Test
    void values_longer_than_the_buffers_of_the_generator_are_written_as_it_writes_them() {
        Seeds.forEach(20, (random, i) -> {
            byte[] binary = new byte[20_000 + i];
            random.nextBytes(binary);
            assertAsByJackson("k", holding("a@1", new Value(binary, null)));
            assertAsByJackson("k", holding("a@1", new Value(new byte[binary.length], null)));
            assertAsByJackson("k", holding("a@1", Value.text(RandomRecords.text(random, 10_000))));
        });
    }

    @Test
    void an_actor_that_is_not_plain_is_written_as_the_generator_writes_it_and_read_by_the_parser()
            throws MalformedRecordException {
        Versioned versioned = holding("\"é😀@1", Value.text("v"));
        assertThat(FastLineWriter.encode("k", versioned)).isEqualTo(generated("k", versioned));
        assertThat(RecordCodec.decode(generated("k", versioned))).isEqualTo(Record.of("k", versioned));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    "value":"v"  | "value":"\\u0076"
                    "value":"v"  | "value":"\\/"
                    "value":"v"  | "value":"\\u000A"
                    "value":"v"  | "value":"\\u001f"
                    "value":"v"  | "value":"\\u0022"
                    "value":"v"  | "value":"\\u00E9"
                    "value":"v"  | "value":"\\uD83D\\uDE00"
                    "value":"v"  | "base64":""
                    "value":"v"  | "base64":"dg=="
                    "value":"v"  | "base64":"/w"
                    "value":"v"  | "base64":"/x=="
                    "value":"v"  | "base64":"//9="
                    "value":"v"  | "base64":"/w==/w=="
                    "value":"v"  | "base64":"\\/w=="
                    "key":"k"    | "key":"😀"
                    "key":"k"    | "key":"\\ud83d\\ude00"
                    "key":"k"    | "key":"\\uD83D"
                    "key":"k"    | "key":"\\u00E9"
                    """)
    void another_spelling_is_refused(String canonical, String other) {
        String line = new String(generated("k", holding("a@1", Value.text("v"))), StandardCharsets.UTF_8);
        assertThat(line).contains(canonical);
        byte[] changed = line.replace(canonical, other).getBytes(StandardCharsets.UTF_8);
        byte[] sealed = Checksum.seal(changed, changed.length - Checksum.SUFFIX_LENGTH);

        assertThat(JacksonLines.readOrNull(sealed)).isNull();
        assertThat(new FastLine().read(sealed, 0, sealed.length)).isFalse();
        assertThatExceptionOfType(MalformedRecordException.class).isThrownBy(() -> RecordCodec.decode(sealed));
    }

    @Test
    void what_was_written_plain_is_read_plain() {
        Seeds.forEach(CASES, (random, i) -> {
            String key = "k" + plainText(random, random.nextInt(20));
            Versioned versioned = plainVersioned(random);
            Record read = FastLine.recordOrNull(generated(key, versioned));
            if (hasLongNumber(versioned)) {
                assertThat(read).isNull();
            } else {
                assertThat(read).isEqualTo(Record.of(key, versioned));
            }
        });
    }

    @Test
    void a_line_that_was_changed_and_sealed_again_is_left_to_the_parser_or_is_that_record_s_line() {
        Seeds.forEach(CASES, (random, i) -> {
            byte[] line = generated(
                    "k" + plainText(random, 3), i % 2 == 0 ? plainVersioned(random) : RandomRecords.versioned(random));
            byte[] open = Arrays.copyOf(line, line.length - Checksum.SUFFIX_LENGTH);
            for (int change = random.nextInt(3); change >= 0; change--) {
                open[random.nextInt(open.length)] = (byte) "{}[]\",:\\01et".charAt(random.nextInt(12));
            }
            byte[] cut = random.nextBoolean() ? open : Arrays.copyOf(open, 1 + random.nextInt(open.length));
            byte[] sealed = Checksum.seal(cut, cut.length);
            Record read = FastLine.recordOrNull(sealed);
            if (read != null) {
                assertThat(generated(read.key(), read.versioned())).isEqualTo(sealed);
                assertThat(read).isEqualTo(parsed(sealed));
            }
            boolean single = read != null && read.versioned().siblings().size() == 1;
            assertThat(new FastLine().read(sealed, 0, sealed.length)).isEqualTo(single);
        });
    }

    @Test
    void a_line_is_looked_at_where_it_lies_whatever_was_read_before_and_stands_around_it() {
        FastLine line = new FastLine();
        Coverage singles = new Coverage();
        Seeds.forEach(CASES, (random, i) -> {
            Record record = i % 2 == 0
                    ? Record.of("k" + plainText(random, random.nextInt(20)), plainVersioned(random))
                    : Record.of(RandomRecords.key(random), RandomRecords.versioned(random));
            byte[] bytes = generated(record.key(), record.versioned());
            int offset = random.nextInt(30);
            byte[] around = plainText(random, offset + bytes.length + 9).getBytes(StandardCharsets.US_ASCII);
            System.arraycopy(bytes, 0, around, offset, bytes.length);
            boolean skimmed = line.skim(around, offset, offset + bytes.length);
            boolean read = line.read(around, offset, offset + bytes.length);
            assertThat(skimmed).isEqualTo(read);
            List<Sibling> siblings = record.versioned().siblings();
            if (FastLine.recordOrNull(bytes) == null || siblings.size() != 1) {
                assertThat(read).isFalse();
                return;
            }
            singles.count("single");
            assertThat(read).isTrue();
            assertThat(line.toRecord()).isEqualTo(record);
            assertThat(line.toRecord().line()).isEqualTo(bytes);
            assertThat(line.length()).isEqualTo(bytes.length);
            assertThat(text(line.key())).isEqualTo(record.key());
            Sibling sibling = siblings.get(0);
            assertThat(new Dot(text(line, line.actorFrom(), line.actorTo()), line.counter()))
                    .isEqualTo(sibling.dot());
            assertThat(line.timestamp()).isEqualTo(sibling.timestamp().packed());
            assertThat(line.isTombstone()).isEqualTo(sibling.isTombstone());
            if (!sibling.isTombstone()) {
                String type = line.hasType() ? text(line.type()) : null;
                assertThat(new Value(bytes(line.value()), type)).isEqualTo(sibling.value());
            }
            assertThat(attributes(line, line.siblingAttributesFrom(), line.siblingAttributesTo()))
                    .isEqualTo(sibling.attributes());
            assertThat(attributes(line, line.keyAttributesFrom(), line.keyAttributesTo()))
                    .isEqualTo(record.versioned().attributes());
            VectorClock context = record.versioned().context();
            assertThat(line.contextSize()).isEqualTo(context.size());
            for (int n = 0; n < context.size(); n++) {
                assertThat(text(line, line.actorFrom(n), line.actorTo(n))).isEqualTo(context.actor(n));
                assertThat(line.counter(n)).isEqualTo(context.counter(n));
                assertThat(line.counterOf(context.actor(n).getBytes(StandardCharsets.US_ASCII)))
                        .isEqualTo(context.counter(n));
            }
            assertThat(line.counterOf("nobody".getBytes(StandardCharsets.US_ASCII)))
                    .isZero();
        });
        singles.requireAll("single");
    }

    private static Attributes attributes(FastLine line, int from, int to) {
        return Attributes.ofFields(line.bytes(), from, to);
    }

    private static byte[] bytes(FastLine.Span span) {
        return Arrays.copyOfRange(span.bytes(), span.from(), span.to());
    }

    private static String text(FastLine.Span span) {
        return new String(bytes(span), StandardCharsets.UTF_8);
    }

    private static String text(FastLine line, int from, int to) {
        return new String(line.bytes(), from, to - from, StandardCharsets.US_ASCII);
    }

    @Test
    void a_line_with_a_wrong_checksum_is_not_read() {
        byte[] line = generated("k", Versions.first("k", "node1@a", 7, "v").versioned());
        assertThat(new FastLine().read(line, 0, line.length)).isTrue();
        for (int i = 0; i < line.length; i++) {
            byte[] changed = line.clone();
            changed[i] ^= 1;
            assertThat(new FastLine().read(changed, 0, line.length))
                    .as("byte %s", i)
                    .isFalse();
            assertThat(new FastLine().read(line, 0, i)).as("cut at %s", i).isFalse();
            assertThat(new FastLine().read(Arrays.copyOf(line, i), 0, i))
                    .as("nothing after %s", i)
                    .isFalse();
        }
    }

    @Test
    void skimming_finds_a_damaged_byte_anywhere_and_a_broken_record_around_the_value() {
        byte[] line = generated("k", holding("a@1", Value.text("\"é\" and \\")));
        assertThat(new FastLine().skim(line, 0, line.length)).isTrue();
        String text = new String(line, StandardCharsets.ISO_8859_1);
        int valueFrom = text.indexOf("\\\"");
        int valueTo = text.indexOf("\"}]");
        for (int i = 0; i < line.length; i++) {
            byte[] changed = line.clone();
            changed[i] ^= 1;
            assertThat(new FastLine().skim(changed, 0, line.length))
                    .as("byte %s", i)
                    .isFalse();
            byte[] sealed = Checksum.seal(changed, line.length - Checksum.SUFFIX_LENGTH);
            if (i < valueFrom || i >= valueTo) {
                assertThat(new FastLine().skim(sealed, 0, line.length))
                        .as("byte %s, sealed again", i)
                        .isEqualTo(JacksonLines.readOrNull(sealed) != null);
            }
        }
    }

    private static Record parsed(byte[] line) {
        try {
            return RecordCodec.parse(line);
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
    }
}
