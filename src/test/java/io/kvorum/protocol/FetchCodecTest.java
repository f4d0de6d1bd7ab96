package io.kvorum.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.bus.ConfiguredRules;
import io.kvorum.bus.StorageMessages.Found;
import io.kvorum.bus.StorageMessages.Wanted;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.protocol.FetchCodec.FetchItem;
import io.kvorum.replication.Replicas.DigestedRecord;
import io.kvorum.request.RequestRules;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FetchCodecTest {
    private static final RequestRules RULES = ConfiguredRules.of(KvorumConfig.defaults());

    private static final String DIGEST = "00112233445566778899aabbccddeeff";

    private static List<Wanted> wanted(String body) {
        return FetchCodec.decodeRequest(body.getBytes(UTF_8), 3, RULES);
    }

    @Test
    void each_line_is_a_key() {
        assertThat(wanted("\"a\"\n\"\\u00e9\\n\"\n\n \"c\" "))
                .containsExactly(new Wanted("a", null), new Wanted("é\n", null), new Wanted("c", null));
        assertThat(wanted("")).isEmpty();
    }

    @Test
    void a_line_may_tell_the_digest_of_what_the_sender_holds() {
        assertThat(wanted("{\"key\":\"a\",\"digest\":\"" + DIGEST + "\"}\n\"b\""))
                .containsExactly(
                        new Wanted("a", new RecordDigest(0x0011223344556677L, 0x8899aabbccddeeffL)),
                        new Wanted("b", null));
    }

    @Test
    void lines_as_nodes_write_them_mean_the_same_as_with_white_space_and_have_the_same_limits() {
        String line = "{\"key\":\"a\",\"digest\":\"" + DIGEST + "\"}\n";
        String body = line + line.replace("\"a\"", "\"b/c\"");

        assertThat(wanted(body)).hasSize(2).isEqualTo(wanted(body.replace(":", ": ")));
        assertThatThrownBy(() -> wanted(body + body)).hasMessageContaining("exceeded its limit of 3 keys");
        assertThatThrownBy(() -> wanted(line.replace("\"a\"", "\"\""))).isInstanceOf(KvorumException.class);
        assertThatThrownBy(() -> wanted(line.replace("ff", "fg"))).isInstanceOf(KvorumException.class);
        for (int length = 1; length < line.length() - 1; length++) {
            String cut = line.substring(0, length);
            assertThatThrownBy(() -> wanted(cut)).isInstanceOf(KvorumException.class);
        }
    }

    @Test
    void more_keys_than_a_batch_may_have_are_refused() {
        assertThatThrownBy(() -> wanted("\"a\"\n\"b\"\n\"c\"\n\"d\""))
                .isInstanceOfSatisfying(
                        KvorumException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.TOO_LARGE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"a\"\"b\"",
                "\"a\" \"b\"",
                "\"a\"\n\"b\"\"c\"",
                "\"a\",\n\"b\"",
                "[\"a\"]",
                "a",
                "\"a",
                "null",
                "1",
                "\"a\"\n{}",
                "{\"key\":\"a\"}",
                "{\"key\":\"a\",\n\"digest\":\"00112233445566778899aabbccddeeff\"}",
                "{\"digest\":\"00112233445566778899aabbccddeeff\"}",
                "{\"key\":\"a\",\"digest\":\"00112233445566778899aabbccddeef\"}",
                "{\"key\":\"a\",\"digest\":\"00112233445566778899aabbccddeefg\"}",
                "{\"key\":\"a\",\"digest\":7}",
                "{\"key\":\"a\",\"digest\":null}",
                "{\"key\":\"a\",\"digest\":\"00112233445566778899aabbccddeeff\",\"more\":1}",
                "{\"key\":\"a\",\"digest\":\"00112233445566778899aabbccddeeff\"",
                "{\"key\":\"a\",\"digest\":\"00112233445566778899aabbccddeeff\"}\"b\""
            })
    void any_other_request_is_refused(String body) {
        assertThatThrownBy(() -> wanted(body)).isInstanceOfSatisfying(KvorumException.class, e -> assertThat(e.code())
                .isEqualTo(FailureCode.INVALID_REQUEST));
    }

    @Test
    void a_number_that_is_too_long_even_for_the_parser_is_refused_like_any_other() {
        assertThatThrownBy(() -> wanted("1".repeat(2_000))).hasMessageContaining("is not valid JSON: ");
    }

    private static List<FetchItem> asked(String... keys) {
        return Stream.of(keys).map(key -> new FetchItem(key, null)).toList();
    }

    @Test
    void what_this_node_holds_is_told_by_its_digest_and_the_answer_that_it_is_the_same_means_that_record() {
        Record record = Versions.first("a\"", "node1@1", 1, "v");
        List<FetchItem> asked = List.of(
                new FetchItem("a\"", new DigestedRecord(record, new RecordDigest(1, -2))), new FetchItem("b", null));
        assertThat(FetchCodec.encodeRequest(asked))
                .hasToString("{\"key\":\"a\\\"\",\"digest\":\"0000000000000001fffffffffffffffe\"}\n\"b\"\n");

        List<Future<Record>> results =
                FetchCodec.decodeResponse(Buffer.buffer("{\"same\":true}\n{\"same\":true}\n"), asked);
        assertThat(results.get(0).result()).isSameAs(record);
        assertThat(results.get(1).failed()).as("as what, when nothing is held?").isTrue();
    }

    private static Buffer answer(List<Found> found, Map<Integer, KvorumException> refusals) {
        Buffer body = Buffer.buffer();
        FetchCodec.encodeResponse(found, refusals).forEach(body::appendBytes);
        return body;
    }

    @Test
    void a_key_that_the_peer_cannot_tell_of_yet_fails_alone() {
        Record record = Versions.first("a", "node1@1", 1, "v");
        Buffer body = answer(
                List.of(Found.of(record), Found.NOTHING, Found.NOTHING),
                Map.of(1, new KvorumException(FailureCode.NOT_READY, "still receiving")));
        assertThat(body)
                .hasToString(new String(record.line(), UTF_8)
                        + "\n{\"ok\":false,\"code\":\"not_ready\",\"detail\":\"still receiving\"}\nnull\n");

        List<Future<Record>> results = FetchCodec.decodeResponse(body, asked("a", "b", "c"));

        assertThat(results.get(0).result()).isEqualTo(record);
        assertThat(results.get(1).cause())
                .isInstanceOfSatisfying(KvorumException.class, failure -> assertThat(failure.code())
                        .isEqualTo(FailureCode.NOT_READY))
                .hasMessage("still receiving");
        assertThat(results.get(2).succeeded()).isTrue();
        assertThat(results.get(2).result()).isNull();
    }

    @Test
    void a_record_that_the_peer_put_off_is_told_from_one_that_it_refused() {
        Buffer body = answer(List.of(Found.OMITTED), Map.of())
                .appendString("{\"ok\":false,\"code\":\"overloaded\",\"detail\":\"\"}\n");
        List<Future<Record>> results = FetchCodec.decodeResponse(body, asked("a", "b"));
        assertThat(results.get(0).cause()).isSameAs(FetchCodec.OMITTED);
        assertThat(results.get(1).cause())
                .isNotSameAs(FetchCodec.OMITTED)
                .isInstanceOfSatisfying(KvorumException.class, failure -> assertThat(failure.code())
                        .isEqualTo(FailureCode.OVERLOADED));
    }

    /** "nope" counted as the "null" of a replica that never heard of the key. */
    @ParameterizedTest
    @ValueSource(strings = {"nope", "nul", "null ", "NULL", "{}", "[]", "{\"ok\":true}", "", "\r"})
    void what_is_no_result_of_a_fetch_is_no_answer(String line) {
        assertThat(FetchCodec.decodeResponse(Buffer.buffer(line + "\n"), asked("k"))
                        .get(0)
                        .failed())
                .isTrue();
    }
}
