package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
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
    private final Counter counter = new KvCounter(
            amount -> counting.getAndAdd("counter:c", amount),
            function -> counting.getAndUpdate("counter:c", function));

    @Test
    void a_change_of_unknown_outcome_is_not_repeated() {
        cluster.plan(Fault.ANSWER_LOST);
        awaitFailure(counter.incrementAndGet(), UnknownOutcomeException.class);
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
        awaitFailure(overflow, ArithmeticException.class);
        assertThat(cluster.value()).isEqualTo(Value.json("8"));
    }

    @Test
    void an_add_of_unknown_outcome_is_not_repeated() {
        cluster.learnToAdd();
        a_change_of_unknown_outcome_is_not_repeated();
        assertThat(cluster.amounts()).containsExactly(1L);
    }

    @Test
    void amounts_that_wait_go_as_one_add() {
        cluster.learnToAdd();
        cluster.plan(Fault.ANSWER_LATE);
        List<Future<Long>> all =
                List.of(counter.addAndGet(5), counter.getAndAdd(10), counter.get(), counter.decrementAndGet());
        cluster.deliver();
        assertThat(await(Future.all(all)).list()).containsExactly(5L, 5L, 15L, 14L);
        assertThat(cluster.amounts()).containsExactly(5L, 9L);
    }

    @Test
    void an_overflow_on_the_way_fails_alone_although_the_whole_sum_fits() {
        cluster.learnToAdd();
        cluster.plan(Fault.ANSWER_LATE);
        counter.addAndGet(Long.MAX_VALUE);
        Future<Long> overflow = counter.incrementAndGet();
        Future<Long> last = counter.addAndGet(-2);
        cluster.deliver();
        awaitFailure(overflow, ArithmeticException.class);
        assertThat(await(last)).isEqualTo(Long.MAX_VALUE - 2);
    }

    @Test
    void it_counts_on_from_a_number_that_a_person_put_and_overwrites_nothing_else() {
        await(cluster.put("counter:c", "many"));
        assertThat(counter.incrementAndGet().cause()).hasMessageContaining("\"counter:c\" is not a 64-bit integer");
        await(cluster.put("counter:c", "41\n"));
        assertThat(await(counter.incrementAndGet())).isEqualTo(42);
    }
}
