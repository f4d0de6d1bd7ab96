package io.kvorum.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.ring.Sections;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DigestsCodecTest {
    @Test
    void digests_are_read_as_they_were_written() {
        long[] digests = new Random(1).longs(Sections.COUNT).toArray();
        byte[] body = DigestsCodec.encode(digests);
        assertThat(DigestsCodec.decode(body)).isEqualTo(digests);
        assertThat(body[0]).as("the highest byte of the first").isEqualTo((byte) (digests[0] >>> 56));
    }

    @Test
    void an_empty_body_says_nothing_yet() {
        assertThat(DigestsCodec.decode(new byte[0])).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, Long.BYTES * Sections.COUNT - 1, Long.BYTES * Sections.COUNT + 8})
    void a_body_of_another_length_is_refused(int length) {
        assertThatThrownBy(() -> DigestsCodec.decode(new byte[length]))
                .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(FailureCode.OUTCOME_UNKNOWN))
                .hasMessageContaining("got " + length);
    }
}
