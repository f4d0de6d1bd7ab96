package io.kvorum.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.KvClientException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.http.ClientParsers;
import io.kvorum.client.http.HttpCall;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnswersTest {
    /** A request would wait for its deadline, for nobody catches what is thrown while its failure is made. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"status\":\"503\"}",
                "{\"status\":1e99}",
                "{\"status\":[]}",
                "{\"status\":200}",
                "{\"code\":7,\"detail\":null,\"title\":{},\"requestId\":[],\"outcome\":1}",
                "{\"code\":null,\"detail\":{\"a\":1}}",
            })
    void a_problem_with_members_of_a_wrong_type_is_still_a_failure_of_its_status(String problem) {
        KvClientException read = Answers.failure(new JsonObject(problem), 503, false, "id");
        assertThat(read).isInstanceOf(UnavailableException.class);
        assertThat(read.status()).isEqualTo(503);
        assertThat(read.requestId()).contains("id");
        assertThat(read.detail()).isEqualTo("The server returned an error with no details");
        assertThat(Answers.failure(new JsonObject(problem), 503, true, "id"))
                .isInstanceOf(UnknownOutcomeException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"key\":7,\"value\":\"v\"}",
                "{\"key\":\"k\",\"siblings\":[{\"timestamp\":\"1.00000\"}]}",
                "{\"key\":\"k\",\"value\":\"v\",\"timestamp\":7}",
                "{\"key\":\"k\",\"value\":\"v\",\"context\":{}}",
                "{\"key\":\"k\",\"valueBase64\":true}",
                "{\"key\":\"k\",\"siblings\":[\"v\"]}",
                "{\"key\":\"k\"}"
            })
    void an_answer_with_a_member_of_a_wrong_type_is_not_understood(String answer) {
        JsonObject json = new JsonObject(answer);
        assertThatThrownBy(() -> Answers.get(json, Documents.parsed())).isInstanceOf(RuntimeException.class);
    }

    @Test
    void an_answer_with_members_of_tomorrow_is_understood() {
        assertThat(Answers.get(new JsonObject("{\"key\":\"k\",\"value\":\"v\",\"more\":[1]}"), Documents.parsed())
                        .text())
                .isEqualTo("v");
    }

    /** A BigDecimal of JDK 25 just holds the first, and one of JDK 17 does not. It is spelt as a BigDecimal would write it. */
    @ParameterizedTest
    @ValueSource(strings = {"1E+2147483648", "1e2147483649", "{\"a\":[-1e99999999999,1e-99999999999]}"})
    void a_number_of_any_size_survives_a_request_and_an_answer_that_travel_as_objects(String document) {
        Buffer sent = Requests.value(Value.json(document)).put("key", "k").toBuffer();

        assertThat(ClientParsers.get(sent.getBytes()).text()).isEqualTo(document);
    }

    @Test
    void an_answer_that_is_no_utf8_is_not_guessed_at() {
        Buffer overlong = Buffer.buffer("{\"key\":\"k")
                .appendBytes(new byte[] {(byte) 0xc1, (byte) 0xa1})
                .appendString("\",\"value\":\"v\"}");
        HttpCall.Answer answer = new HttpCall.Answer(503, overlong, "id", null, false);
        assertThatThrownBy(answer::json).hasMessageContaining("not valid UTF-8");
        assertThat(answer.failure(true)).isInstanceOf(UnknownOutcomeException.class);
    }
}
