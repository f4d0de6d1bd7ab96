package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.OneNode;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class KvConnectionTest {
    @TempDir
    private static Path directory;

    @RegisterExtension
    static final OneNode NODE = new OneNode(() -> directory);

    private final KvConnection kv = KvClient.connect(NODE.options());

    @AfterEach
    void close() {
        kv.close();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return await(Future.fromCompletionStage(stage));
    }

    @Test
    void blocking_calls_return_answers_and_throw_failures_unwrapped() {
        String etag = kv.putIfAbsent("b", "1").etag();
        assertThatThrownBy(() -> kv.putIfAbsent("b", "2")).isInstanceOf(ConditionFailedException.class);
        kv.replace("b", etag, "3");
        assertThat(kv.update("b", old -> Value.text(old.asText() + "4"))).isEqualTo(Value.text("34"));
        kv.remove("b", kv.expire("b", Duration.ofHours(1)).etag());
        assertThat(kv.count("b")).isZero();
    }

    @Test
    void stages_do_the_same() {
        AsyncKvConnection async = kv.async();
        String etag = join(async.putIfAbsent("s", "1")).etag();
        Throwable refusal = join(async.putIfAbsent("s", "2").handle((none, thrown) -> thrown));
        assertThat(refusal).isInstanceOf(ConditionFailedException.class);
        join(async.replace("s", etag, "3"));
        assertThat(join(async.update("s", old -> Value.text(old.asText() + "4"))))
                .isEqualTo(Value.text("34"));
        join(async.remove("s", join(async.expire("s", Duration.ofHours(1))).etag()));
        assertThat(join(async.count("s"))).isZero();
    }

    @Test
    void a_stage_may_block_and_an_event_loop_may_not() {
        Promise<String> key = Promise.promise();
        CompletionStage<GetResult> read = kv.async().stage(key.future()).thenApply(kv::get);
        kv.vertx().runOnContext(now -> key.complete("none"));
        assertThat(join(read).found()).isFalse();
        Executor eventLoop = task -> kv.vertx().runOnContext(now -> task.run());
        assertThatThrownBy(() -> join(CompletableFuture.supplyAsync(() -> kv.get("k"), eventLoop)))
                .hasMessageContaining("not allowed on an event loop");
    }

    @Test
    void an_interrupted_thread_stays_so_and_does_not_know_the_outcome() {
        Promise<Void> answer = Promise.promise();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> kv.await(answer.future())).isInstanceOf(UnknownOutcomeException.class);
        assertThat(Thread.interrupted()).isTrue();
        answer.complete();
    }

    @Test
    void close_lets_requests_finish_ends_the_threads_and_refuses_more() throws InterruptedException {
        Thread loop = kv.await(
                Future.<Thread>future(told -> kv.vertx().runOnContext(now -> told.complete(Thread.currentThread()))));
        assertThat(loop.isDaemon()).isTrue();
        CompletionStage<PutResult> last = kv.async().put("last", "words");
        kv.close();
        assertThat(join(last).etag()).isNotNull();
        loop.join(60_000);
        assertThat(loop.isAlive()).isFalse();
        assertThatThrownBy(() -> kv.get("last")).hasMessageContaining("is closed");
        assertThatThrownBy(() -> join(kv.async().get("last"))).hasMessageContaining("is closed");
    }

    @Test
    void close_leaves_nobody_waiting() {
        KvConnection hasty = KvClient.connect(NODE.options().timeout(Duration.ofMillis(1)));
        CompletionStage<Object> never = hasty.async().stage(Promise.promise().future());
        hasty.close();
        assertThatThrownBy(() -> join(never)).isInstanceOf(UnknownOutcomeException.class);
    }
}
