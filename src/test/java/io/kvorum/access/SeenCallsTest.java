package io.kvorum.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ManualClock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SeenCallsTest {
    private final SeenCalls seen = new SeenCalls(new ManualClock(), 1_000);

    @Test
    void takes_each_number_of_each_sender_once_in_any_order() {
        assertThat(Stream.of(5, 3, 5, 70, 3, 6).map(number -> seen.isFirst("a", number)))
                .containsExactly(true, true, false, true, false, true);
        assertThat(seen.isFirst("b", 5)).isTrue();
    }

    @Test
    void what_falls_out_of_the_window_is_refused_and_leaves_its_place() {
        assertThat(Stream.of(5, SeenCalls.WINDOW + 6, 5, 4, SeenCalls.WINDOW + 5, 7)
                        .map(number -> seen.isFirst("a", number)))
                .containsExactly(true, true, false, false, true, true);
    }
}
