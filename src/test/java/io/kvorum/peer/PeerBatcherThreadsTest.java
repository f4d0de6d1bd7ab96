package io.kvorum.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ManualClock;
import io.kvorum.testing.Threads;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The coordinator's loop sends while a scrape of the metrics looks at how much waits. */
class PeerBatcherThreadsTest {
    private static final int ROUNDS = 200_000;

    private final Queue<Promise<List<Future<String>>>> underWay = new ArrayDeque<>();
    private final ManualClock clock = new ManualClock();
    private final PeerBatcher<String, String> batcher = new PeerBatcher<>(
            (items, timeout) -> {
                Promise<List<Future<String>>> answer = Promise.promise();
                underWay.add(answer);
                return answer.future();
            },
            String::length,
            item -> false,
            new CallBacklog(() -> 1L << 40, () -> true).of(() -> true),
            PipelinePermits.ofLoop(),
            clock,
            Runnable::run,
            4,
            100);

    private void submit() {
        batcher.submit("item", clock.nanoTime() + Duration.ofHours(1).toNanos());
    }

    private void answerAll() {
        while (!underWay.isEmpty()) {
            underWay.remove().complete(List.of(Future.succeededFuture("answer")));
        }
    }

    @Test
    void a_scrape_sees_only_lengths_that_the_queue_had() throws InterruptedException {
        AtomicBoolean done = new AtomicBoolean();
        Threads.runConcurrently(2, number -> {
            if (number == 0) {
                for (int round = 0; round < ROUNDS; round++) {
                    submit();
                    submit();
                    submit();
                    answerAll();
                }
                done.set(true);
            } else {
                while (!done.get()) {
                    assertThat(batcher.waiting()).isBetween(0, 1);
                }
            }
        });
        assertThat(batcher.waiting()).isZero();
    }

    @Test
    @Tag("long")
    void what_waits_is_seen_by_other_threads() throws InterruptedException {
        submit();
        submit();
        Threads.assertVisible(
                () -> {
                    while (batcher.waiting() == 0) {}
                },
                this::submit);
    }
}
