package io.kvorum.failure;

import io.kvorum.testing.ApiBaseline;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Scripts and clients that know the failures of the released build understand today's. */
class PublicFailuresTest {
    private static String line(FailureCode code) {
        return code.code() + ": status " + code.status() + ", exit status " + code.exitStatus() + ", "
                + code.outcome().wireName() + (code.retryable() ? ", retryable" : "");
    }

    @Test
    void every_failure_of_the_release_has_the_same_code_and_statuses() {
        ApiBaseline.assertStillOffered(
                Arrays.stream(FailureCode.values())
                        .map(PublicFailuresTest::line)
                        .toList(),
                "failures");
    }
}
