package io.kvorum.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.NodeBus;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class CompactionWaitTest {
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private long waitedMillis;
    private Future<Boolean> lagging = Future.succeededFuture(true);

    private final class Storage implements Bus {
        @Override
        @SuppressWarnings("unchecked")
        public <A> Future<A> ask(String address, BusMessage<A> question, long timeoutMillis) {
            return (Future<A>) lagging;
        }

        @Override
        public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
            throw new UnsupportedOperationException();
        }
    }

    private Future<Void> begin() {
        Scheduler scheduler = (delayMillis, task) -> {
            waitedMillis += delayMillis;
            timers.add(task);
            return () -> timers.remove(task);
        };
        return CompactionWait.begin(new NodeBus(new Storage(), "node1"), scheduler);
    }

    @Test
    void a_batch_waits_until_compaction_has_caught_up() {
        Future<Void> wait = begin();
        timers.remove().run();
        assertThat(wait.isComplete()).isFalse();
        lagging = Future.succeededFuture(false);
        timers.remove().run();
        assertThat(wait.succeeded()).isTrue();
    }

    @Test
    void a_batch_waits_two_seconds_at_most() {
        Future<Void> wait = begin();
        for (int i = 0; i < 100 && !wait.isComplete(); i++) {
            timers.remove().run();
        }
        assertThat(waitedMillis).isEqualTo(2_000);
    }

    @Test
    void a_store_that_does_not_respond_holds_up_nothing() {
        lagging = Future.failedFuture("starting");
        assertThat(begin().succeeded()).isTrue();
    }
}
