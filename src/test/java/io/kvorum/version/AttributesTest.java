package io.kvorum.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AttributesTest {
    @Test
    void they_stand_in_a_line_sorted_by_name_and_say_again_what_they_were_made_of() {
        Map<String, String> texts = Map.of("round", "", "expires", "1763846033123.00000", "a1B", "{a, b: ~}");
        Attributes attributes = Attributes.of(texts);
        assertThat(attributes).hasToString(",\"a1B\":\"{a, b: ~}\",\"expires\":\"1763846033123.00000\",\"round\":\"\"");
        assertThat(attributes.texts()).isEqualTo(texts);
        assertThat(Attributes.NONE.texts()).isEmpty();
        assertThat(Attributes.of(Map.of())).isSameAs(Attributes.NONE);
    }

    @Test
    void one_is_set_or_removed_as_in_a_sorted_map() {
        List<String> names = List.of("a", "expire", "expires", "expiresAt", "round");
        for (int subset = 0; subset < 1 << names.size(); subset++) {
            Map<String, String> texts = new HashMap<>();
            BitSet.valueOf(new long[] {subset}).stream().forEach(i -> texts.put(names.get(i), ",".repeat(i)));
            Attributes before = Attributes.of(texts);

            texts.put("expires", "7");
            assertThat(before.with(Attribute.EXPIRES, "7")).isEqualTo(Attributes.of(texts));
            texts.remove("expires");
            assertThat(before.without(Attribute.EXPIRES)).isEqualTo(Attributes.of(texts));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Expires", "1a", "e_x", "e x", "é", "a\"", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"})
    void a_name_that_is_not_short_lower_camel_case_is_refused(String name) {
        assertThatThrownBy(() -> Attributes.of(Map.of(name, "")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("starting with a lowercase letter, got \"" + name + "\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key",
                "siblings",
                "dot",
                "timestamp",
                "value",
                "base64",
                "tombstone",
                "type",
                "context",
                "checksum"
            })
    void a_name_that_another_field_has_is_refused(String name) {
        assertThatThrownBy(() -> Attributes.of(Map.of(name, "")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"" + name + "\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"", "\\", "\n", "\u007f", "é", "😀", "\ud800é"})
    void a_text_that_json_could_spell_in_two_ways_is_refused(String text) {
        assertThatThrownBy(() -> Attributes.of(Map.of("expires", text)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"expires\"");
    }

    @ParameterizedTest
    @CsvSource({
        "9,10",
        "1763846033123.00000,1763846033123.00001",
        "999999999999.00007,1763846033123.00000",
        "'',0",
        "a,b"
    })
    void of_an_attribute_of_the_key_the_greater_text_stays(String less, String greater) {
        Attributes one = Attributes.of(Map.of("promised", less, "a", "1"));
        Attributes other = Attributes.of(Map.of("promised", greater, "b", "2"));
        Attributes both = Attributes.of(Map.of("promised", greater, "a", "1", "b", "2"));
        assertThat(one.merge(other)).isEqualTo(both);
        assertThat(other.merge(one)).isEqualTo(both);
    }
}
