package io.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Against a socket that takes requests and never answers. */
@Timeout(120)
class FailuresIT {
    private final ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Kvorum kv = client(TestNode.PATIENCE);

    FailuresIT() throws IOException {}

    private Kvorum client(Duration timeout) {
        return Kvorum.builder()
                .endpoints("127.0.0.1:" + silent.getLocalPort())
                .timeout(timeout)
                .retryWrites(false)
                .connectTimeout(TestNode.PATIENCE)
                .build();
    }

    @AfterEach
    void close() throws IOException {
        silent.close();
        kv.close();
    }

    @Test
    void a_write_that_reached_no_node_is_not_applied_and_the_trace_shows_the_caller() throws IOException {
        silent.close();
        assertThatThrownBy(() -> kv.put("k", "v"))
                .isInstanceOf(UnavailableException.class)
                .hasStackTraceContaining(FailuresIT.class.getName());
        assertThatThrownBy(kv::health).isInstanceOf(UnavailableException.class);
    }

    @Test
    void an_optional_mirror_starts_empty_and_fills_when_a_node_appears(@TempDir Path directory) throws Exception {
        Mirror flags = kv.mirror(
                WatchOptions.prefix("flags/").timeout(Duration.ofMillis(1)).optional());
        CompletableFuture<String> changed = new CompletableFuture<>();
        flags.onChange((key, entry) -> changed.complete(key));
        assertThat(flags.asMap()).isEmpty();
        assertThat(flags.isCurrent()).isFalse();

        silent.close();
        try (TestNode node = new TestNode(directory, "http.port=" + silent.getLocalPort());
                Kvorum writer = node.client().build()) {
            writer.put("flags/gifts", true);
            assertThat(TestNode.result(changed)).isEqualTo("flags/gifts");
            await().atMost(TestNode.PATIENCE).until(flags::isCurrent);
        }
    }

    @Test
    void a_write_whose_answer_is_lost_is_unknown_and_never_false() throws Exception {
        CompletionStage<Boolean> written = kv.async().putIfAbsent("k", "v");
        request().close();
        assertThatThrownBy(() -> TestNode.result(written))
                .cause()
                .isInstanceOfSatisfying(UnknownOutcomeException.class, failure -> assertThat(failure.requestId())
                        .isPresent());
    }

    @Test
    void an_interrupt_leaves_a_write_unknown() throws Exception {
        assertThat(interrupted(client -> client.put("k", "v"))).isInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void an_interrupt_leaves_nothing_unknown_of_a_read() throws Exception {
        assertThat(interrupted(client -> client.get("k"))).isInstanceOf(UnavailableException.class);
    }

    @Test
    void a_thread_that_was_interrupted_before_sends_nothing() {
        Thread.currentThread().interrupt();
        Throwable thrown = catchThrowable(() -> kv.put("k", "v"));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(thrown).isInstanceOfSatisfying(UnavailableException.class, failure -> assertThat(failure.code())
                .isEqualTo("interrupted"));
    }

    @Test
    void threads_are_daemons_and_end_at_close() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Kvorum own = client(TestNode.PATIENCE);
        CompletionStage<?> write = own.async().put("k", "v");
        request().close();
        TestNode.result(write.exceptionally(lost -> null));
        // Netty's thread for the end of event loops is shared, and ends by itself a second after its last task.
        List<Thread> started = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread) && !thread.getName().startsWith("globalEventExecutor"))
                .toList();
        assertThat(started).isNotEmpty().allMatch(Thread::isDaemon);

        own.close();
        own.close();
        await().atMost(TestNode.PATIENCE)
                .untilAsserted(() -> assertThat(started).noneMatch(Thread::isAlive));
        assertThatThrownBy(() -> own.get("k"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("The client is closed");
        assertThatThrownBy(() -> TestNode.result(own.async().get("k"))).cause().hasMessage("The client is closed");
    }

    /** What the call throws when its thread is interrupted after the request has arrived. */
    private Throwable interrupted(Consumer<Kvorum> call) throws Exception {
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Thread caller = new Thread(() -> {
            Throwable failure = catchThrowable(() -> call.accept(kv));
            thrown.complete(
                    Thread.currentThread().isInterrupted() ? failure : new AssertionError("no longer interrupted"));
        });
        caller.start();
        Socket connection = request();
        try (connection) {
            caller.interrupt();
            return TestNode.result(thrown);
        }
    }

    private Socket request() throws IOException {
        Socket connection = silent.accept();
        assertThat(connection.getInputStream().read()).isPositive();
        return connection;
    }
}
