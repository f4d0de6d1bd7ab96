package io.kvorum.client;

import io.kvorum.client.watch.WatchAnswers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running watch of a {@link KvConnection}. Its listener receives one event at a time, outside the event loops, and
 * may block. A slow listener misses intermediate states, so memory use stays bounded. Exceptions from the listener are
 * logged and do not end the watch. This class is thread-safe.
 */
public final class Watch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watch.class);
    /**
     * The number of events that may be queued for the listener. More than one, so that the two threads do not wait for
     * each other.
     */
    private static final int WINDOW = 16;

    private final WatchStream stream;
    private final Executor callbacks;
    private final Promise<Watch> begun = Promise.promise();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The last listener call that was queued, after which the next one runs. Confined to the stream's context. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    private volatile boolean closed;

    Watch(WatchStream stream, Executor callbacks) {
        this.stream = stream;
        this.callbacks = callbacks;
    }

    /**
     * Starts calling the listener.
     *
     * @param whenOver called after the last event, with the failure, or with null after a close
     * @return succeeds once the listener has received the first {@code SYNCED}
     */
    Future<Watch> start(Consumer<WatchEvent> listener, Consumer<Throwable> whenOver) {
        stream.pause()
                .exceptionHandler(failure -> inTurn(() -> end(failure, whenOver)))
                .endHandler(v -> {
                    closed = true;
                    inTurn(() -> end(null, whenOver));
                })
                .handler(event -> inTurn(() -> hand(event, listener)))
                .fetch(WINDOW);
        return begun.future();
    }

    private void inTurn(Runnable call) {
        last = last.handleAsync(
                (done, thrown) -> {
                    call.run();
                    return null;
                },
                callbacks);
    }

    private void hand(WatchEvent event, Consumer<WatchEvent> listener) {
        if (closed) {
            return;
        }
        try {
            listener.accept(event);
        } catch (RuntimeException | Error thrown) {
            LOG.warn("A watch listener threw an exception; the watch is still running", thrown);
        }
        if (event.type() == WatchEvent.Type.SYNCED) {
            begun.tryComplete(this);
        }
        stream.fetch(1);
    }

    private void end(Throwable failure, Consumer<Throwable> whenOver) {
        whenOver.accept(failure);
        if (failure == null) {
            begun.tryFail(WatchAnswers.passing("The connection was closed before the watch began", null));
            ended.complete(null);
        } else {
            if (!begun.tryFail(failure)) {
                LOG.warn("A watch has ended with an error. {}", failure.getMessage());
            }
            ended.completeExceptionally(failure);
        }
    }

    /**
     * Returns a stage that completes after the last call to the listener: normally if the watch or its connection was
     * closed, or with a {@link KvClientException} after a permanent failure.
     */
    public CompletionStage<Void> ended() {
        return ended.minimalCompletionStage();
    }

    /** Ends the watch without waiting for a running listener call. Closing again has no effect. */
    @Override
    public void close() {
        closed = true;
        stream.close();
    }
}
