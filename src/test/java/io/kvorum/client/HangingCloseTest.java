package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.command.CommandSession;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.testing.FreePorts;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whoever owns a Vert.x gets past a close that never completes. */
@Tag("long")
class HangingCloseTest {
    private static void assertReturns(Vertx vertx, Runnable close) {
        Promise<Void> released = Promise.promise();
        VertxContexts.addCloseHook(vertx, closed -> released.future().onComplete(closed));
        try {
            assertThat(CompletableFuture.runAsync(close)).succeedsWithin(Duration.ofMinutes(1));
        } finally {
            released.complete();
        }
    }

    @Test
    void a_command_ends() {
        CommandSession session = new CommandSession();
        assertReturns(session.vertx(), session::close);
    }

    @Test
    void a_connection_closes() {
        KvConnection connection = KvClient.connect(
                KvClientOptions.of("127.0.0.1:" + FreePorts.allocate(1).get(0)));
        assertReturns(connection.vertx(), connection::close);
    }
}
