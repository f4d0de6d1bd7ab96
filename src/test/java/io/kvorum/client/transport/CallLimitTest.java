package io.kvorum.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The limit after a node has refused calls as overloaded. */
class CallLimitTest {
    private final CallLimit limit = new CallLimit(32);

    private int refuse(String key) {
        limit.recordOverloaded(key, 64);
        return limit.get();
    }

    @Test
    void each_refusal_of_another_key_halves_it_down_to_two_and_each_success_adds_one() {
        refuse("first");
        assertThat(Stream.of("a", "b", "c", "d", "e", "f").map(this::refuse)).containsExactly(32, 16, 8, 4, 2, 2);
        for (int call = 0; call < 62; call++) {
            limit.recordServed(true, 900, 0, 1, true);
        }
        assertThat(limit.get()).isEqualTo(64);
    }

    @Test
    void one_hot_key_does_not_lower_it() {
        assertThat(Stream.of("a", "a", "a").map(this::refuse)).containsOnly(limit.max());
    }
}
