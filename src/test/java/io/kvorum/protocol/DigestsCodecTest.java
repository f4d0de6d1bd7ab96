package io.kvorum.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;
import io.vertx.core.buffer.Buffer;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DigestsCodecTest {
    @Test
    void digests_are_read_as_they_were_written() {
        long[] digests = new Random(1).longs(Sections.COUNT).toArray();
        byte[] body = DigestsCodec.encode(digests);
        assertThat(DigestsCodec.decode(body, Sections.COUNT)).isEqualTo(digests);
        assertThat(body[0]).as("the highest byte of the first").isEqualTo((byte) (digests[0] >>> 56));
    }

    @Test
    void a_request_names_ranges_and_its_response_has_a_digest_for_each_part_of_a_section() {
        Buckets asked = Sections.within(KeyRanges.parse("0-17,905-262145"));
        Buffer request = DigestsCodec.encodeRequest(asked);

        assertThat(request).hasToString("{\"keys\":\"0-17,905-262145\"}");
        assertThat(DigestsCodec.decodeRequest(request.getBytes()).count()).isEqualTo(3);
        assertThat(DigestsCodec.decode(DigestsCodec.encode(new long[] {1, 2, 3}), 3))
                .containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"keys\":\"\"}", "{\"keys\":\"7-3\"}"})
    void a_request_without_valid_ranges_is_refused(String body) {
        assertThatThrownBy(() -> DigestsCodec.decodeRequest(Buffer.buffer(body).getBytes()))
                .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(FailureCode.INVALID_REQUEST));
    }

    @Test
    void an_empty_body_says_nothing_yet() {
        assertThat(DigestsCodec.decode(new byte[0], Sections.COUNT)).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, Long.BYTES * Sections.COUNT - 1, Long.BYTES * Sections.COUNT + 8})
    void a_body_of_another_length_is_refused(int length) {
        assertThatThrownBy(() -> DigestsCodec.decode(new byte[length], Sections.COUNT))
                .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(FailureCode.OUTCOME_UNKNOWN))
                .hasMessageContaining("got " + length);
    }
}
