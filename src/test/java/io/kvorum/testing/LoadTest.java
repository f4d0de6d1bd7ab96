package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Tests the load driver itself. If it swallowed a failure, every test under load would pass. */
class LoadTest {
    private final Load load = new Load(Duration.ofMinutes(1));

    @Test
    void await_and_close_report_a_failed_operation() {
        AssertionError failure = new AssertionError("a stale read");
        load.startWorker(Duration.ZERO, iteration -> {
            throw failure;
        });

        assertThatThrownBy(() -> load.awaitIterationsPerWorker(1)).hasCause(failure);
        assertThatThrownBy(load::close).hasCause(failure);
    }

    @Test
    void no_operation_is_in_flight_during_a_pause_or_after_the_close() {
        AtomicInteger inFlight = new AtomicInteger();
        try (load) {
            load.startWorker(Duration.ZERO, iteration -> {
                inFlight.incrementAndGet();
                LockSupport.parkNanos(1_000_000);
                inFlight.decrementAndGet();
            });
            for (int i = 0; i < 10; i++) {
                load.awaitIterationsPerWorker(1);
                load.whilePaused(() -> assertThat(inFlight).hasValue(0));
            }
        }
        assertThat(inFlight).hasValue(0);
    }
}
