package io.kvorum.protocol;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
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
        assertSucceeded(decodeResult("{\"ok\":true}"));
        assertThat(failureCode("{\"ok\":false,\"code\":\"clock_skew\",\"detail\":\"late\"}"))
                .isEqualTo(FailureCode.CLOCK_SKEW);
        assertThat(failureCode("{\"ok\":false}")).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
        assertThat(failureCode("{\"ok\":false,\"code\":\"of_tomorrow\"}")).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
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
        assertThat(failureCode(line)).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
    }

    private static Future<Void> decodeResult(String line) {
        return ReplicateCodec.decodeResponse(Buffer.buffer(line + "\n"), 1).get(0);
    }

    private static FailureCode failureCode(String line) {
        return ((KvorumException) assertFailed(decodeResult(line))).code();
    }
}
