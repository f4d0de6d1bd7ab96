package io.kvorum.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.KvorumException;
import io.kvorum.replication.digest.BucketDigests;
import io.kvorum.ring.Buckets;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BucketDigestsCodecTest {
    private static BucketDigests.Request request(String json) {
        return BucketDigestsCodec.decodeRequest(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void ranges_are_cut_at_multiples_of_the_width() {
        Buckets buckets = request("{'keys':'3-9,10-12','width':4}").buckets();

        assertThat(buckets.count()).isEqualTo(4);
        assertThat(LongStream.of(3, 4, 7, 8, 10, 11).mapToObj(buckets::at)).containsExactly(0, 1, 1, 2, 3, 3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{'keys':'0-9'}",
                "{'keys':'','width':1}",
                "{'keys':'9-0','width':1}",
                "{'keys':'0-9','width':0}",
                "{'keys':'0-4294967296','width':1}",
                "{'keys':'0-9','width':1,'scan':7}"
            })
    void bad_requests_are_refused(String json) {
        assertThatThrownBy(() -> request(json))
                .isInstanceOf(KvorumException.class)
                .hasMessageStartingWith("The digest request");
    }

    @Test
    void an_answer_keeps_its_form_and_is_refused_when_cut_off() throws MalformedRecordException {
        Buffer body = Buffer.buffer().appendLong(7).appendLong(2).appendLong(-5);

        assertThat(BucketDigestsCodec.encodeAnswer(new BucketDigests(7, 2, new long[] {-5})))
                .isEqualTo(body.getBytes());
        assertThat(BucketDigestsCodec.decodeAnswer(body).digests()).containsExactly(-5);
        assertThat(BucketDigestsCodec.decodeAnswer(body.slice(0, 16))).isEqualTo(new BucketDigests(7, 2, null));
        assertThatThrownBy(() -> BucketDigestsCodec.decodeAnswer(body.slice(0, 20)))
                .hasMessageContaining("truncated");
    }
}
