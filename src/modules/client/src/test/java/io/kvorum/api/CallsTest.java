package io.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CallsTest {

    /** The answer to the read can overtake a caller that is preempted. The update then goes on outside the event loops. */
    @Test
    void an_update_works_when_its_read_is_answered_before_anybody_listens() {
        try (KvConnection connection = KvClient.connect(KvClientOptions.of("127.0.0.1:1"))) {
            CallRunner caller = new CallRunner(connection, (operation, took, failure) -> {}, Runnable::run);
            Conversion conversion = new Conversion(JacksonCodec.whenNeeded());
            Calls calls = new Calls(connection, readsAtOnce("a"), null, new Quorums(null, null), conversion, caller);

            assertThat(caller.await(calls.update("k", String.class, text -> text + "b", WriteOptions.DEFAULT)))
                    .isEqualTo("ab");
        }
    }

    @Test
    void the_function_of_a_cancelled_update_does_not_run() {
        CompletableFuture<String> stage = new CompletableFuture<>();
        ApplicationThread thread = ApplicationThread.of(Runnable::run, stage);
        assertThat(thread.run(() -> "ran")).isCompletedWithValue("ran");

        stage.cancel(false);
        assertThat(thread.run(() -> "ran")).isCancelled();
    }

    @SuppressWarnings("unchecked") // the second argument of updateAsync
    private static KvClient readsAtOnce(String text) {
        return (KvClient) Proxy.newProxyInstance(
                KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (proxy, method, arguments) -> {
                    var change = (Function<io.kvorum.version.Value, Future<io.kvorum.version.Value>>) arguments[1];
                    return change.apply(io.kvorum.version.Value.text(text));
                });
    }
}
