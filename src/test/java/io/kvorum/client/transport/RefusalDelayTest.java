package io.kvorum.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ManualClock;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RefusalDelayTest {
    private final ManualClock clock = new ManualClock();
    private final RefusalDelay delay = new RefusalDelay(clock::nanoTime);

    @Test
    void the_delay_grows_with_a_flood_of_refusals_up_to_a_second_and_ends_with_it() {
        assertThat(LongStream.generate(delay::nextMillis).limit(4_000).toArray())
                .startsWith(1, 2, 3)
                .endsWith(1_000, 1_000);
        clock.advanceMillis(1_000);
        assertThat(delay.nextMillis()).isEqualTo(1);
    }
}
