package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a batch is split into parts, at a node that allows timeouts of ten seconds. */
class BatchesTest {
    private final List<List<String>> parts = new ArrayList<>();

    private static BatchRequest put(String key, int timeoutSeconds) {
        return BatchRequest.put(key, Value.text("v"), PutOptions.DEFAULT.timeout(Duration.ofSeconds(timeoutSeconds)));
    }

    private static BatchOutcome answer(BatchRequest item) {
        String refusal = "\"timeoutMs\" must be between 1 and 10000, got " + item.nodeTimeoutMillis();
        return item.nodeTimeoutMillis() > 10_000
                ? BatchOutcome.failed(item.key(), new RejectedException("invalid_request", refusal))
                : BatchOutcome.of(item.key(), "stored");
    }

    private List<BatchOutcome> run(BatchRequest... requests) {
        Batches.Transport node = (part, timeout) -> {
            parts.add(part.stream().map(BatchRequest::key).toList());
            return Future.succeededFuture(part.stream().map(BatchesTest::answer).toList());
        };
        return new Batches(node, null, Duration.ofSeconds(5), List.of(requests))
                .run()
                .result();
    }

    @ParameterizedTest
    @CsvSource({"2000, 4", "1000, 1"})
    void deletes_overlap_after_the_first_part_unless_they_repeat_a_key(int keys, int overlapping) {
        List<Runnable> responses = new ArrayList<>();
        Batches.Transport node = (part, timeout) -> Future.future(response -> responses.add(
                () -> response.complete(part.stream().map(BatchesTest::answer).toList())));
        List<BatchRequest> deletes = IntStream.range(0, 2000)
                .mapToObj(i -> BatchRequest.delete("k" + i % keys))
                .toList();

        Future<List<BatchOutcome>> outcomes = new Batches(node, null, Duration.ofSeconds(5), deletes).run();
        assertThat(responses).hasSize(1);
        responses.remove(0).run();
        assertThat(responses).hasSize(overlapping);
        while (!responses.isEmpty()) {
            responses.remove(responses.size() - 1).run();
        }

        assertThat(outcomes.result()).hasSize(2000).allMatch(BatchOutcome::succeeded);
    }

    @Test
    void usual_timeouts_cost_no_further_request() {
        run(put("a", 2), BatchRequest.put("a", "v"), put("b", 3), put("b", 1));

        assertThat(parts).containsExactly(List.of("a", "a", "b", "b"));
    }

    @Test
    void a_refused_item_is_not_repeated_after_a_later_one_of_its_key_has_run() {
        List<BatchOutcome> outcomes = run(put("a", 20), put("a", 1), put("b", 1), put("b", 20));

        assertThat(parts).containsExactly(List.of("a", "a", "b", "b"), List.of("b"));
        assertThat(outcomes.get(0).failure()).isInstanceOf(RejectedException.class);
        assertThat(outcomes.get(3).failure()).isNull();
    }
}
