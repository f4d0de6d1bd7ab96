package io.kvorum.client;

import io.kvorum.runtime.VertxContexts;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/**
 * A stream of listed keys, of any length. The next page is fetched only after the previous one has been consumed, so at
 * most one page is in memory. Each page may come from a different node, so the stream survives a node failure.
 *
 * <p>Reading starts when a {@link #handler} is set. Methods may be called from any thread, and handlers run on the
 * Vert.x context that created the stream. A key that exists throughout is delivered exactly once; a key that is written
 * or deleted meanwhile may or may not be delivered. With a delimiter, prefixes are delivered among the keys; see
 * {@link KeyEntry#isPrefix()}.
 */
public final class KeyStream implements ReadStream<KeyEntry> {
    /** The number of keys per page, enough to make the round trip to the node negligible. */
    private static final int PAGE = 1000;
    /**
     * The minimum default timeout of a page, so that a brief outage does not end a stream that has made much progress.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Context context;
    private final Function<ListOptions, Future<KeyPage>> pages;
    private volatile boolean incomplete;

    // The following fields are confined to the context.
    private final Deque<KeyEntry> waiting = new ArrayDeque<>();
    private Handler<KeyEntry> handler;
    private Handler<Void> endHandler;
    private Handler<Throwable> exceptionHandler;
    private long demand = Long.MAX_VALUE;
    private ListOptions next;
    private boolean asking;
    private boolean delivering;
    private Throwable failure;
    private boolean over;

    /** Creates a stream. {@code pages} fetches one page, in a future that may complete on any thread. */
    KeyStream(Vertx vertx, Function<ListOptions, Future<KeyPage>> pages, ListOptions options) {
        this.context = vertx.getOrCreateContext();
        this.pages = pages;
        this.next = options;
    }

    /**
     * Returns the timeout of a page whose options set none.
     *
     * @param timeout the client's timeout
     */
    static Duration patience(Duration timeout) {
        return timeout.compareTo(PATIENCE) > 0 ? timeout : PATIENCE;
    }

    @Override
    public KeyStream handler(Handler<KeyEntry> each) {
        return then(() -> handler = each);
    }

    /**
     * Sets the handler that is called once after the last entry. It is not called after a failure or {@link #close}.
     */
    @Override
    public KeyStream endHandler(Handler<Void> end) {
        return then(() -> endHandler = end);
    }

    /**
     * Sets the handler that receives a {@link KvClientException} if no node can return a page. This ends the stream.
     */
    @Override
    public KeyStream exceptionHandler(Handler<Throwable> broken) {
        return then(() -> exceptionHandler = broken);
    }

    @Override
    public KeyStream pause() {
        return then(() -> demand = 0);
    }

    @Override
    public KeyStream resume() {
        return fetch(Long.MAX_VALUE);
    }

    @Override
    public KeyStream fetch(long amount) {
        if (amount < 0) {
            throw new IllegalArgumentException("The number of keys to fetch must not be negative, got " + amount);
        }
        return then(() -> demand = demand + amount < 0 ? Long.MAX_VALUE : demand + amount);
    }

    /**
     * Returns whether any page so far was {@link KeyPage#incomplete()}. With {@link ListOptions#partial(boolean)},
     * check this when the stream ends.
     */
    public boolean incomplete() {
        return incomplete;
    }

    /** Ends the stream early. No handler is called afterwards. */
    public void close() {
        then(() -> {
            over = true;
            waiting.clear();
        });
    }

    private KeyStream then(Runnable change) {
        if (VertxContexts.isRunningOn(context)) {
            change.run();
            deliver();
        } else {
            context.runOnContext(v -> {
                change.run();
                deliver();
            });
        }
        return this;
    }

    /**
     * Delivers entries as far as there is demand, and requests the next page once all are consumed. A handler may call
     * any method of the stream meanwhile.
     */
    private void deliver() {
        if (delivering) {
            return;
        }
        delivering = true;
        while (!over && handler != null && demand > 0 && !waiting.isEmpty()) {
            if (demand != Long.MAX_VALUE) {
                demand--;
            }
            hand(waiting.poll());
        }
        delivering = false;
        if (over || !waiting.isEmpty()) {
            return;
        }
        if (failure != null) {
            tell(exceptionHandler, failure);
        } else if (next == null) {
            tell(endHandler, null);
        } else if (!asking && handler != null && demand > 0) {
            ask();
        }
    }

    /** Delivers one entry. An exception from the handler is reported to the context, and does not end the stream. */
    private void hand(KeyEntry entry) {
        try {
            handler.handle(entry);
        } catch (RuntimeException | Error thrown) {
            context.runOnContext(v -> {
                throw thrown;
            });
        }
    }

    /** Calls the end or exception handler once, even if the handler was set after the stream ended. */
    private <T> void tell(Handler<T> listener, T last) {
        if (listener != null) {
            over = true;
            listener.handle(last);
        }
    }

    private void ask() {
        asking = true;
        ListOptions asked = next;
        int max = asked.limit() == 0 ? PAGE : Math.min(PAGE, asked.limit());
        pages.apply(asked.limit(max))
                .onComplete(
                        page -> then(() -> take(asked, page)),
                        broken -> then(() -> {
                            failure = broken;
                        }));
    }

    private void take(ListOptions asked, KeyPage page) {
        asking = false;
        incomplete |= page.incomplete();
        List<KeyEntry> entries = page.entriesAndPrefixes();
        waiting.addAll(entries);
        int left = asked.limit() - entries.size();
        boolean more = page.next() != null && (asked.limit() == 0 || left > 0);
        next = more ? asked.after(page.next()).limit(Math.max(left, 0)) : null;
    }
}
