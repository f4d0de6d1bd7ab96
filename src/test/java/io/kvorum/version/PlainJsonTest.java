package io.kvorum.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.json.ByteScan;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlainJsonTest {
    @Test
    void a_character_that_needs_an_escape_spoils_the_text_even_if_its_low_byte_is_plain() {
        assertThat(IntStream.rangeClosed(0, Character.MAX_VALUE).filter(c -> isPlain(c) != ByteScan.isPlain(c)))
                .isEmpty();
    }

    private static boolean isPlain(int c) {
        PlainJson json = new PlainJson(1);
        json.put('"');
        json.putText("one " + (char) c + " among others");
        return json.isPlain();
    }
}
