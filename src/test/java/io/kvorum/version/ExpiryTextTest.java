package io.kvorum.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.KvorumException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpiryTextTest {
    @ParameterizedTest
    @CsvSource({
        "90s, 90000",
        "90, 90000",
        "' 10 M ', 600000",
        "24H, 86400000",
        "7d, 604800000",
        "500ms, 500",
        "36500d, 3153600000000",
        "00001, 1000",
        "30m0s, 1800000",
        "1h30m, 5400000",
        "1h 30m, 5400000",
        "1.5h, 5400000",
        "2w, 1209600000",
        "1d2h3m4s5ms, 93784005",
        "29m59.999000001s, 1800000",
        "1.5\u00b5s, 1",
        "1800.0, 1800000",
        "1.1, 1100",
        "1.0E7, 10000000000",
        "PT30M, 1800000",
        "pt0.5s, 500",
        "'PT0,5H', 1800000",
        "P1DT1H, 90000000",
        "P1W, 604800000",
        "P0Y0M1DT0H0M0S, 86400000"
    })
    void a_time_is_read_as_people_type_it(String text, long millis) {
        Expiry expiry = ExpiryText.ttl("ttl", text);

        assertThat(expiry).isEqualTo(Expiry.after(millis));
        assertThat(ExpiryText.ttl("ttl", ExpiryText.ttl(expiry))).isEqualTo(expiry);
    }

    @Test
    void none_lets_a_value_last() {
        assertThat(ExpiryText.ttl("ttl", "None")).isEqualTo(Expiry.NEVER);
        assertThat(ExpiryText.ttl(Expiry.NEVER)).isEqualTo("none");
    }

    @ParameterizedTest
    @CsvSource({
        "0, greater than 0",
        "0d, greater than 0",
        "-5, must be a duration like",
        "'', must be a duration like",
        "s, must be a duration like",
        "0h0m0s, greater than 0",
        "PT0S, greater than 0",
        "1h30, must be a duration like",
        "1m30m, must be a duration like",
        "1h-30m, must be a duration like",
        "'1,500', must be a duration like",
        "1 5m, must be a duration like",
        "P, must be a duration like",
        "P1DT, must be a duration like",
        "P1M, must be a duration like",
        "PT-1S, must be a duration like",
        "1e999999999, must be a duration like",
        "1e99, at most 36500d",
        "36500d1ms, at most 36500d",
        "3 weeks, must be a duration like",
        "\u0663s, must be a duration like",
        "36501d, at most 36500d",
        "9999999999999999999999, at most 36500d"
    })
    void other_times_are_refused_with_what_is_expected(String text, String expected) {
        assertThatThrownBy(() -> ExpiryText.ttl("ttl", text))
                .isInstanceOf(KvorumException.class)
                .hasMessageContaining("\"ttl\"")
                .hasMessageContaining(expected)
                .hasMessageContaining("got \"" + text + '"');
    }

    @Test
    void a_mistyped_time_names_keep_only_where_it_is_allowed() {
        assertThatThrownBy(() -> ExpiryText.ttlOrKeep("ttl", "kep"))
                .hasMessageEndingWith("a number of seconds, \"none\" or \"keep\", got \"kep\"");
        assertThatThrownBy(() -> ExpiryText.ttl("ttl", "keep"))
                .hasMessageEndingWith("a number of seconds, or \"none\", got \"keep\"");
    }

    @Test
    void a_moment_is_read_as_answers_show_it_and_in_other_zones() {
        assertThat(ExpiryText.moment(1_798_143_330_120L)).isEqualTo("2026-12-24T20:15:30.120Z");
        assertThat(ExpiryText.moment("expires", "2026-12-24T20:15:30.120Z")).isEqualTo(Expiry.at(1_798_143_330_120L));
        assertThat(ExpiryText.moment("expires", "2026-12-24T21:15:30+01:00")).isEqualTo(Expiry.at(1_798_143_330_000L));
    }

    @ParameterizedTest
    @CsvSource({"tomorrow", "2026-12-24", "1969-12-31T23:59:59Z", "+10000-01-01T00:00:00Z", "1798143330000", "''"})
    void other_moments_are_refused_with_an_example(String text) {
        assertThatThrownBy(() -> ExpiryText.moment("expires", text))
                .isInstanceOf(KvorumException.class)
                .hasMessageContaining("\"expires\" must be a timestamp like 2030")
                .hasMessageContaining("got \"" + text + '"');
    }
}
