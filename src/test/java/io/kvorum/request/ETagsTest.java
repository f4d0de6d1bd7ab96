package io.kvorum.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.KvorumException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ETagsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "* | *",
                "\"*\" | *",
                "*, * | *",
                "\"N.a_b-c@0f:7\" | \"N.a_b-c@0f:7\"",
                "N.a_b-c@0f:7 | \"N.a_b-c@0f:7\"",
                "W/\"n@0:7\" | \"n@0:7\"",
                "W/n@0:7 | \"n@0:7\"",
                "\"n@0:7-gzip\" | \"n@0:7\"",
                "' \"n@0:7\"\r' | \"n@0:7\"",
                ",n@0:7 ,,W/\"a,b\", | \"n@0:7\", \"a,b\""
            })
    void conditions_are_read_as_proxies_shells_and_people_spell_them(String text, String meant) {
        assertThat(ETags.ofIfMatch(text)).hasToString(meant).isEqualTo(ETags.ofIfNoneMatch(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", " ", ",", "\"\"", "W/", "\"a", "a:1\"", "\"a\" \"b\"", "*, \"a\"", "'*'", "\"ä\"", "\"a\nb\""
            })
    void what_names_nothing_clearly_is_refused(String text) {
        assertThatThrownBy(() -> ETags.ofIfMatch(text))
                .isInstanceOf(KvorumException.class)
                .hasMessageContaining("If-Match must be");
        assertThatThrownBy(() -> ETags.ofIfNoneMatch(text)).hasMessageContaining("If-None-Match must be");
    }

    @Test
    void a_bare_word_is_refused_where_it_would_let_every_write_through() {
        assertThat(ETags.ofIfMatch("true").tags()).containsExactly("true");
        assertThatThrownBy(() -> ETags.ofIfNoneMatch("true")).hasMessageEndingWith("got true");
    }

    @Test
    void a_list_holds_64_of_the_longest_tags_and_no_more() {
        String longest = "n".repeat(64) + "@" + "f".repeat(16) + ":" + Long.MAX_VALUE + ",";
        assertThat(ETags.ofIfMatch(longest.repeat(64)).tags()).hasSize(64);
        assertThatThrownBy(() -> ETags.ofIfMatch(longest.repeat(65))).hasMessageEndingWith("more than 64 ETags");
    }
}
