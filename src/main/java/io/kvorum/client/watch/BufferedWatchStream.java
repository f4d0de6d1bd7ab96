package io.kvorum.client.watch;

import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchStream;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.VertxNetty;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * A stream that delivers the events of a {@link WatchFailover} with back pressure. It requests more events only when
 * all earlier ones have been consumed.
 */
public final class BufferedWatchStream implements WatchStream, Closeable {
    private final Context context;
    private final WatchFailover source;
    private final Consumer<WatchStream> whenOver;

    // The following fields are confined to the context.
    private final Deque<WatchEvent> waiting = new ArrayDeque<>();
    private Handler<WatchEvent> handler;
    private Handler<Void> endHandler;
    private Handler<Throwable> exceptionHandler;
    private long demand = Long.MAX_VALUE;
    private boolean asking;
    private boolean delivering;
    private Throwable failure;
    private boolean told;

    /** Volatile, so that no further event is delivered once another thread has closed the stream. */
    private volatile boolean closed;

    /** Creates a stream, which passes itself to {@code whenOver} when it has failed or been closed. */
    public BufferedWatchStream(Vertx vertx, WatchFailover source, Consumer<WatchStream> whenOver) {
        this.context = vertx.getOrCreateContext();
        this.source = source;
        this.whenOver = whenOver;
    }

    /** Makes the stream close with the verticle or Vert.x instance that created it, as its timers do. */
    void closeWithContext() {
        VertxContexts.addCloseHook(context, this);
    }

    @Override
    public WatchStream handler(Handler<WatchEvent> each) {
        return then(() -> handler = each);
    }

    @Override
    public WatchStream endHandler(Handler<Void> end) {
        return then(() -> endHandler = end);
    }

    @Override
    public WatchStream exceptionHandler(Handler<Throwable> failed) {
        return then(() -> exceptionHandler = failed);
    }

    @Override
    public WatchStream pause() {
        return then(() -> demand = 0);
    }

    @Override
    public WatchStream resume() {
        return fetch(Long.MAX_VALUE);
    }

    @Override
    public WatchStream fetch(long amount) {
        if (amount < 0) {
            throw new IllegalArgumentException("The number of events to fetch must not be negative, got " + amount);
        }
        return then(() -> demand = demand + amount < 0 ? Long.MAX_VALUE : demand + amount);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            then(this::release);
        }
    }

    @Override
    public void close(Completable<Void> completion) {
        close();
        context.runOnContext(v -> completion.succeed());
    }

    private void release() {
        waiting.clear();
        source.close();
        VertxContexts.removeCloseHook(context, this);
        whenOver.accept(this);
    }

    private WatchStream then(Runnable change) {
        if (VertxContexts.isRunningOn(context)) {
            change.run();
            deliver();
        } else if (!VertxNetty.eventLoop(context).isShuttingDown()) {
            context.runOnContext(v -> {
                change.run();
                deliver();
            });
        }
        return this;
    }

    /** Delivers events as far as there is demand. A handler may call any method of the stream meanwhile. */
    private void deliver() {
        if (delivering) {
            return;
        }
        delivering = true;
        while (!closed && handler != null && demand > 0 && !(waiting.isEmpty() && (asking || failure != null))) {
            if (waiting.isEmpty()) {
                ask();
            } else {
                hand(waiting.remove());
            }
        }
        delivering = false;
        if (failure != null) {
            tell(exceptionHandler, failure);
        } else if (closed) {
            tell(endHandler, null);
        }
    }

    /** Delivers one event. An exception from the handler is reported to the context, and does not end the stream. */
    private void hand(WatchEvent event) {
        if (demand != Long.MAX_VALUE) {
            demand--;
        }
        try {
            handler.handle(event);
        } catch (RuntimeException | Error thrown) {
            VertxContexts.reportException(context, thrown);
        }
    }

    /** Calls the end or exception handler once, even if the handler was set after the stream ended. */
    private <T> void tell(Handler<T> listener, T last) {
        if (listener != null && !told) {
            told = true;
            listener.handle(last);
        }
    }

    private void ask() {
        asking = true;
        source.next()
                .onComplete(answer -> then(() -> {
                    asking = false;
                    if (closed) {
                        return;
                    }
                    if (answer.succeeded()) {
                        waiting.addAll(answer.result());
                    } else {
                        failure = answer.cause();
                        release();
                    }
                }));
    }
}
