package io.kvorum.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.bus.ConfiguredRules;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.purge.PurgeRequest;
import io.kvorum.replication.purge.PurgeRequest.Tombstone;
import io.kvorum.request.RequestRules;
import io.kvorum.version.RecordDigest;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PurgeCodecTest {
    private static final RequestRules RULES = ConfiguredRules.of(KvorumConfig.defaults());
    private static final RecordDigest DIGEST = new RecordDigest(0x0011223344556677L, 0x8899aabbccddeeffL);

    @Test
    void a_request_is_read_as_it_was_written() {
        PurgeRequest request = new PurgeRequest(
                List.of(new Tombstone("a/b \"\\\n\0é😀", DIGEST, 7), new Tombstone("k".repeat(1024), DIGEST, 1L << 47)),
                true);
        byte[] body = PurgeCodec.encodeRequest(request).getBytes();
        assertThat(PurgeCodec.decodeRequest(body, true, RULES)).isEqualTo(request);
        assertThat(PurgeCodec.decodeRequest(body, false, RULES))
                .isEqualTo(new PurgeRequest(request.tombstones(), false));
        assertThat(PurgeCodec.decodeRequest(new byte[0], false, RULES).tombstones())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"a\"",
                "{}",
                "{\"key\":\"a\",\"digest\":\"00112233445566778899aabbccddeeff\"}",
                "{\"key\":\"a\",\"digest\":\"0\",\"millis\":1}",
                "{\"key\":\"a\",\"digest\":\"00112233445566778899aabbccddeeff\",\"millis\":\"1\"}",
                "\n"
            })
    void what_names_no_tombstone_is_refused(String line) {
        assertRefused(line, FailureCode.INVALID_REQUEST);
    }

    @Test
    void bad_keys_and_too_many_tombstones_are_refused() {
        assertRefused(
                "{\"key\":\"\",\"digest\":\"00112233445566778899aabbccddeeff\",\"millis\":1}", FailureCode.INVALID_KEY);
        PurgeRequest longest = new PurgeRequest(
                Collections.nCopies(PurgeCodec.MAX_TOMBSTONES, new Tombstone("\0".repeat(1024), DIGEST, 1L << 47)),
                false);
        String body = PurgeCodec.encodeRequest(longest).toString();
        assertThat(body.length()).isLessThanOrEqualTo(PurgeCodec.MAX_BYTES);
        assertThat(PurgeCodec.decodeRequest(body.getBytes(UTF_8), false, RULES)).isEqualTo(longest);

        assertRefused(body + "{}", FailureCode.TOO_LARGE);
    }

    private static void assertRefused(String body, FailureCode code) {
        assertThatThrownBy(() -> PurgeCodec.decodeRequest(body.getBytes(UTF_8), false, RULES))
                .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(code));
    }

    @Test
    void an_answer_has_one_word_for_each_or_says_nothing_yet() {
        List<Boolean> answers = List.of(true, false, true);
        Buffer body = Buffer.buffer(PurgeCodec.encodeAnswer(answers));
        assertThat(body.toString()).isEqualTo("true\nfalse\ntrue\n");
        assertThat(PurgeCodec.decodeAnswer(body, 3)).isEqualTo(answers);
        assertThat(PurgeCodec.decodeAnswer(Buffer.buffer(), 3)).isNull();
        assertThat(PurgeCodec.decodeAnswer(null, 3)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"true\n", "true\nfalse\ntrue\n", "true\nyes\n", "true\n\n"})
    void an_answer_that_says_anything_else_counts_as_none(String body) {
        assertThatThrownBy(() -> PurgeCodec.decodeAnswer(Buffer.buffer(body), 2))
                .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(FailureCode.OUTCOME_UNKNOWN));
    }
}
