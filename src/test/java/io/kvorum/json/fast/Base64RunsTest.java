package io.kvorum.json.fast;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Seeds;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Test;

/** Against one call of the JDK, at lengths around those of whole runs. */
class Base64RunsTest {
    private static final int RUN_BYTES = 1_536;

    private static byte[] decodedOrNull(byte[] letters) {
        try {
            return Base64.getDecoder().decode(letters);
        } catch (IllegalArgumentException broken) {
            return null;
        }
    }

    @Test
    void runs_are_written_read_and_refused_as_the_whole_is() {
        Seeds.forEach(2_000, (random, i) -> {
            byte[] bytes = new byte[1 + Math.max(0, random.nextInt(3) * RUN_BYTES + random.nextInt(9) - 4)];
            random.nextBytes(bytes);
            byte[] value = Arrays.copyOfRange(bytes, 1, bytes.length);
            byte[] letters = new byte[2 + Base64Runs.letters(value.length)];

            assertThat(Base64Runs.encode(bytes, 1, bytes.length, letters, 2)).isEqualTo(letters.length);
            assertThat(Arrays.copyOfRange(letters, 2, letters.length))
                    .isEqualTo(Base64.getEncoder().encode(value));
            assertThat(Base64Runs.decodeOrNull(letters, 2, letters.length)).isEqualTo(value);

            letters[Math.max(0, letters.length - 1 - random.nextInt(9))] = (byte) "=A-".charAt(random.nextInt(3));
            int to = Math.max(2, letters.length - random.nextInt(4));
            assertThat(Base64Runs.decodeOrNull(letters, 2, to))
                    .isEqualTo(decodedOrNull(Arrays.copyOfRange(letters, 2, to)));
        });
    }
}
