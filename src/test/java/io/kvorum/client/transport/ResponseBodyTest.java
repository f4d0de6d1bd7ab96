package io.kvorum.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseBodyTest {
    @Test
    void a_body_that_arrives_in_one_chunk_is_not_copied() {
        Buffer chunk = Buffer.buffer("abcde");
        ResponseBody body = new ResponseBody(5);
        body.add(chunk);
        assertThat(body.whole()).isSameAs(chunk);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5})
    void chunks_are_joined_whether_or_not_the_length_was_declared(long declaredLength) {
        ResponseBody body = new ResponseBody(declaredLength);
        assertThat(body.whole().length()).isZero();
        body.add(Buffer.buffer("ab"));
        body.add(Buffer.buffer("cde"));
        assertThat(body.length()).isEqualTo(5);
        assertThat(body.whole()).hasToString("abcde");
    }
}
