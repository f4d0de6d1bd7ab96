package io.kvorum.json.fast;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Every byte at every place of a word, and beyond the last word. */
class ByteScanTest {
    private static final int LENGTH = 21;

    private interface Check {
        void at(byte[] bytes, int place, byte odd);
    }

    private static void forEachOddByte(char filler, Check check) {
        for (int value = 0; value < 256; value++) {
            for (int place = 0; place < LENGTH; place++) {
                byte[] bytes = new byte[LENGTH];
                Arrays.fill(bytes, (byte) filler);
                bytes[place] = (byte) value;
                check.at(bytes, place, (byte) value);
            }
        }
    }

    @Test
    void the_plain_part_ends_at_the_first_byte_that_needs_an_escape() {
        forEachOddByte('x', (bytes, place, odd) -> {
            int end = ByteScan.isPlain(odd) ? LENGTH : place;
            assertThat(ByteScan.plainEnd(bytes, 0, LENGTH))
                    .as("byte %s at %s", odd, place)
                    .isEqualTo(end);
            int from = LENGTH - 9;
            int found = place >= from ? end : LENGTH;
            assertThat(ByteScan.plainEnd(bytes, from, LENGTH)).isEqualTo(found);
            assertThat(ByteScan.plainEnd(bytes, 0, place)).isEqualTo(place);
        });
    }

    @Test
    void what_is_plain_is_printable_ascii_without_quote_and_backslash() {
        for (int c = 0; c < 256; c++) {
            boolean plain = c >= 0x20 && c <= 0x7e && c != 0x22 && c != 0x5c;
            assertThat(ByteScan.isPlain((byte) c)).as("byte %s", c).isEqualTo(plain);
        }
    }

    @Test
    void a_byte_is_found_where_it_is_first() {
        forEachOddByte('x', (bytes, place, odd) -> {
            boolean other = odd != 'x';
            assertThat(ByteScan.indexOf(bytes, 0, LENGTH, odd)).isEqualTo(other ? place : 0);
            assertThat(ByteScan.indexOf(bytes, 0, place, odd)).isEqualTo(other ? place : 0);
            assertThat(ByteScan.indexOf(bytes, place, LENGTH, odd)).isEqualTo(place);
        });
    }

    @Test
    void a_byte_from_0x80_on_is_not_ascii_wherever_it_is() {
        forEachOddByte('\u0001', (bytes, place, odd) -> assertThat(ByteScan.isAscii(bytes))
                .isEqualTo(odd >= 0));
        assertThat(ByteScan.isAscii(new byte[0])).isTrue();
    }

    @Test
    void a_piece_of_any_length_is_there_only_with_all_of_its_bytes() {
        byte[] bytes = "0123456789abcdefghijklmn".getBytes(StandardCharsets.US_ASCII);
        for (int length = 1; length < bytes.length; length++) {
            int at = bytes.length - length;
            byte[] piece = Arrays.copyOfRange(bytes, at, bytes.length);
            assertThat(ByteScan.hasAt(bytes, at, piece)).isTrue();
            assertThat(ByteScan.hasAt(bytes, at + 1, piece)).isFalse();
            for (int i = 0; i < length; i++) {
                byte[] other = piece.clone();
                other[i]++;
                assertThat(ByteScan.hasAt(bytes, at, other)).isFalse();
            }
        }
    }

    @Test
    void a_string_ends_at_the_first_quote_that_no_backslash_escapes() {
        byte[] letters = {'\\', '\\', '\\', '"', '#', ']', 'x', (byte) ('"' | 0x80), (byte) ('\\' | 0x80)};
        Seeds.forEach(20_000, (random, i) -> {
            byte[] json = new byte[1 + random.nextInt(40)];
            for (int at = 0; at < json.length; at++) {
                json[at] = letters[random.nextInt(letters.length)];
            }
            int from = random.nextInt(json.length);
            int to = json.length - random.nextInt(json.length - from);
            int end = from;
            while (end < to && json[end] != '"') {
                end += json[end] == '\\' ? 2 : 1;
            }
            assertThat(ByteScan.closingQuote(json, from, to)).isEqualTo(Math.min(end, to));
        });
    }
}
