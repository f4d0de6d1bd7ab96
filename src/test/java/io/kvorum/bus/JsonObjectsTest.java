package io.kvorum.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonObjectsTest {
    private static Object number(String json) {
        byte[] object = ("{\"n\":" + json + "}").getBytes(StandardCharsets.UTF_8);
        return JsonObjects.read("It", object).getValue("n");
    }

    @Test
    void a_number_that_a_double_would_round_is_a_decimal() {
        assertThat(number("1.50")).isEqualTo(1.5);
        assertThat(number("0.1234567890123456789")).isEqualTo(new BigDecimal("0.1234567890123456789"));
        assertThat(number("1e400")).isEqualTo(new BigDecimal("1e400"));
    }

    @ParameterizedTest
    @CsvSource({"1e2147483649, Infinity", "-1.5E+99999999999, -Infinity", "1e-99999999999, 0", "0e99999999999, 0"})
    void a_number_beyond_all_decimals_is_written_as_it_was_read(String text, double nearest) {
        JsonObject object = JsonObject.of("n", number(text));

        assertThat(object.copy().encode()).isEqualTo("{\"n\":" + text + "}");
        assertThat(object.getDouble("n")).isEqualTo(nearest);
        assertThat(number(text)).isEqualTo(number(text)).hasSameHashCodeAs(number(text));
    }
}
