package io.kvorum.client.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import org.junit.jupiter.api.Test;

class FailureLogTest {
    @Test
    void write_that_times_out_after_a_refusal_stays_unknown_and_tells_the_reason_for_the_refusal() {
        FailureLog log = new FailureLog(KvClientOptions.of("localhost:8080"));
        log.add(Exceptions.unavailable(new Failure("voters_unavailable", 503, "The voters are lost", null, null)));
        log.add(Endpoint.parse("localhost:8080"), "No response within 5000 ms");

        KvClientException failure = log.summary(true, "No node responded", "id");

        assertThat(failure).isInstanceOf(UnknownOutcomeException.class);
        assertThat(failure.detail())
                .endsWith("No response within 5000 ms. Another attempt was rejected: The voters are lost");
    }
}
