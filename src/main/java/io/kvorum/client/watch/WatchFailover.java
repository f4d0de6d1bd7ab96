package io.kvorum.client.watch;

import io.kvorum.client.KvClientException;
import io.kvorum.client.RejectedException;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.client.protocol.Requests;
import io.kvorum.client.transport.ClientClock;
import io.kvorum.cluster.Backoff;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The reconnect loop of one watch. It tries the nodes in rounds, pauses between rounds, and resumes from the last event
 * id that it has seen. Transient failures become {@code STALE} events. Confined to one context.
 */
public final class WatchFailover {
    private static final Backoff PAUSES =
            new Backoff(100, 5_000, () -> ThreadLocalRandom.current().nextLong());
    /** After this many {@code STALE} events in a row, or half a minute without progress, the watch tries another node. */
    private static final int MAX_STALE_IN_A_ROW = 6;

    private static final Set<Integer> REFUSALS = Set.of(
            FailureCode.UNAUTHENTICATED.status(),
            FailureCode.FORBIDDEN.status(),
            FailureCode.TOO_MANY_FAILED_LOGINS.status());

    private final Vertx vertx;
    private final WatchTransport transport;
    private final Deque<WatchTransport.Node> left = new ArrayDeque<>();

    private WatchOptions options;
    /** Null while the watch is not connected to a node. */
    private WatchTransport.Connection connection;

    /** When the timeout began, which restarts whenever a node reports progress. */
    private long startNanos;

    private int rounds;
    private int staleInARow;
    private long pauseTimer = -1;
    private boolean begun;
    /** See {@link #outlastingRefusals}. */
    private boolean feedsMirror;

    private boolean tokenRenewed;
    private boolean closed;
    /**
     * The failure to report if the watch never begins. A node's refusal is preferred, because it is more informative
     * than a failure to reach another node.
     */
    private KvClientException problem;

    public WatchFailover(Vertx vertx, WatchTransport transport, WatchOptions options) {
        this.vertx = vertx;
        this.transport = transport;
        this.options = options;
    }

    /** Returns a failover that outlasts any outage from its start, and also the first moments of a new cluster. */
    public static WatchFailover asIfBegun(Vertx vertx, WatchTransport transport, WatchOptions options) {
        WatchFailover failover = new WatchFailover(vertx, transport, options.timeout(null));
        failover.begun = true;
        return failover;
    }

    /**
     * Makes the failover keep reconnecting after a {@link #isRefusal refusal}, which becomes a {@code STALE} event. It also
     * passes on the node's {@link WatchAnswers#isProgress progress}.
     */
    public WatchFailover outlastingRefusals() {
        feedsMirror = true;
        return this;
    }

    /** Whether a node has refused the account. After many failed logins, a bad token gets 429 instead of 401. */
    public static boolean isRefusal(KvClientException failure) {
        return failure instanceof RejectedException && REFUSALS.contains(failure.status());
    }

    /**
     * Returns the next events, possibly none. Only one call may be pending at a time. Fails only with a permanent
     * failure.
     */
    Future<List<WatchEvent>> next() {
        if (connection != null) {
            return read();
        }
        if (!left.isEmpty()) {
            return connect();
        }
        if (rounds++ == 0) {
            startNanos = ClientClock.nanoTime();
            return beginRound();
        }
        long pauseMillis = PAUSES.delayMillis(rounds - 1);
        if (!begun && isOverdueIn(pauseMillis)) {
            return Future.failedFuture(problem);
        }
        Promise<Void> rested = Promise.promise();
        pauseTimer = vertx.setTimer(pauseMillis, id -> rested.complete());
        return rested.future().compose(v -> beginRound());
    }

    private boolean isOverdueIn(long millis) {
        return options.timeout() != null
                && (ClientClock.nanoTime() - startNanos) / 1_000_000 + millis
                        >= options.timeout().toMillis();
    }

    private Future<List<WatchEvent>> beginRound() {
        left.addAll(transport.nodes(options));
        return connect();
    }

    private Future<List<WatchEvent>> connect() {
        staleInARow = 0;
        connection = left.remove().connection(options);
        return read();
    }

    private Future<List<WatchEvent>> read() {
        return Requests.guarded(connection::next).map(this::noted).recover(this::broken);
    }

    private List<WatchEvent> noted(List<WatchEvent> events) {
        List<WatchEvent> passed = new ArrayList<>(events.size());
        for (WatchEvent event : events) {
            if (feedsMirror || !WatchAnswers.isProgress(event)) {
                passed.add(event);
            }
            if (event.id() != null) {
                options = options.since(event.id());
            }
            if (WatchAnswers.isProgress(event)) {
                staleInARow = 0;
                startNanos = ClientClock.nanoTime();
            } else if (event.type() == WatchEvent.Type.STALE) {
                staleInARow++;
                problem = event.problem();
            } else {
                staleInARow = 0;
                begun = true;
            }
            if (event.type() == WatchEvent.Type.SYNCED) {
                rounds = 1;
                tokenRenewed = false;
            }
        }
        if (staleInARow >= MAX_STALE_IN_A_ROW) {
            disconnect();
        }
        return passed;
    }

    private Future<List<WatchEvent>> broken(Throwable cause) {
        disconnect();
        if (closed || !(cause instanceof KvClientException failure)) {
            return Future.failedFuture(cause);
        }
        if (feedsMirror && isRefusal(failure)) {
            problem = renewsToken(failure) ? WatchAnswers.passing(failure.detail(), failure) : failure;
            return Future.succeededFuture(List.of(WatchAnswers.stale(problem)));
        }
        if (!renewsToken(failure) && !mayPass(failure)) {
            return Future.failedFuture(cause);
        }
        if (staleInARow > 0) {
            // The node has already said why it disconnects, which is more informative than the disconnect itself.
            return Future.succeededFuture(List.of());
        }
        if (problem == null || problem.status() == 0 || failure.status() != 0) {
            problem = failure;
        }
        return Future.succeededFuture(List.of(WatchAnswers.stale(failure)));
    }

    /** A watch outlives its token, so only the rejection of a fresh token counts. */
    private boolean renewsToken(KvClientException failure) {
        if (!failure.codeText().equals(FailureCode.UNAUTHENTICATED.code()) || tokenRenewed) {
            return false;
        }
        tokenRenewed = true;
        return transport.renewToken();
    }

    private static boolean mayPass(KvClientException failure) {
        return failure.retryable() || failure.status() == FailureCode.TOO_MANY_FAILED_LOGINS.status();
    }

    private void disconnect() {
        WatchTransport.Connection old = connection;
        connection = null;
        if (old != null) {
            old.close();
        }
    }

    /** Ends the watch. A pending {@link #next} may never complete. */
    void close() {
        closed = true;
        vertx.cancelTimer(pauseTimer);
        disconnect();
    }
}
