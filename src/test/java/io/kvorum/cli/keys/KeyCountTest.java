package io.kvorum.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.CliTest;
import io.kvorum.cli.command.CommandSession;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import io.kvorum.testing.ManualClock;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyCountTest extends CliTest {
    private long countThatFailsAfter(long millis) {
        ManualClock clock = new ManualClock();
        try (CommandSession session = new CommandSession()) {
            KvClient real = KvClient.http(session.vertx(), KvClientOptions.of(node.endpoint()));
            KvClient client = (KvClient) Proxy.newProxyInstance(
                    KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (proxy, method, args) -> {
                        if (!method.getName().equals("count")) {
                            return method.invoke(real, args);
                        }
                        clock.advanceMillis(millis);
                        return Future.failedFuture(
                                Exceptions.unavailable(Failure.of(FailureCode.UNAVAILABLE, "No response")));
                    });
            return KeyCount.of(session, client, "user:", false, clock);
        }
    }

    @Test
    void a_count_that_times_out_goes_on_by_pages_and_one_that_is_refused_fails() {
        List.of("user:1", "user:2", "other").forEach(key -> node.store(key, "v"));
        assertThat(countThatFailsAfter(600_000)).isEqualTo(2);
        assertThatThrownBy(() -> countThatFailsAfter(5_000)).isInstanceOf(UnavailableException.class);
    }
}
