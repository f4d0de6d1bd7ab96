package io.kvorum.client.connection;

import io.kvorum.client.Credentials;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The {@code Authorization} header of one client's requests. It is refreshed if the token comes from a file or a
 * supplier. Thread-safe.
 */
public final class Authorization {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_SECONDS = 5;

    /** Null when the header never changes. */
    private final Supplier<BearerToken> source;

    private final LongSupplier nanoTime;

    /**
     * The thread that fetches the token, which ends when idle. Vert.x workers cannot be used, because all of them may
     * be waiting for this client.
     */
    private final Executor asker =
            new ThreadPoolExecutor(0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "kvorum-client-token");
                thread.setDaemon(true);
                return thread;
            });

    /** The requests that wait for the token source. Each is removed when it ends, because a source may hang forever. */
    private final Set<Promise<Void>> waiting = new LinkedHashSet<>();

    private boolean isAsking;
    private volatile String header;
    private volatile long staleNanos;

    /**
     * Creates the header, and reads the token file if there is one.
     *
     * @throws IllegalArgumentException if the token file is unusable
     */
    public Authorization(Credentials credentials, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.staleNanos = nanoTime.getAsLong();
        if (credentials.tokenFile() != null) {
            source = () -> BearerToken.read(credentials.tokenFile());
            take(source.get());
            staleNanos = nanoTime.getAsLong() + FRESH_NANOS;
        } else if (credentials.token() instanceof BearerToken fixed) {
            source = null;
            take(fixed);
        } else {
            source = credentials.token() == null ? null : () -> supplied(credentials.token());
        }
    }

    private void take(BearerToken token) {
        header = "Bearer " + token.secret();
    }

    private static BearerToken supplied(Supplier<String> supplier) {
        String text;
        try {
            text = supplier.get();
        } catch (Throwable e) {
            // The exception is neither quoted nor kept as the cause, because it may contain the response of an identity
            // provider.
            throw new IllegalArgumentException(
                    "The token supplier threw " + e.getClass().getName());
        }
        return new BearerToken(text);
    }

    /** Returns the header's value, or null if there is no token. */
    public String header() {
        return header;
    }

    /** Whether a request has to wait for {@link #renew}. */
    public boolean isStale() {
        return source != null && nanoTime.getAsLong() - staleNanos >= 0;
    }

    /** Whether the token comes from a file or a supplier. */
    public boolean mayChange() {
        return source != null;
    }

    /** Records that a node has rejected the token, so that the next request fetches it again. */
    public void refused() {
        staleNanos = nanoTime.getAsLong();
    }

    /**
     * Fetches the token, and completes the promise on another thread. The promise fails only if there has never been a
     * token.
     */
    public synchronized void renew(Promise<Void> renewed) {
        waiting.add(renewed);
        if (!isAsking) {
            isAsking = true;
            asker.execute(this::ask);
        }
    }

    /** Removes the promise of a request that has ended. */
    public synchronized void forget(Promise<Void> renewed) {
        waiting.remove(renewed);
    }

    private void ask() {
        try {
            take(source.get());
        } catch (IllegalArgumentException e) {
            // If there is an earlier token, keep it. It may still be valid while a file is half written or a provider
            // is down.
            if (header == null) {
                asked().forEach(renewed -> renewed.fail(e));
                return;
            }
        }
        staleNanos = nanoTime.getAsLong() + FRESH_NANOS;
        asked().forEach(Promise::complete);
    }

    private synchronized List<Promise<Void>> asked() {
        List<Promise<Void>> all = List.copyOf(waiting);
        waiting.clear();
        isAsking = false;
        return all;
    }
}
