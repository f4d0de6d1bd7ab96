package io.kvorum.client.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchResultsTest {
    private static final String TRICKY = "\"key\":\"}\\\"{\\\\\",\"value\":{\n \"é\": [{}]}}";
    private static final byte[] ANSWER = ("[{\"item\":12,\"status\":200," + TRICKY + ",\n{\"item\":3,\"value\":\""
                    + "x".repeat(200) + "\"},\n{\"status\":404}]\n")
            .getBytes(UTF_8);

    @Test
    void the_results_are_the_same_wherever_the_answer_is_cut() {
        for (int cut = 0; cut <= ANSWER.length; cut++) {
            List<BatchResults.Result> found = new ArrayList<>();
            BatchResults results = new BatchResults(100, found::add);
            results.add(Arrays.copyOf(ANSWER, cut));
            results.add(Arrays.copyOfRange(ANSWER, cut, ANSWER.length));
            assertThat(found)
                    .containsExactly(
                            new BatchResults.Result(12, true, Buffer.buffer("{" + TRICKY)),
                            new BatchResults.Result(3, false, null),
                            new BatchResults.Result(0, false, Buffer.buffer("{\"status\":404}")));
        }
    }
}
