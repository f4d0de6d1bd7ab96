package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClient;
import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.UnavailableException;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The waiters of one program, in virtual time and with a client that cannot queue. */
class LockQueueTest {
    private static final long FOR_EVER = Long.MAX_VALUE;

    private final VirtualTime time = new VirtualTime();
    private final MemoryKvClient cluster = new MemoryKvClient(() -> time.clock().wallMillis());
    private final Random random = new Random(Seeds.seed());
    private int requests;
    private int timesUnused;
    private final LockQueue queue = queue(counting(), () -> timesUnused++);
    private final LockQueue otherProgram = queue(cluster, () -> {});

    private LockQueue queue(KvClient client, Runnable whenUnused) {
        Loop loop = new Loop(client, time.clock(), time.scheduler(), random::nextLong);
        return new LockQueues(loop, whenUnused).of("job");
    }

    private KvClient counting() {
        return (KvClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KvClient.class}, (proxy, method, arguments) -> {
                    requests++;
                    return method.invoke(cluster, arguments);
                });
    }

    private static Future<Lease> take(LockQueue from, long waitMillis) {
        return from.take(LockOptions.DEFAULT.holder("Ada").maxWait(Duration.ofMillis(waitMillis)));
    }

    private Lease taken(LockQueue from) {
        Future<Lease> lease = take(from, 0);
        time.runDue();
        return await(lease);
    }

    @Test
    void waiters_get_the_lock_in_order_without_delay_for_two_requests_each() {
        List<Integer> served = new ArrayList<>();
        IntStream.range(0, 2000).forEach(number -> take(queue, FOR_EVER).onSuccess(lease -> {
            served.add(number);
            time.scheduler().soon(lease::release);
        }));
        time.runDue();
        assertThat(served).isEqualTo(IntStream.range(0, 2000).boxed().toList());
        assertThat(requests).isEqualTo(2 * 2000);
        time.advance(LockQueue.LINGER_MILLIS);
        assertThat(timesUnused).isOne();
        assertThat(time.pendingTimers()).isZero();
    }

    @Test
    void only_the_first_asks_while_another_program_has_the_lock() {
        taken(otherProgram);
        List<Future<Lease>> waiters =
                Stream.generate(() -> take(queue, 2000)).limit(2000).toList();
        time.advance(2000);
        assertThat(waiters).allMatch(waiter -> waiter.cause() instanceof LockHeldException);
        assertThat(requests).isLessThan(30);
        time.advance(LockQueue.LINGER_MILLIS);
        assertThat(timesUnused).isOne();
    }

    @Test
    void each_waiter_gives_up_at_its_own_time_and_the_rest_move_up() {
        Lease holder = taken(queue);
        Future<Lease> first = take(queue, 200);
        Future<Lease> second = take(queue, 100);
        Future<Lease> third = take(queue, FOR_EVER);
        time.advance(100);
        assertThat(second.cause()).hasMessage("The lock \"job\" is held by Ada");
        assertThat(first.isComplete()).isFalse();
        time.advance(100);
        assertThat(first.failed()).isTrue();
        holder.release();
        time.runDue();
        assertThat(third.succeeded()).isTrue();
    }

    @Test
    void a_waiter_behind_the_first_is_told_that_the_cluster_is_away() {
        cluster.otherwise(() -> Fault.REFUSED);
        Future<Lease> patient = take(queue, FOR_EVER);
        Future<Lease> impatient = take(queue, 0);
        time.advance(5000);
        assertThat(impatient.cause()).isInstanceOf(UnavailableException.class);
        cluster.otherwise(() -> Fault.NONE);
        time.advance(Loop.LONGEST_BACKOFF_MILLIS);
        assertThat(patient.succeeded()).isTrue();
    }

    @Test
    void a_waiter_without_time_stays_until_the_first_has_an_answer() {
        cluster.plan(Fault.ANSWER_LATE);
        take(queue, 0);
        Future<Lease> second = take(queue, 0);
        time.advance(10);
        assertThat(second.isComplete()).isFalse();
        cluster.deliver();
        assertThat(second.cause()).isInstanceOf(LockHeldException.class);
    }

    @Test
    void a_holder_that_never_releases_its_deleted_lock_holds_nobody_up() {
        taken(queue);
        Future<Lease> next = take(queue, FOR_EVER);
        await(cluster.delete("lock:job"));
        time.advance(Loop.LONGEST_BACKOFF_MILLIS);
        assertThat(next.succeeded()).isTrue();
    }
}
