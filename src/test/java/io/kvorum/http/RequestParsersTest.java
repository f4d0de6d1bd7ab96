package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.http.exchange.QueryParameters;
import io.kvorum.request.RequestFields;
import io.kvorum.testing.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The small parsers of what stands around a body: target, query, Content-Type, Accept, request id. */
class RequestParsersTest {
    private static final List<String> NAMES = List.of("w", "timeoutMs", "returnBody");

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "/kv/a, /kv/a, -",
                "/kv/a?, /kv/a, ''",
                "/kv/a?w=1, /kv/a, w=1",
                "/kv/a?w=1?2, /kv/a, w=1?2",
                "/kv/../x, /kv/../x, -",
                "//kv//a, //kv//a, -",
                "http://host:80/kv/a?w=1, /kv/a, w=1",
                "HTTPS://host/kv/http://x, /kv/http://x, -",
                "http://host, /, -",
                "http://host?a=b, /, a=b",
                "*, *, -",
                "kv/a, kv/a, -",
            })
    void a_target_is_cut_at_its_question_mark_and_left_alone(String uri, String path, String query) {
        assertThat(RequestTarget.of(uri)).isEqualTo(new RequestTarget(path, query));
    }

    @Test
    void query_parameters_are_read_strictly() {
        QueryParameters query = QueryParameters.parse("w=quorum&timeoutMs=250&returnBody=true", NAMES);
        assertThat(query.rawValue(RequestFields.W)).isEqualTo("quorum");
        assertThat(query.rawValue(RequestFields.TIMEOUT)).isEqualTo(250L);
        assertThat(query.rawValue(RequestFields.RETURN_BODY)).isEqualTo(true);
        assertThat(QueryParameters.parse(null, NAMES).rawValue(RequestFields.TIMEOUT))
                .isNull();
        assertThat(QueryParameters.parse("", NAMES).isEmpty()).isTrue();
        assertThat(QueryParameters.parse("%77=%32", NAMES).rawValue(RequestFields.W))
                .isEqualTo("2");
    }

    @Test
    void a_plus_in_a_query_is_a_space() {
        assertThat(QueryParameters.parse("after=a+b%2Bc", List.of("after")).rawValue(RequestFields.AFTER))
                .isEqualTo("a b+c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x=1", "w=1&w=1", "w=1&", "&", "W=1", "w=%zz", "%=1", "w=1&%77=2", "=1", "w=\u00e9"})
    void unknown_repeated_and_malformed_parameters_are_refused(String query) {
        assertThatThrownBy(() -> QueryParameters.parse(query, NAMES))
                .isInstanceOfSatisfying(
                        KvorumException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.INVALID_REQUEST));
    }

    @Test
    void the_refusal_of_a_parameter_names_the_accepted_ones() {
        assertThatThrownBy(() -> QueryParameters.parse("timeout=1", NAMES))
                .hasMessage("The query parameter \"timeout\" is not known to this endpoint."
                        + " Valid parameters: w, timeoutMs, returnBody");
        assertThatThrownBy(() -> QueryParameters.parse("a=1", List.of()))
                .hasMessageEndingWith("this endpoint, which takes no parameters");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "1.5", "1e3", " 1", "9999999999999999999", "٣"})
    void a_number_has_digits_only(String text) {
        String encoded = text.replace(" ", "%20").replace("٣", "%D9%A3");
        QueryParameters query = QueryParameters.parse("timeoutMs=" + encoded, NAMES);
        assertThatThrownBy(() -> query.rawValue(RequestFields.TIMEOUT)).hasMessageContaining("must be a whole number");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "True, true", "TRUE, true", "false, false", "False, false"})
    void a_flag_may_be_in_any_case(String text, boolean expected) {
        assertThat(QueryParameters.parse("returnBody=" + text, NAMES).rawValue(RequestFields.RETURN_BODY))
                .isEqualTo(expected);
        assertThat(QueryParameters.hasFlag("w=1&watch=" + text, RequestFields.WATCH))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "yes", "None"})
    void a_flag_is_true_or_false(String text) {
        QueryParameters query = QueryParameters.parse("returnBody=" + text, NAMES);
        assertThatThrownBy(() -> query.rawValue(RequestFields.RETURN_BODY))
                .hasMessageContaining("must be true or false");
    }

    @Test
    void a_flag_is_set_by_its_name_alone_and_nothing_else_is() {
        QueryParameters query = QueryParameters.parse("returnBody&timeoutMs", NAMES);
        assertThat(query.rawValue(RequestFields.RETURN_BODY)).isEqualTo(true);
        assertThatThrownBy(() -> query.rawValue(RequestFields.TIMEOUT)).hasMessageContaining("must be a whole number");
        assertThatThrownBy(() -> QueryParameters.parse("returnBody&returnBody=true", NAMES))
                .hasMessageContaining("more than once");
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            delimiter = '|',
            value = {
                "- | application/json | -",
                "application/json | application/json | -",
                "Application/JSON ; Charset=\"UTF-8\" | application/json | utf-8",
                "application/x-ndjson | application/x-ndjson | -",
                "text/plain;charset=latin1;x=y | text/plain | latin1",
                "application/json; x=\";charset=latin1\";; charset=\"u\\tf-8\" | application/json | utf-8",
                "application/json; charset=\" | application/json | -",
                "image/png; whatever | image/png | -",
                "image/svg+xml | image/svg+xml | -",
            })
    void content_types_are_read(String header, String name, String charset) {
        assertThat(MediaType.parse(header)).isEqualTo(new MediaType(name, charset));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "json", "/", "a/", "/b", "a/b/c", "a b/c", "a/b c", ";a/b", "a/b\u00e9", "a/b; x=\u0007"})
    void what_is_no_media_type_is_refused(String header) {
        assertThatThrownBy(() -> MediaType.parse(header))
                .isInstanceOfSatisfying(
                        KvorumException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.UNSUPPORTED_MEDIA_TYPE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/json; charset=latin1",
                "application/json; charset = latin1",
                "application/json; x=\"charset=utf-8\"; CHARSET=\"UTF-16\"",
                "application/json; charset=u\"tf-8",
                "application/json; charset",
            })
    void json_with_another_charset_is_refused(String header) {
        assertThatThrownBy(() -> MediaType.parse(header).requireUtf8())
                .isInstanceOfSatisfying(
                        KvorumException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.UNSUPPORTED_MEDIA_TYPE));
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            delimiter = '|',
            value = {
                "- | text/plain | 1.0",
                "*/* | text/plain | 1.0",
                "text/plain | text/plain;charset=utf-8 | 1.0",
                "TEXT/Plain | text/plain | 1.0",
                "text/html | text/plain | 0.0",
                "text/*;q=0.5 | text/plain | 0.5",
                "text/*;q=0.5, text/plain;q=0.1 | text/plain | 0.1",
                "*/*;q=0.9, text/*;q=0.2 | text/plain | 0.2",
                "*/*, text/plain;q=0 | text/plain | 0.0",
                "application/json;q=0.7, */*;q=0.1 | application/json | 0.7",
                "application/json;q=0.01 | application/json | 0.01",
                "application/json;q=0.25 | application/json | 0.25",
                ", text/html;x=\",*/*\" ,, Text/Plain ; charset=x ; Q=0.5 ; ext | text/plain | 0.5",
                "text/html, image/gif, *; q=.2, */*; q=.2 | text/plain | 0.2",
                "text/html;x=\"\\\",text/plain\" | text/plain | 0.0",
            })
    void the_most_specific_range_of_accept_decides(String header, String type, float quality) {
        assertThat(Accept.parse(header).quality(type)).isEqualTo(quality);
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "/", "a/", "*/json", "a b/c", "a/b/c", "a/b;q=abc", "a/b;q=2", "a/b;q=NaN"})
    void a_malformed_range_matches_nothing_and_leaves_the_others_alone(String range) {
        Accept accept = Accept.parse(range + ", text/plain;q=0.5");
        assertThat(accept.quality("text/plain")).isEqualTo(0.5f);
        assertThat(accept.quality("application/json")).isZero();
    }

    @Test
    void no_accept_header_breaks_the_parser() {
        Seeds.forEach(2_000, (random, i) -> {
            StringBuilder header = new StringBuilder();
            int length = random.nextInt(16);
            for (int n = 0; n < length; n++) {
                header.append("ab/*;,q=.01 \"".charAt(random.nextInt(13)));
            }
            assertThat(Accept.parse(header.toString()).quality("text/plain")).isBetween(0f, 1f);
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "gzip | INVALID_REQUEST",
                "identity | INVALID_REQUEST",
                "chunked, gzip | INVALID_REQUEST",
                "chunked;q=1 | INVALID_REQUEST",
                "'' | INVALID_REQUEST",
                "gzip, chunked | NOT_IMPLEMENTED",
                "chunked,\tCHUNKED, | NOT_IMPLEMENTED",
            })
    void a_body_comes_as_it_is_or_in_chunks(String coding, FailureCode code) {
        RequestHead.requireChunked(List.of("Chunked"));
        RequestHead.requireChunked(List.of("", " chunked ,"));
        assertThatThrownBy(() -> RequestHead.requireChunked(List.of(coding)))
                .isInstanceOfSatisfying(
                        KvorumException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void decent_request_ids_are_taken_and_others_replaced() {
        RequestIds ids = new RequestIds();
        assertThat(ids.take("abc-1._Z")).isEqualTo("abc-1._Z");
        assertThat(ids.take("a".repeat(128))).hasSize(128);
        String first = ids.take(null);
        assertThat(first).matches("[0-9a-f]{16}-[0-9a-z]+");
        assertThat(ids.take("")).isNotEqualTo(first).matches("[0-9a-f]{16}-[0-9a-z]+");
        assertThat(ids.take("a b")).isNotEqualTo("a b");
        assertThat(ids.take("a".repeat(129))).hasSizeLessThan(128);
    }

    @Test
    void durations_are_logged_with_three_decimals() {
        assertThat(AccessLog.formatMillis(0)).isEqualTo("0.000");
        assertThat(AccessLog.formatMillis(1_005_999)).isEqualTo("1.005");
        assertThat(AccessLog.formatMillis(12_345_678_901L)).isEqualTo("12345.678");
    }
}
