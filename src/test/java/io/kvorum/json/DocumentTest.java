package io.kvorum.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.testing.RandomJson;
import io.kvorum.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON documents are taken out of what is around them, and stay as they are spelt. */
class DocumentTest {
    private static final JsonShape SHAPE =
            new JsonShape("The thing", "{\"any\": 1}", Map.of("any", Kind.ANY, "text", Kind.TEXT));

    private static String document(JsonFields fields) {
        byte[] document = fields.document("any");
        return document == null ? null : new String(document, UTF_8);
    }

    private static JsonFields alone(String json) {
        return JsonShape.readAny("The thing", "any", json.getBytes(UTF_8));
    }

    @Test
    void any_document_keeps_its_bytes_wherever_it_stands() {
        Seeds.forEach(5_000, (random, i) -> {
            String json = RandomJson.document(random);
            String around = RandomJson.whitespace(random);

            assertThat(document(alone(around + json + around))).isEqualTo(json);
            String member = "\"any\"" + around + ":" + around + json + around;
            String text = random.nextBoolean() ? "\"text\":\"ü\"" : "\"text\":\"u\"";
            for (String object : List.of(
                    "{" + member + "}", "{" + member + "," + text + "}", "{" + text + "," + around + member + "}")) {
                assertThat(document(SHAPE.read(object.getBytes(UTF_8)))).isEqualTo(json);
            }
        });
    }

    @Test
    void broken_documents_are_refused_and_nothing_worse_happens() {
        Seeds.forEach(5_000, (random, i) -> {
            byte[] json = RandomJson.document(random).getBytes(UTF_8);
            json[random.nextInt(json.length)] = (byte) random.nextInt(256);
            try {
                JsonFields read = JsonShape.readAny("The thing", "any", json);
                assertThat(read.has("any")).isTrue();
            } catch (KvorumException refusal) {
                assertThat(refusal.code()).isEqualTo(FailureCode.INVALID_REQUEST);
            }
        });
    }

    @Test
    void a_string_is_text_and_no_document() {
        JsonFields fields = alone(" \"gr\\u00fcn\"\n");
        assertThat(document(fields)).isNull();
        assertThat(fields.text("any")).isEqualTo("grün");
        assertThat(SHAPE.read("{\"any\":\"a\\nb\"}".getBytes(UTF_8)).text("any"))
                .isEqualTo("a\nb");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`` | is empty",
                "` ` | is empty",
                "1 2 | has trailing data after its JSON value (line 1, column 3)",
                "{} {} | has trailing data after its JSON value",
                "[1,] | is not valid JSON (line 1",
                "{a:1} | is not valid JSON",
                "NaN | is not valid JSON",
                "+1 | is not valid JSON",
                "01 | is not valid JSON",
                "[\"\\ud800\"] | the unpaired surrogate \\ud800",
                "[\"\\ude42\\ud83d\"] | the unpaired surrogate \\ude42",
                "{\"\\ud83d-\\ude42\":1} | surrogate",
            })
    void what_is_no_json_is_refused_with_what_and_where(String json, String expected) {
        assertThatThrownBy(() -> alone(json)).isInstanceOfSatisfying(KvorumException.class, refusal -> {
            assertThat(refusal.code()).isEqualTo(FailureCode.INVALID_REQUEST);
            assertThat(refusal.getMessage()).startsWith("The thing ").contains(expected);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"[,]", "{\"a\":,}"})
    void depth_has_a_limit(String pair) {
        String[] halves = pair.split(",", 2);
        String deepest = halves[0].repeat(JsonSource.DEEPEST - 1) + "[]" + halves[1].repeat(JsonSource.DEEPEST - 1);
        assertThat(document(alone(deepest))).isEqualTo(deepest);
        assertThatThrownBy(() -> alone(halves[0] + deepest + halves[1]))
                .hasMessageContaining("nested more than 500 levels deep");
        assertThatThrownBy(() -> alone("[".repeat(100_000))).isInstanceOf(KvorumException.class);
    }

    @Test
    void the_documents_of_an_answer_are_found_in_their_order() {
        Random random = new Random(7);
        String one = RandomJson.document(random);
        String answer = "{\"key\":\"value\",\"siblings\":[{\"value\":" + one
                + "},{\"value\":\"text\"},{\"value\": {\"value\":1} }]}";
        assertThat(JsonShape.documents("The answer", "value", answer.getBytes(UTF_8)))
                .extracting(document -> new String(document, UTF_8))
                .containsExactly(one, "{\"value\":1}");
    }
}
