package io.kvorum.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.Seeds;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeySpellingTest {
    /** What no shell, {@code xargs} or {@code read} takes apart or replaces, in ASCII. */
    private static final Pattern ONE_WORD = Pattern.compile(
            "[A-Za-z0-9%+,./:@^_][A-Za-z0-9%+,./:=@^_~-]*|--key=[A-Za-z0-9%+,./:@^_][A-Za-z0-9%+,./:=@^_~-]*");

    @ParameterizedTest
    @ValueSource(
            strings = {"hello", "user:1", "a/b.c", "..", "100%", "%20", "a=b", "ключ", "é", "日本", "🙂", "@file", "a+b"})
    void an_ordinary_key_stands_as_it_is(String key) {
        assertThat(KeySpelling.of(key)).isEqualTo(key);
        assertThat(KeySpelling.read(key)).isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource({
        "'my key', --key=my%20key",
        "-rf, --key=%2Drf",
        "--key=a, --key=%2D-key=a",
        "'100 %', --key=100%20%25",
        "'$(reboot)', --key=%24%28reboot%29",
        "'é è', --key=é%20è",
        "~, --key=%7E"
    })
    void a_key_that_a_shell_could_misread_is_encoded(String key, String word) {
        assertThat(KeySpelling.of(key)).isEqualTo(word);
        assertThat(KeySpelling.read(word)).isEqualTo(key);
    }

    @Test
    void every_key_is_one_harmless_word_and_comes_back() {
        long seed = Seeds.seed();
        Random random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            String key = random.ints(random.nextInt(1, 6), 0, random.nextInt(1, 5) == 1 ? 0x11_0000 : 0x100)
                    .filter(c -> c < 0xd800 || c > 0xdfff)
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .append('x')
                    .toString();
            String word = KeySpelling.of(key);
            assertThat(KeySpelling.read(word)).as("seed %d", seed).isEqualTo(key);
            assertThat(word.replaceAll("[^\\x00-\\x7f]", "x"))
                    .as("seed %d", seed)
                    .matches(ONE_WORD);
            assertThat(word.codePoints().noneMatch(c -> Character.isISOControl(c) || Character.isSpaceChar(c)))
                    .as("seed %d", seed)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%", "a%2", "%zz", "%ff"})
    void a_bad_encoding_is_refused(String encoded) {
        assertThatThrownBy(() -> KeySpelling.decode(encoded))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(encoded);
    }

    @Test
    void a_key_is_encoded_for_cmd_only_if_cmd_could_interpret_it() {
        assertThat(KeySpelling.forCmd("my app/東京?")).isEqualTo("my app/東京?");
        for (char c : "\"%!^&|<>()\r\n\0".toCharArray()) {
            String word = KeySpelling.forCmd("a" + c);
            assertThat(word).matches("--key=a%\\p{XDigit}{2}");
            assertThat(KeySpelling.read(word)).isEqualTo("a" + c);
        }
        assertThat(KeySpelling.read(KeySpelling.forCmd("--key=a"))).isEqualTo("--key=a");
    }
}
