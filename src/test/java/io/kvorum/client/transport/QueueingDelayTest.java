package io.kvorum.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class QueueingDelayTest {
    private final QueueingDelay queueing = new QueueingDelay();

    private void reads(int times, long millis) {
        for (int i = 0; i < times; i++) {
            queueing.record(true, TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    @Test
    void calls_wait_longer_while_the_endpoint_is_saturated_and_no_longer_afterwards() {
        reads(1, 1);
        reads(50, 16);
        assertThat(queueing.lingerMillis()).isEqualTo(29);

        reads(50, 1_000);
        assertThat(queueing.lingerMillis()).isEqualTo(QueueingDelay.MAX_LINGER_MILLIS);

        reads(20, 1);
        assertThat(queueing.lingerMillis()).isEqualTo(QueueingDelay.MIN_LINGER_MILLIS);
    }

    @Test
    void distant_endpoint_with_a_slow_disk_causes_no_extra_wait() {
        for (int i = 0; i < 50; i++) {
            reads(1, 40);
            queueing.record(false, TimeUnit.MILLISECONDS.toNanos(100));
        }

        assertThat(queueing.lingerMillis()).isEqualTo(QueueingDelay.MIN_LINGER_MILLIS);
    }

    @Test
    void route_that_has_become_longer_stops_counting_as_saturation() {
        reads(50, 1);
        reads(5_000, 40);

        assertThat(queueing.lingerMillis()).isEqualTo(QueueingDelay.MIN_LINGER_MILLIS);
    }

    @Test
    void single_pause_adds_little() {
        reads(50, 1);
        reads(1, 10_000);

        assertThat(queueing.lingerMillis()).isEqualTo(12);
    }
}
