package io.kvorum.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.KvorumException;
import io.kvorum.request.RateLimitCall.Decision;
import io.kvorum.version.Value;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RateLimitCallTest {
    private static final long START = 1_763_846_033_123L;
    private static final long MAX_SKEW = 20_000;
    private static final long MINUTE = 60_000;
    private static final RateLimitCall TEN_A_MINUTE = new RateLimitCall(10, MINUTE, 10, 1);

    private Value stored;

    private Decision call(RateLimitCall limit, long sinceStart) {
        Decision decision = limit.decide(stored, START + sinceStart, MAX_SKEW).orElseThrow();
        stored = decision.next() != null ? decision.next() : stored;
        return decision;
    }

    private static RateLimitCall costing(long cost, RateLimitCall limit) {
        return new RateLimitCall(limit.rate(), limit.perMillis(), limit.burst(), cost);
    }

    @Test
    void the_stored_form_is_fixed_and_expires_when_the_bucket_is_full() {
        Decision first = call(TEN_A_MINUTE, 0);

        assertThat(first.next())
                .isEqualTo(Value.json("{\"rateLimit\":{\"atMs\":1763846033123,\"fullInMs\":\"60000/10\"}}"));
        assertThat(first.expiresMillis()).isEqualTo(START + 6_000);
    }

    @ParameterizedTest
    @CsvSource({"3,1000,3", "7,60000,20", "1000000,1000,500", "1,2592000000,2", "1000000000000000,3153600000000,9"})
    void a_burst_counts_down_to_zero_and_the_wait_is_exact(long rate, long per, long burst) {
        RateLimitCall limit = new RateLimitCall(rate, per, burst, 1);
        for (long left = burst - 1; left >= 0; left--) {
            assertThat(call(limit, 0))
                    .extracting(Decision::isAdmitted, Decision::remaining)
                    .containsExactly(true, left);
        }

        long wait = call(limit, 0).waitMillis();

        assertThat(wait).isEqualTo((per + rate - 1) / rate);
        assertThat(call(limit, wait - 1).waitMillis()).isOne();
        assertThat(call(limit, wait).isAdmitted()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "100,60000,100,1,99,0,600",
        "100,60000,100,0,100,0,0",
        "3,1000,10,4,0,0,3334",
        "3,1000,10,5,2,900,2567",
        "1000000000000000,86400000,1000000000000000,1,0,0,86400000"
    })
    void the_time_until_the_reset_is_rounded_up(
            long rate, long per, long burst, long cost, long remaining, long wait, long expected) {
        assertThat(new RateLimitCall(rate, per, burst, cost).resetAfterMillis(remaining, wait))
                .isEqualTo(expected);
    }

    @Test
    void the_bucket_is_full_at_the_reset_and_not_one_token_earlier() {
        RateLimitCall limit = new RateLimitCall(7, MINUTE, 10, 3);
        for (long now = 0; now < 2 * MINUTE; now += 5_003) {
            Decision decision = call(limit, now);
            long reset = now + limit.resetAfterMillis(decision.remaining(), decision.waitMillis());

            assertThat(call(costing(0, limit), reset).remaining()).isEqualTo(10);
            assertThat(call(costing(0, limit), reset - (decision.isAdmitted() ? MINUTE / 7 + 2 : 2))
                            .remaining())
                    .isLessThan(10);
        }
    }

    @ParameterizedTest
    @CsvSource({"3,1000", "7,60000", "1000000,1000", "999983,7", "1000000000000000,3153600000000"})
    void a_greedy_caller_gets_exactly_the_burst_and_the_rate(long rate, long per) {
        RateLimitCall limit = new RateLimitCall(rate, per, rate, 0);
        long admitted = 0;
        for (int step = 0; step <= 70; step++) {
            long now = per * step / 7;
            long available = call(limit, now).remaining();
            assertThat(call(costing(available, limit), now).isAdmitted()).isTrue();
            assertThat(call(costing(1, limit), now).isAdmitted()).isFalse();
            admitted += available;
        }
        assertThat(admitted).isEqualTo(rate + 10 * rate);
    }

    @Test
    void a_peek_with_a_shorter_period_refills_nothing() {
        call(costing(10, TEN_A_MINUTE), 0);

        assertThat(call(new RateLimitCall(100, 1_000, 100, 0), 1).next()).isNull();

        assertThat(call(TEN_A_MINUTE, 2_000).isAdmitted()).isFalse();
    }

    @Test
    void a_refusal_and_a_peek_write_nothing() {
        assertThat(call(costing(0, TEN_A_MINUTE), 0))
                .extracting(Decision::remaining, Decision::next)
                .containsExactly(10L, null);
        call(costing(8, TEN_A_MINUTE), 0);

        assertThat(call(costing(3, TEN_A_MINUTE), 1_000))
                .extracting(Decision::remaining, Decision::waitMillis, Decision::next)
                .containsExactly(2L, 5_000L, null);
        assertThat(call(costing(0, TEN_A_MINUTE), 6_000))
                .extracting(Decision::remaining, Decision::isAdmitted, Decision::next)
                .containsExactly(3L, true, null);
    }

    @Test
    void an_idle_bucket_holds_no_more_than_its_burst() {
        call(TEN_A_MINUTE, 0);
        assertThat(call(TEN_A_MINUTE, 100 * MINUTE).remaining()).isEqualTo(9);
    }

    @Test
    void a_refusal_cuts_back_what_a_fast_clock_has_left() {
        call(TEN_A_MINUTE, Duration.ofDays(365).toMillis());

        Decision refused = call(TEN_A_MINUTE, 0);

        assertThat(refused.waitMillis()).isEqualTo(6_000);
        assertThat(refused.expiresMillis()).isEqualTo(START + MINUTE);
        assertThat(call(TEN_A_MINUTE, 6_000).isAdmitted()).isTrue();
    }

    @Test
    void clocks_that_take_turns_gain_nothing_from_their_difference() {
        RateLimitCall limit = new RateLimitCall(1, 1_000, 10, 1);
        assertThat(call(limit, 5_000).remaining()).isEqualTo(9);
        assertThat(call(costing(9, limit), 0).isAdmitted()).isTrue();

        assertThat(call(limit, 0))
                .extracting(Decision::waitMillis, Decision::next)
                .containsExactly(6_000L, null);
        assertThat(call(limit, 5_000).waitMillis()).isEqualTo(1_000);
    }

    @Test
    void another_rate_keeps_the_time_until_the_bucket_is_full_up_to_one_refill() {
        call(costing(5, TEN_A_MINUTE), 0);

        assertThat(call(new RateLimitCall(1_000, MINUTE, 1_000, 0), 0).remaining())
                .isEqualTo(500);
        assertThat(call(new RateLimitCall(10, 1_000, 10, 1), 0).waitMillis()).isEqualTo(100);
        assertThat(call(new RateLimitCall(10, 1_000, 10, 1), 1_000).remaining()).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "42",
                "1763846033123",
                "{\"rateLimit\":100}",
                "{\"rateLimit\":{\"atMs\":1,\"fullInMs\":\"1/0\"}}",
                "{\"rateLimit\":{\"atMs\":1,\"fullInMs\":\"1/1\"},\"mine\":true}"
            })
    void any_other_value_is_no_rate_limit(String text) {
        assertThat(TEN_A_MINUTE.decide(Value.text(text), START, MAX_SKEW)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "0,1s,1,1,must be between 1",
        "1000000000000001,1s,1,1,must be between 1",
        "1,0s,1,1,whole milliseconds",
        "1,-1s,1,1,whole milliseconds",
        "1,1.5ms,1,1,whole milliseconds",
        "1,36501d,1,1,whole milliseconds",
        "1,1s,0,0,must be between 1",
        "1,1s,1,-1,must not be negative",
        "5,1s,2,3,at most the burst of 2",
        "1,1d,36501,1,days to refill"
    })
    void a_limit_that_cannot_be_meant_is_refused(long rate, String per, long burst, long cost, String message) {
        assertThatThrownBy(() -> new RateLimitCall(rate, RateLimitCall.periodMillis("per", per), burst, cost))
                .isInstanceOf(KvorumException.class)
                .hasMessageContaining(message);
    }
}
