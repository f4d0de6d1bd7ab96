package io.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class LocksIT extends OneNode {

    @Test
    void a_lock_keeps_others_out_until_it_is_closed_and_tokens_grow() {
        long first;
        try (FencedLock lock = kv.lock("report", LockOptions.DEFAULT.holder("Ada"))) {
            first = lock.token();
            assertThat(lock.isHeld()).isTrue();
            assertThat(kv.tryLock("report")).isEmpty();
            assertThatThrownBy(() -> kv.lock("report", LockOptions.DEFAULT.maxWait(Duration.ZERO)))
                    .isInstanceOf(LockHeldException.class)
                    .hasMessageContaining("Ada");
        }
        assertThat(kv.get("lock:report")).isEmpty();
        try (FencedLock lock = kv.tryLock("report").orElseThrow()) {
            assertThat(lock.token()).isGreaterThan(first);
        }
    }

    @Test
    void at_least_outlasts_a_close_but_not_a_close_now() {
        LockOptions hourly = LockOptions.DEFAULT.atLeast(HOUR);
        try (FencedLock failed = kv.lock("job", hourly)) {
            failed.closeNow();
        }
        kv.tryLock("job", hourly).orElseThrow().close();
        assertThat(kv.tryLock("job", hourly)).isEmpty();
    }

    @Test
    void a_detached_lock_outlives_its_client_and_is_attached_ahead_of_the_waiters() throws Exception {
        FencedLock former;
        String secret;
        try (Kvorum first = node.client().build();
                FencedLock lock = first.lock("seat", LockOptions.DEFAULT.holder("Ada"))) {
            former = lock;
            assertThatThrownBy(() -> lock.detach(Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
            secret = lock.detach(HOUR);
            assertThat(lock.isHeld()).isFalse();
            assertThatThrownBy(() -> lock.detach(HOUR)).isInstanceOf(IllegalStateException.class);
        }
        assertThat(kv.leader("seat")).contains("Ada");
        CompletionStage<FencedLock> waiter = kv.async().lock("seat", LockOptions.DEFAULT.maxWait(HOUR));

        try (FencedLock next = kv.attachLock("seat", secret).orElseThrow()) {
            assertThat(next.token()).isGreaterThan(former.token());
            assertThat(TestNode.result(kv.async().attachLock("seat", secret))).isEmpty();
            TestNode.result(former.closeAsync());
            assertThat(waiter.toCompletableFuture()).isNotDone();
        }
        TestNode.result(waiter).close();
        assertThat(former.lost().toCompletableFuture()).isNotDone();
    }

    @Test
    void only_the_detaching_reports_a_loss() {
        try (FencedLock lock = kv.lock("gone")) {
            kv.delete("lock:gone");
            assertThatThrownBy(() -> lock.detach(HOUR)).isInstanceOf(LockLostException.class);
        }
    }

    @Test
    void a_lock_whose_secret_reaches_nobody_is_released() {
        CompletableFuture<Runnable> completion = new CompletableFuture<>();
        try (Kvorum own = node.client().executor(completion::complete).build()) {
            own.lock("unsold").detachAsync(HOUR).toCompletableFuture().cancel(true);
            completion.join().run();
            await().atMost(TestNode.PATIENCE).until(() -> kv.leader("unsold").isEmpty());
        }
    }

    @Test
    void a_holder_hears_of_the_loss_on_a_thread_that_may_block() throws Exception {
        try (FencedLock lock = kv.lock("stolen")) {
            CompletionStage<String> told = lock.lost()
                    .thenApply(reason -> reason + kv.get("lock:stolen").orElse("."));
            assertThat(lock.extend(HOUR, Duration.ZERO)).isTrue();
            kv.delete("lock:stolen");

            assertThat(lock.extend(HOUR, Duration.ZERO)).isFalse();
            assertThat(TestNode.result(told)).endsWith("no longer exists.");
            assertThat(lock.isHeld()).isFalse();
            assertThatThrownBy(lock::close)
                    .isInstanceOf(LockLostException.class)
                    .hasMessageEndingWith("no longer exists");
        }
    }

    @Test
    void only_the_first_close_reports_a_loss_that_nobody_has_noticed() {
        FencedLock blocking = kv.lock("unnoticed");
        kv.delete("lock:unnoticed");
        FencedLock staged = kv.lock("unnoticed");
        kv.delete("lock:unnoticed");
        FencedLock failed = kv.lock("unnoticed");
        kv.delete("lock:unnoticed");

        assertThatThrownBy(blocking::close)
                .isInstanceOfSatisfying(
                        LockLostException.class, loss -> assertThat(loss.code()).isEqualTo("lock_lost"));
        assertThatThrownBy(staged.closeAsync().toCompletableFuture()::join).hasCauseInstanceOf(LockLostException.class);
        failed.closeNow();
        for (FencedLock lock : List.of(blocking, staged, failed)) {
            lock.close();
            assertThat(lock.closeAsync()).isCompleted();
        }
    }

    @Test
    void closing_the_client_loses_a_lock_and_keeps_others_out_of_the_work_that_may_still_run() throws Exception {
        FencedLock lock;
        try (Kvorum other = node.client().build()) {
            lock = other.lock("open");
        }
        assertThat(lock.isHeld()).isFalse();
        assertThat(TestNode.result(lock.lost())).contains("closed");
        assertThatThrownBy(lock::close).isInstanceOf(LockLostException.class).hasMessageEndingWith("was closed");
        assertThat(kv.tryLock("open")).isEmpty();
    }

    @Test
    void an_interrupted_holder_still_releases() {
        try (Kvorum other = node.client().build()) {
            FencedLock lock = other.lock("interrupted");
            Thread.currentThread().interrupt();
            lock.close();
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(kv.get("lock:interrupted")).isEmpty();
    }

    @Test
    void a_lock_that_nobody_waits_for_any_more_is_released() throws Exception {
        LockOptions patient = LockOptions.DEFAULT.maxWait(TestNode.PATIENCE);
        FencedLock first = kv.lock("queue");
        kv.async().lock("queue", patient).toCompletableFuture().cancel(true);
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Thread waiter = new Thread(() -> thrown.complete(catchThrowable(() -> kv.lock("queue", patient))));
        waiter.start();
        await().atMost(TestNode.PATIENCE).until(() -> waiter.getState() == Thread.State.WAITING);
        waiter.interrupt();
        assertThat(TestNode.result(thrown)).isInstanceOf(UnavailableException.class);

        first.close();
        try (FencedLock last = kv.lock("queue", patient)) {
            assertThat(last.isHeld()).isTrue();
        }
    }

    @Test
    void a_cancellation_or_an_interrupt_ends_the_wait_while_the_lock_is_still_held() throws Exception {
        BlockingQueue<Optional<Throwable>> ends = new LinkedBlockingQueue<>();
        LockOptions endless = LockOptions.DEFAULT.maxWait(HOUR);
        try (FencedLock holder = kv.lock("left");
                Kvorum other = node.client()
                        .listener((call, duration, failure) -> ends.add(Optional.ofNullable(failure)))
                        .build()) {
            Thread waiter = new Thread(new FutureTask<>(() -> other.lock("left", endless)));
            waiter.start();
            await().atMost(TestNode.PATIENCE).until(() -> waiter.getState() == Thread.State.WAITING);
            waiter.interrupt();
            assertThat(TestNode.next(ends)).containsInstanceOf(UnavailableException.class);

            other.async().lock("left", endless).toCompletableFuture().cancel(true);
            assertThat(TestNode.next(ends)).containsInstanceOf(CancellationException.class);
            assertThat(holder.isHeld()).isTrue();
        }
    }

    @Test
    void a_lock_that_nobody_got_keeps_nobody_out_for_its_at_least() {
        LockOptions hourly = LockOptions.DEFAULT.atLeast(HOUR).maxWait(TestNode.PATIENCE);
        FencedLock first = kv.lock("abandoned");
        kv.async().lock("abandoned", hourly).toCompletableFuture().cancel(true);
        kv.async().tryLock("abandoned", hourly).toCompletableFuture().cancel(true);
        first.close();

        try (FencedLock last = kv.lock("abandoned", LockOptions.DEFAULT.maxWait(TestNode.PATIENCE))) {
            assertThat(last.isHeld()).isTrue();
        }
    }

    @Test
    void closing_a_lock_waits_for_the_release_in_the_listener_of_an_election_too() throws Exception {
        CompletableFuture<Boolean> wasReleased = new CompletableFuture<>();
        Watch watch = kv.watchLeader("nobody", leader -> {
            FencedLock lock = kv.lock("inner");
            lock.close();
            wasReleased.complete(lock.closeAsync().toCompletableFuture().isDone());
        });
        try (watch) {
            assertThat(TestNode.result(wasReleased)).isTrue();
        }
    }

    @Test
    void the_lead_passes_on_when_the_client_of_the_leader_closes() throws Exception {
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        BlockingQueue<Optional<String>> leaders = new LinkedBlockingQueue<>();
        Kvorum first = node.client().build();
        first.campaign("boss", LockOptions.DEFAULT.holder("a"), listener("a", first, told));
        assertThat(TestNode.next(told)).isEqualTo("a elected");
        Watch watch = kv.watchLeader("boss", leaders::add);
        assertThat(TestNode.next(leaders)).contains("a");
        watch.close();
        TestNode.result(watch.ended());

        try (Candidate second = kv.campaign("boss", LockOptions.DEFAULT.holder("b"), listener("b", kv, told))) {
            first.close();
            assertThat(List.of(TestNode.next(told), TestNode.next(told))).containsExactly("a revoked", "b elected");
            assertThat(second.isLeader()).isTrue();
            assertThat(kv.leader("boss")).contains("b");
        }
        assertThat(told).containsExactly("b revoked");
        assertThat(kv.leader("boss")).isEmpty();
    }

    @Test
    void a_listener_may_close_its_own_client() throws Exception {
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        Kvorum own = node.client().build();
        own.campaign("quitter", new LeaderListener() {
            @Override
            public void elected(long token) {
                own.close();
            }

            @Override
            public void revoked(String reason) {
                told.add("revoked");
            }
        });
        assertThat(TestNode.next(told)).isEqualTo("revoked");
        await().atMost(TestNode.PATIENCE).until(() -> kv.leader("quitter").isEmpty());
    }

    /** It blocks on the client, as the listeners of applications do. */
    private static LeaderListener listener(String name, Kvorum client, BlockingQueue<String> told) {
        return new LeaderListener() {
            @Override
            public void elected(long token) {
                told.add(client.put("told", name + " elected").text());
            }

            @Override
            public void revoked(String reason) {
                told.add(client.put("told", name + " revoked").text());
            }
        };
    }

    @Test
    void a_leader_that_works_inside_elected_is_stopped_and_makes_way() {
        CompletableFuture<String> revoked = new CompletableFuture<>();
        try (Candidate busy = kv.campaign("busy", new LeaderListener() {
            @Override
            public void elected(long token) {
                revoked.join();
            }

            @Override
            public void revoked(String reason) {
                revoked.complete(reason);
            }
        })) {
            await().atMost(TestNode.PATIENCE).until(busy::isLeader);
        }
        await().atMost(TestNode.PATIENCE)
                .until(() -> revoked.isDone() && kv.leader("busy").isEmpty());
    }
}
