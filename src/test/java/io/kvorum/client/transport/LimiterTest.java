package io.kvorum.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.AddOptions;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.testing.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls with a timeout of five seconds, in virtual time. The node serves them in turn, also after their callers have gone. */
class LimiterTest {
    private static final long TIMEOUT_MILLIS = 5000;
    private static final int WAIT_QUEUE = 10_000;
    private static final KvRequest ADD = KvRequest.add("key", 1, AddOptions.DEFAULT);

    private final VirtualTime time = new VirtualTime();
    private final Limiter limiter = new Limiter(
            KvClientOptions.of("127.0.0.1:1").waitQueue(WAIT_QUEUE), time.scheduler(), time.clock()::nanoTime);

    /** How many calls the node serves in a second. */
    private double capacity = 20_000;

    /** What a link or a disk adds to each call, however many there are. */
    private long delayMillis = 1;

    private double busyUntil = (double) now();

    private enum Outcome {
        SERVED,
        UNKNOWN,
        REFUSED,
        SHED,
        QUEUE_FULL
    }

    private final class Call implements Limiter.Call {
        final long beganAt = now();
        final Limiter.Ticket ticket = limiter.ticketFor(this);
        long heldMillis = -1;
        long tookMillis;
        Outcome outcome;

        Call enter(boolean isUrgent) {
            time.scheduler().after(TIMEOUT_MILLIS, () -> end(ticket.isHeld() ? refusal() : Outcome.UNKNOWN));
            ticket.enter(isUrgent);
            return this;
        }

        @Override
        public KvRequest request() {
            return ADD;
        }

        @Override
        public long elapsedMillis() {
            return now() - beganAt;
        }

        @Override
        public long remainingMillis() {
            return TIMEOUT_MILLIS - elapsedMillis();
        }

        @Override
        public void admitted() {
            heldMillis = elapsedMillis();
            busyUntil = Math.max(busyUntil, (double) now()) + 1000 / capacity;
            time.scheduler().after((long) busyUntil - now() + delayMillis, () -> end(Outcome.SERVED));
        }

        @Override
        public void tooLate() {
            end(refusal());
        }

        @Override
        public void queueFull() {
            end(Outcome.QUEUE_FULL);
        }

        private Outcome refusal() {
            return ticket.isInOverload() ? Outcome.SHED : Outcome.REFUSED;
        }

        private void end(Outcome how) {
            if (outcome == null) {
                outcome = how;
                tookMillis = elapsedMillis();
                if (how == Outcome.SERVED) {
                    ticket.served();
                }
                ticket.leave();
            }
        }
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(time.clock().nanoTime());
    }

    private List<Call> burst(int count) {
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            calls.add(new Call().enter(false));
        }
        return calls;
    }

    private List<Call> offer(int perSecond, int seconds) {
        List<Call> calls = new ArrayList<>();
        for (int tick = 0; tick < 100 * seconds; tick++) {
            calls.addAll(burst(perSecond / 100));
            time.advance(10);
        }
        return calls;
    }

    private long count(List<Call> calls, Outcome outcome) {
        time.advance(TIMEOUT_MILLIS);
        return calls.stream().filter(call -> call.outcome == outcome).count();
    }

    @Test
    void at_four_times_the_capacity_the_node_works_only_for_callers_that_still_wait() {
        capacity = 200;

        List<Call> calls = offer(800, 20);

        assertThat(count(calls, Outcome.UNKNOWN)).isZero();
        assertThat(count(calls, Outcome.SERVED)).isGreaterThanOrEqualTo(20 * 200);
        assertThat(count(calls, Outcome.SHED)).isGreaterThan(calls.size() / 2);
    }

    @Test
    void after_a_nodes_refusals_a_call_is_sent_only_with_half_of_its_timeout_left() {
        capacity = 10;
        Call refused = new Call();
        IntStream.range(0, 6).forEach(refusal -> refused.ticket.overloaded());

        List<Call> calls = burst(200);

        assertThat(count(calls, Outcome.SERVED)).isPositive();
        assertThat(calls).allMatch(call -> call.heldMillis <= TIMEOUT_MILLIS / 2);
    }

    @Test
    void a_bulk_load_whose_calls_wait_for_most_of_their_time_loses_none() {
        capacity = 1000;
        offer(100, 1);
        burst(3500);

        assertThat(count(offer(1000, 10), Outcome.SERVED)).isEqualTo(10_000);
    }

    @Test
    void all_calls_succeed_again_two_seconds_after_an_overload() {
        capacity = 400;
        offer(1600, 10);
        offer(100, 2);

        assertThat(count(offer(100, 2), Outcome.SERVED)).isEqualTo(200);
    }

    @Test
    void awaited_bursts_are_no_overload() {
        delayMillis = 450;
        for (int wave = 0; wave < 5; wave++) {
            Call last = burst(5000).get(4999);
            while (last.outcome == null) {
                assertThat(last.ticket.isInOverload()).isFalse();
                time.advance(10);
            }
        }
    }

    @Test
    void an_urgent_call_passes_the_backlog() {
        capacity = 200;
        offer(800, 5);

        Call urgent = new Call().enter(true);

        assertThat(count(List.of(urgent), Outcome.SERVED)).isOne();
        assertThat(urgent.heldMillis).isZero();
    }

    /** The last column is what the burst takes if only the connections limit it. */
    @ParameterizedTest
    @CsvSource({"2500, 1, 4001", "20000, 1, 501", "20000, 600, 3100", "20000, 900, 4600"})
    void a_burst_of_10000_calls_is_served_without_delay(int perSecond, long linkMillis, long tookMillis) {
        capacity = perSecond;
        delayMillis = linkMillis;

        List<Call> calls = burst(10_000);

        assertThat(count(calls, Outcome.SERVED)).isEqualTo(10_000);
        assertThat(calls.get(9_999).tookMillis).isLessThanOrEqualTo(tookMillis);
    }

    @Test
    void a_burst_that_has_lowered_the_limit_may_still_use_all_of_its_time() {
        capacity = 2050;
        offer(100, 1);

        assertThat(count(burst(10_000), Outcome.SERVED)).isEqualTo(10_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_burst_outlasts_a_node_that_is_cold_or_frozen_for_three_seconds(boolean isWarm) {
        if (isWarm) {
            offer(100, 1);
        }
        busyUntil = now() + 3000.0;

        assertThat(count(burst(10_000), Outcome.SERVED)).isEqualTo(10_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {240, 480, 900})
    void no_call_is_held_when_the_disk_is_throttled(long diskMillis) {
        offer(1000, 1);
        delayMillis = diskMillis;

        assertThat(offer(1000, 5)).allMatch(call -> call.heldMillis == 0);
    }

    @Test
    void one_slow_call_of_a_quiet_client_holds_back_no_burst() {
        offer(100, 1);
        delayMillis = 1500;
        assertThat(count(burst(1), Outcome.SERVED)).isOne();

        assertThat(burst(2048)).allMatch(call -> call.heldMillis == 0);
    }

    @Test
    void no_call_is_held_on_a_very_long_link() {
        delayMillis = 1500;

        assertThat(offer(1000, 5)).allMatch(call -> call.heldMillis == 0);
    }

    @Test
    void a_lowered_limit_accepts_as_many_calls_as_the_highest() {
        capacity = 200;
        burst(400);
        time.advance(TIMEOUT_MILLIS);

        assertThat(count(burst(WAIT_QUEUE + 32 * Outbox.MAX_CALLS + 1), Outcome.QUEUE_FULL))
                .isOne();
    }
}
