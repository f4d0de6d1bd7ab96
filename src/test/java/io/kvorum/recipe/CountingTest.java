package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.shareddata.Counter;
import java.util.List;
import org.junit.jupiter.api.Test;

class CountingTest {
    private final MemoryKvClient cluster = new MemoryKvClient(() -> 1);
    private final Counting counting = new Counting(cluster);
    private final Counter counter = new KvCounter(function -> counting.getAndUpdate("counter:c", function));

    @Test
    void a_change_of_unknown_outcome_is_not_repeated() {
        cluster.plan(Fault.ANSWER_LOST);
        failure(counter.incrementAndGet(), UnknownOutcomeException.class);
        assertThat(await(counter.get())).isOne();
    }

    @Test
    void changes_that_wait_share_a_write_and_an_overflow_fails_alone() {
        cluster.plan(Fault.ANSWER_LATE, Fault.NONE, Fault.ANSWER_LOST);
        Future<Long> first = counter.addAndGet(5);
        Future<Long> overflow = counter.addAndGet(Long.MAX_VALUE);
        List<Future<?>> all = List.of(
                first,
                counter.getAndIncrement(),
                counter.compareAndSet(5, 0),
                counter.compareAndSet(6, 9),
                counter.decrementAndGet());
        cluster.deliver();
        assertThat(await(Future.all(all)).list()).containsExactly(5L, 5L, false, true, 8L);
        failure(overflow, ArithmeticException.class);
        assertThat(cluster.value()).isEqualTo(Value.json("8"));
    }

    @Test
    void it_counts_on_from_a_number_that_a_person_put_and_overwrites_nothing_else() {
        await(cluster.put("counter:c", "many"));
        assertThat(counter.incrementAndGet().cause()).hasMessageContaining("\"counter:c\" holds no whole number");
        await(cluster.put("counter:c", "41\n"));
        assertThat(await(counter.incrementAndGet())).isEqualTo(42);
    }
}
