package io.kvorum.client.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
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

    @Test
    void random_texts_in_random_chunks_are_split_as_jackson_splits_them() {
        long seed = 30_000;
        Random random = new Random(seed);
        for (int round = 0; round < 2_000; round++) {
            JsonArray sent = new JsonArray();
            for (int i = random.nextInt(4); i >= 0; i--) {
                sent.add(JsonObject.of("key", text(random), "value", text(random)));
            }
            byte[] answer = sent.encode().getBytes(UTF_8);
            List<Object> found = new ArrayList<>();
            BatchResults results = new BatchResults(answer.length, result -> found.add(new JsonObject(result.body())));
            int longestChunk = 1 + random.nextInt(100);
            for (int from = 0; from < answer.length; ) {
                int to = Math.min(answer.length, from + random.nextInt(longestChunk + 1));
                results.add(Arrays.copyOfRange(answer, from, to));
                from = to;
            }
            assertThat(found)
                    .as("seed %d, round %d", seed, round)
                    .containsExactlyElementsOf(new JsonArray(Buffer.buffer(answer)));
        }
    }

    private static String text(Random random) {
        String characters = "\"\"\\\\\\\n{}aé";
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(60), 0, characters.length()).forEach(i -> text.append(characters.charAt(i)));
        return text.toString();
    }
}
