package io.kvorum.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicateCodecTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void a_request_has_one_record_a_line_whatever_their_size(int bytes) {
        Record first = Versions.first("a", "node1@1", 1, "x".repeat(bytes));
        Record second = Versions.first("b", "node1@1", 2, "y");

        assertThat(ReplicateCodec.encodeRequest(List.of(first, second)).toString())
                .isEqualTo(Buffer.buffer(first.line()) + "\n" + Buffer.buffer(second.line()) + "\n");
    }

    @Test
    void a_store_succeeds_or_is_definitely_refused_only_by_the_exact_line() {
        assertThat(stored("{\"ok\":true}")).isNull();
        assertThat(stored("{\"ok\":false,\"code\":\"clock_skew\",\"detail\":\"late\"}"))
                .isEqualTo(FailureCode.CLOCK_SKEW);
        assertThat(stored("{\"ok\":false}")).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
        assertThat(stored("{\"ok\":false,\"code\":\"of_tomorrow\"}")).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"ok\": true}",
                "{\"ok\":true,\"code\":\"clock_skew\"}",
                "{\"code\":\"clock_skew\"}",
                "{\"ok\":false,\"code\":\"clock_skew\"}{}",
                "{\"ok\":false,\"code\":\"not_ready\",\"code\":\"clock_skew\"}",
                "{\"ok\":false,\"code\":\"clock_skew\",\"detail\":null}",
                "{\"ok\":false,\"code\":7}",
                "{\"ok\":false,\"code\":[[",
                "null",
                ""
            })
    void after_any_other_line_nobody_knows_whether_it_was_stored(String line) {
        assertThat(stored(line)).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
    }

    /** How a store failed; null when it did not. */
    private static FailureCode stored(String line) {
        Future<Void> result =
                ReplicateCodec.decodeAnswer(Buffer.buffer(line + "\n"), 1).get(0);
        return result.succeeded() ? null : ((KvorumException) result.cause()).code();
    }
}
