package io.kvorum.client.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.GetResult;
import io.kvorum.client.RejectedException;
import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.Documents;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.ReadAnswer;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.RandomRecords;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class DetachedAnswersTest {
    private static final QuorumResult EVIDENCE = new QuorumResult(3, 2, 3, List.of("node1", "node2"), true);
    private static final Versioned ENDING =
            Versions.expiring("k", "node1@1", 1, "two\nlines", 1_000).versioned();
    private static final String ETAG = "\"node1@1:1\"";

    private static Buffer detached(ReadAnswer read) {
        return Buffer.buffer(AnswerJson.foundDetached(read, "context"))
                .appendBytes(AnswerJson.onlyValue(read.versioned()).value().bytes());
    }

    private static GetResult get(String key, Buffer body) {
        return DetachedAnswers.get(key, new HttpCall.Answer(200, body, "id", ETAG, false, true));
    }

    private static void assertAsInJson(String key, Versioned state) {
        ReadAnswer read = new ReadAnswer(key, state, EVIDENCE);
        HttpCall.Answer json =
                new HttpCall.Answer(200, Buffer.buffer(AnswerJson.found(read, "context")), "id", ETAG, false);
        GetResult expected = Answers.get(json.tagged(), Documents.spelt(json.body()));
        GetResult result = get(key, detached(read));

        assertThat(result.etag()).isEqualTo(expected.etag());
        assertThat(result.expires()).isEqualTo(expected.expires());
        assertThat(result.answer().encode()).isEqualTo(expected.answer().encode());
        assertThat(result).isEqualTo(expected);
    }

    @Test
    void any_result_equals_that_of_the_answer_in_json() {
        assertAsInJson("k", ENDING);
        Seeds.forEach(500, (random, i) -> {
            Value value = Objects.requireNonNullElse(RandomRecords.value(random), Value.json("{\n\"é\": [1.50]}"));
            assertAsInJson(
                    RandomRecords.key(random),
                    Versioned.empty()
                            .write(
                                    new Dot("node1@1", 1),
                                    HybridTimestamp.ofMillis(1),
                                    null,
                                    value,
                                    ConflictPolicy.LWW));
        });
    }

    @Test
    void an_answer_that_is_cut_anywhere_or_goes_on_is_not_understood() {
        Buffer whole = detached(new ReadAnswer("k", ENDING, EVIDENCE));
        for (int length = 0; length < whole.length(); length++) {
            Buffer cut = whole.getBuffer(0, length);
            assertThatRuntimeException().isThrownBy(() -> get("k", cut));
        }
        assertThatThrownBy(() -> get("k", whole.appendString("!")))
                .hasMessageContaining("9 bytes, but the actual length is 10");
    }

    @Test
    void an_answer_about_another_key_is_refused() {
        assertThatThrownBy(() -> get("other", detached(new ReadAnswer("k", ENDING, EVIDENCE))))
                .isInstanceOf(RejectedException.class);
    }
}
