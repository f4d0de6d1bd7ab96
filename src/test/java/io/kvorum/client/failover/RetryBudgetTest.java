package io.kvorum.client.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryBudgetTest {
    private long nanos;
    private final RetryBudget budget = new RetryBudget(() -> nanos);

    private static long granted(BooleanSupplier retry) {
        return IntStream.range(0, 1_000).filter(i -> retry.getAsBoolean()).count();
    }

    @Test
    void ten_calls_earn_a_retry_and_only_ten_retries_can_be_saved() {
        IntStream.range(0, 10_000).forEach(i -> budget.called());
        assertThat(granted(budget::tryRetry)).isEqualTo(10);
        IntStream.range(0, 39).forEach(i -> budget.called());
        assertThat(granted(budget::tryRetry)).isEqualTo(3);
    }

    @Test
    void shed_calls_earn_nothing() {
        granted(budget::tryRetry);
        IntStream.range(0, 80).forEach(i -> budget.called());
        IntStream.range(0, 60).forEach(i -> budget.shed());
        assertThat(granted(budget::tryRetry)).isEqualTo(2);
    }

    @Test
    void after_an_outage_single_trials_pass_and_each_success_admits_two_more() {
        assertThat(granted(budget::tryRetryAfterOutage)).isEqualTo(11);
        nanos += 60_000_000_000L;
        assertThat(granted(budget::tryRetry)).isZero();
        assertThat(granted(budget::tryRetryAfterOutage)).isOne();
        budget.recovered();
        assertThat(granted(budget::tryRetryAfterOutage)).isEqualTo(2);
    }
}
