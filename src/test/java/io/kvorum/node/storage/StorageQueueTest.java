package io.kvorum.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.StorageMessages;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.storage.table.Prefetcher;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.Versions;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StorageQueueTest {
    private static final int MAX_BYTES = 16 << 20;
    private static final int MAX_WAIT_MILLIS = 1_000;

    private final ManualClock clock = new ManualClock();
    private final List<BusMessage<?>> answered = new ArrayList<>();
    private final List<Runnable> prefetches = new ArrayList<>();
    private final Prefetcher prefetcher = new Prefetcher() {
        @Override
        public void keys(Collection<String> keys, Runnable then) {
            if (keys.contains("unreadable")) {
                throw new OutOfMemoryError();
            }
            prefetches.add(then);
        }

        @Override
        public void scan(Collection<String> keys, Runnable then) {
            prefetches.add(then);
        }
    };
    private final StorageQueue queue = queueOn((delayMillis, task) -> {
        task.run();
        return () -> {};
    });

    private StorageQueue queueOn(Scheduler loop) {
        return new StorageQueue(this::answer, prefetcher, loop, Runnable::run, clock, MAX_BYTES, MAX_WAIT_MILLIS);
    }

    private Future<?> answer(BusMessage<?> message) {
        if (message instanceof StorageMessages.PurgeExpired) {
            throw new IllegalStateException("broken");
        }
        answered.add(message);
        return Future.succeededFuture();
    }

    private static BusMessage<?> fetch(String... keys) {
        return new StorageMessages.Fetch(
                Stream.of(keys)
                        .map(key -> new StorageMessages.Wanted(key, null))
                        .toList(),
                1);
    }

    private static void assertOverloaded(Future<?> answer) {
        assertThat(answer.cause()).isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                .isEqualTo(FailureCode.OVERLOADED));
    }

    @Test
    void a_stalled_read_holds_up_only_the_questions_behind_it_on_their_keys() {
        List.of(fetch("a"), fetch("a", "b", "b"), fetch("b"), fetch("c")).forEach(queue::handle);

        prefetches.subList(1, 4).forEach(Runnable::run);
        assertThat(answered).containsExactly(fetch("c"));

        prefetches.get(0).run();
        assertThat(answered).containsExactly(fetch("c"), fetch("a"), fetch("a", "b", "b"), fetch("b"));
    }

    @Test
    void requests_that_arrive_together_share_a_scan_only_in_a_long_ascending_run() {
        List<Runnable> soon = new ArrayList<>();
        StorageQueue gathering = queueOn((delayMillis, task) -> {
            soon.add(task);
            return () -> {};
        });
        List<BusMessage<?>> run = IntStream.range(100, 100 + Prefetcher.MIN_SCANNED_KEYS)
                .<BusMessage<?>>mapToObj(number -> fetch("k" + number))
                .toList();
        run.forEach(gathering::handle);
        List.of(fetch("a"), fetch("k100", "z"), fetch("b")).forEach(gathering::handle);
        assertThat(soon).hasSize(1);
        soon.get(0).run();
        assertThat(prefetches).hasSize(4);

        prefetches.subList(1, 4).forEach(Runnable::run);
        assertThat(answered).containsExactly(fetch("a"), fetch("b"));

        answered.clear();
        prefetches.get(0).run();
        assertThat(answered).isEmpty();
        prefetches.subList(4, prefetches.size()).forEach(Runnable::run);
        assertThat(answered).containsAll(run).containsSubsequence(fetch("k100"), fetch("k100", "z"));
    }

    @Test
    void a_request_whose_prefetch_throws_runs_without_it() {
        queue.handle(fetch("unreadable"));
        assertThat(answered).containsExactly(fetch("unreadable"));
    }

    @Test
    void a_long_line_behind_a_failing_question_is_answered() {
        Future<?> failing = queue.handle(new StorageMessages.PurgeExpired("hot", null));
        for (int i = 1; i <= 20_000; i++) {
            queue.handle(fetch("hot"));
            prefetches.get(i).run();
        }

        prefetches.get(0).run();

        assertThat(failing.cause()).hasMessage("broken");
        assertThat(answered).hasSize(20_000);
    }

    @Test
    void pages_of_transfers_leave_half_of_the_queue_to_clients() {
        BusMessage<?> page =
                new StorageMessages.Receive(List.of(Versions.first("k", "a", 1, "v".repeat(MAX_BYTES / 2))));
        for (int round = 0; round < 2; round++) {
            queue.handle(fetch("before"));
            assertThat(queue.handle(page).failed()).isFalse();

            assertOverloaded(queue.handle(new StorageMessages.Receive(List.of(Versions.first("l", "a", 1, "v")))));
            assertThat(queue.handle(fetch("after")).failed()).isFalse();

            prefetches.forEach(Runnable::run);
            prefetches.clear();
        }
    }

    @Test
    void full_queue_and_long_wait_refuse_all_but_the_question_about_an_appended_write() {
        BusMessage<?> await = new StorageMessages.AwaitDurable("k", 1);
        Future<?> overdue = queue.handle(new StorageMessages.Write("k", Value.text("v".repeat(MAX_BYTES)), null));
        assertOverloaded(queue.handle(fetch("other")));
        queue.handle(await);

        clock.advanceMillis(MAX_WAIT_MILLIS + 1);
        prefetches.forEach(Runnable::run);

        assertOverloaded(overdue);
        assertThat(answered).containsExactly(await);
        assertThat(queue.handle(fetch("other")).failed()).isFalse();
    }
}
