package io.kvorum.json.fast;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.json.JsonBytes;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FastJsonTest {
    @Test
    void every_character_of_a_string_is_spelt_as_by_the_generator_even_if_its_low_byte_is_plain() {
        assertThat(IntStream.rangeClosed(0, Character.MAX_VALUE)
                        .filter(c -> !isAsGenerated("one " + (char) c + " of many")))
                .isEmpty();
    }

    private static boolean isAsGenerated(String text) {
        FastJson json = new FastJson(1);
        json.put('{');
        json.putMember(text, text);
        json.put('}');
        return Arrays.equals(json.toBytes(), JsonBytes.object(generator -> generator.writeStringField(text, text)));
    }
}
