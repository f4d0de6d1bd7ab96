package io.kvorum.client;

import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class ListRetryTest {
    private final KvClientException timeout =
            new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, "No node responded within 2 ms"));

    private static KvClientException refusal(FailureCode code) {
        return new UnavailableException(new Failure(code.code(), code.status(), "Refused", null, null));
    }

    /** Returns the failure of a list whose attempts fail in these ways, and checks that it has made them all. */
    private static KvClientException failureAfter(Vertx vertx, KvClientException... failures) {
        Iterator<KvClientException> attempts = List.of(failures).iterator();
        Future<Void> list = ListRetry.ask(vertx, Duration.ofHours(1), left -> Future.failedFuture(attempts.next()));
        KvClientException failure = awaitFailure(list, KvClientException.class);
        assertThat(attempts).isExhausted();
        return failure;
    }

    @Test
    void an_attempt_that_times_out_does_not_hide_the_last_refusal(Vertx vertx) {
        KvClientException last = refusal(FailureCode.NOT_READY);
        assertThat(failureAfter(vertx, refusal(FailureCode.OVERLOADED), last, timeout))
                .isSameAs(last);
    }

    @Test
    void a_timeout_without_a_refusal_is_the_result(Vertx vertx) {
        assertThat(failureAfter(vertx, timeout)).isSameAs(timeout);
    }

    @Test
    void a_rejection_replaces_an_earlier_refusal(Vertx vertx) {
        KvClientException rejection = new RejectedException(Failure.of(FailureCode.FORBIDDEN, "Not allowed"));
        assertThat(failureAfter(vertx, refusal(FailureCode.NOT_READY), rejection))
                .isSameAs(rejection);
    }
}
