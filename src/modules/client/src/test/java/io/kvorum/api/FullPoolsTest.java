package io.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.kvorum.runtime.ThreadBridge;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whatever a callback may wait for still happens when blocked callbacks have taken every thread of their pool. */
@Timeout(60)
class FullPoolsTest {
    private static final int THREADS_OF_A_POOL = 512;

    private static TestNode node;

    private final KvConnection connection =
            KvClient.connect(KvClientOptions.of("127.0.0.1:" + node.port()).timeout(TestNode.PATIENCE));
    private final ThreadBridge bridge = ThreadBridge.of(connection.vertx());
    private final List<String> reported = new CopyOnWriteArrayList<>();
    private final CallRunner caller =
            new CallRunner(connection, (call, took, failure) -> reported.add(call), Runnable::run);
    private final Calls calls = new Calls(
            connection,
            connection.client(),
            null,
            new Quorums(null, null),
            new Conversion(JacksonCodec.whenNeeded()),
            caller);
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

    /** One task for each full pool, which shows that the pool runs nothing more. */
    private final List<CompletableFuture<Void>> queued = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = new TestNode(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void close() {
        boolean wereFull = queued.stream().noneMatch(CompletableFuture::isDone);
        unblocked.complete(null);
        caller.close();
        assertThat(wereFull).isTrue();
    }

    private void fill(Supplier<Executor> pool) throws Exception {
        CompletableFuture<Void> full = new CompletableFuture<>();
        block(pool, THREADS_OF_A_POOL, full);
        TestNode.result(full);
        queued.add(CompletableFuture.runAsync(() -> {}, pool.get()));
    }

    /** Each task submits the next, because a pool grows at once only for the child of a running task. */
    private void block(Supplier<Executor> pool, int threads, CompletableFuture<Void> full) {
        pool.get().execute(() -> {
            if (threads == 1) {
                full.complete(null);
            } else {
                block(pool, threads - 1, full);
            }
            unblocked.join();
        });
    }

    @Test
    void closing_a_lock_needs_no_thread_of_any_pool_and_is_reported_once() throws Exception {
        fill(bridge::stages);
        fill(bridge::listeners);
        fill(bridge::notices);
        FencedLock lock = caller.await(calls.lock("closed", LockOptions.DEFAULT));
        CompletionStage<Void> early = lock.closeAsync();

        lock.close();

        assertThat(connection.get("lock:closed").found()).isFalse();
        assertThat(lock.closeAsync()).isCompleted();
        assertThat(queued).noneMatch(CompletableFuture::isDone);
        queued.clear();
        unblocked.complete(null);
        TestNode.result(early);
        assertThat(reported).containsExactly("lock", "unlock");
    }

    @Test
    void neither_stages_nor_listeners_delay_the_news_of_a_lost_lock() throws Exception {
        fill(bridge::stages);
        fill(bridge::listeners);
        FencedLock lock = caller.await(calls.lock("lost", LockOptions.DEFAULT));
        connection.delete("lock:lost");

        assertThat(lock.extend(Duration.ofHours(1), Duration.ZERO)).isFalse();
        assertThat(TestNode.result(lock.lost())).contains("no longer exists");
    }

    @Test
    void a_blocking_watch_or_mirror_starts_without_a_thread_for_stages() throws Exception {
        fill(bridge::stages);
        fill(bridge::notices);

        caller.await(calls.watch(WatchOptions.prefix("w"), event -> {})).close();
        caller.await(calls.mirror(WatchOptions.prefix("m"))).close();

        assertThat(reported).containsExactly("watch", "mirror");
    }

    @Test
    void a_stage_completes_without_a_thread_for_listeners() throws Exception {
        fill(bridge::listeners);
        fill(bridge::notices);

        assertThat(TestNode.result(caller.stage(calls.get("none", String.class))))
                .isEmpty();
    }

    @Test
    void an_interrupt_ends_the_wait_for_a_watch_whose_listener_has_no_thread() throws Exception {
        fill(bridge::listeners);
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Thread waiter = new Thread(() -> thrown.complete(
                catchThrowable(() -> caller.await(calls.watch(WatchOptions.prefix("i"), event -> {})))));
        waiter.start();
        await().atMost(TestNode.PATIENCE).until(() -> waiter.getState() == Thread.State.WAITING);

        waiter.interrupt();

        assertThat(TestNode.result(thrown))
                .isInstanceOfSatisfying(UnavailableException.class, failure -> assertThat(failure.code())
                        .isEqualTo("interrupted"));
    }
}
