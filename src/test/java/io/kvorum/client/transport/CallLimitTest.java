package io.kvorum.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The limit after a node has refused calls as overloaded. */
class CallLimitTest {
    private final CallLimit limit = new CallLimit(32);

    @Test
    void each_refusal_halves_it_down_to_two_and_each_success_adds_one() {
        for (int expected : new int[] {32, 16, 8, 4, 2, 2}) {
            limit.recordOverloaded(64);
            assertThat(limit.get()).isEqualTo(expected);
        }
        for (int call = 0; call < 62; call++) {
            limit.recordServed(true, 900, 0, 1, true);
        }
        assertThat(limit.get()).isEqualTo(64);
    }
}
