package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import io.kvorum.testing.Futures;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;

class HalvedBatchTest {
    @Test
    void the_second_half_has_outcomes_when_nobody_answers_the_first() {
        Batches.Transport transport = (items, timeout) -> Future.failedFuture(
                items.size() > 1
                        ? new RejectedException(Failure.of(FailureCode.TOO_LARGE, "too large"))
                        : new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, "gone")));
        List<BatchRequest> requests = List.of(BatchRequest.get("a"), BatchRequest.get("b"));

        List<BatchOutcome> outcomes =
                Futures.await(new Batches(transport, null, KvClientOptions.DEFAULT_TIMEOUT, requests).run());

        assertThat(outcomes).extracting(BatchOutcome::key).containsExactly("a", "b");
        assertThat(outcomes.get(1).failure()).hasMessageContaining("was not sent");
    }
}
