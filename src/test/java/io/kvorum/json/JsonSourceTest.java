package io.kvorum.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSourceTest {
    /** A name that comes back as the same object was kept between the requests, outside every memory limit. */
    @ParameterizedTest
    @ValueSource(strings = {"order-7", "bestellung-\u00e4"})
    void field_names_do_not_outlive_their_request(String name) throws IOException {
        byte[] body = ("{\"" + name + "\":1}").getBytes(UTF_8);

        assertThat(firstName(JsonShape.parser("The body", body)))
                .isEqualTo(name)
                .isNotSameAs(firstName(JsonShape.parser("The body", body)));
        assertThat(firstName(JsonShape.byteParser("The body", body)))
                .isEqualTo(name)
                .isNotSameAs(firstName(JsonShape.byteParser("The body", body)));
    }

    private static String firstName(JsonParser parser) throws IOException {
        try (parser) {
            parser.nextToken();
            return parser.nextFieldName();
        }
    }
}
