package io.kvorum.client;

import static io.kvorum.testing.Futures.await;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;

/** Reads a watch for a test. */
public final class HeardEvents {
    private final BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    private final Promise<Void> end = Promise.promise();

    public HeardEvents(WatchStream stream) {
        stream.exceptionHandler(end::fail).endHandler(end::complete).handler(events::add);
    }

    public WatchEvent next() {
        return FakeWatchNode.take(events);
    }

    /** Each is a type, and the key of those that have one: {@code "PUT a"}. */
    public void expect(String... expected) {
        Assertions.assertThat(Stream.generate(this::next)
                        .limit(expected.length)
                        .map(event -> event.type() + (event.key() == null ? "" : " " + event.key())))
                .containsExactly(expected);
    }

    public Future<Void> end() {
        return end.future();
    }

    public void expectEnd() {
        await(end());
        Assertions.assertThat(events).isEmpty();
    }
}
