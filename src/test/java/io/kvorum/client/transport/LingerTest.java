package io.kvorum.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LingerTest {
    private final VirtualTime time = new VirtualTime();
    private boolean batchIsUnderWay;
    private int ends;
    private final Linger linger = new Linger(time.scheduler(), () -> batchIsUnderWay, () -> ends++);

    @Test
    void calls_leave_as_soon_as_all_callers_of_the_batch_are_back() {
        linger.batchEnded(2, 3);
        linger.callCame();
        assertThat(linger.isOn()).isTrue();

        linger.callCame();

        assertThat(linger.isOn()).isFalse();
        time.advance(100);
        assertThat(ends).isOne();
    }

    @Test
    void calls_wait_for_the_batch_to_another_endpoint_and_for_its_callers() {
        batchIsUnderWay = true;
        linger.batchEnded(1, 3);
        linger.callCame();
        batchIsUnderWay = false;
        linger.batchEnded(2, 3);
        linger.callCame();
        assertThat(ends).isZero();

        linger.callCame();

        assertThat(ends).isOne();
    }

    @ParameterizedTest
    @CsvSource({"false, 900, 1", "true, 0, 1", "true, 3, 3", "true, 900, 4"})
    void the_wait_is_limited_and_a_later_batch_does_not_prolong_it(boolean other, long tookMillis, long waitMillis) {
        batchIsUnderWay = other;
        linger.batchEnded(2, tookMillis);
        time.advance(waitMillis - 1);
        linger.batchEnded(2, tookMillis);
        assertThat(ends).isZero();

        time.advance(1);

        assertThat(ends).isOne();
    }

    @Test
    void a_call_that_follows_no_batch_waits_for_nothing() {
        linger.callCame();

        assertThat(linger.isOn()).isFalse();
        assertThat(ends).isZero();
    }
}
