package io.kvorum.client.watch;

import io.kvorum.client.KvClientException;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.client.protocol.Requests;
import io.kvorum.client.transport.HttpTransport;
import io.kvorum.cluster.Backoff;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One watch on its way from node to node, on one context. It tries the nodes in rounds, pauses between rounds, and resumes with the last
 * id that it has seen. Passing failures become {@code STALE} events.
 */
public final class WatchFailover {
    private static final Backoff PAUSES =
            new Backoff(100, 5_000, () -> ThreadLocalRandom.current().nextLong());
    /** Half a minute of them. A node may need some of that time to load a large prefix. */
    private static final int MAX_STALE_IN_A_ROW = 6;

    private final Vertx vertx;
    private final WatchTransport transport;
    private final Deque<WatchTransport.Node> left = new ArrayDeque<>();

    private WatchOptions options;
    /** Null between two nodes. */
    private WatchTransport.Connection connection;

    private long startNanos;
    private int rounds;
    private int staleInARow;
    private long pauseTimer = -1;
    private boolean begun;
    private boolean tokenRenewed;
    private boolean closed;
    /** What a watch that never begins fails with. A node's refusal says more than that another was not reached. */
    private KvClientException problem;

    public WatchFailover(Vertx vertx, WatchTransport transport, WatchOptions options) {
        this.vertx = vertx;
        this.transport = transport;
        this.options = options;
    }

    /** The next events, perhaps none. One call at a time. Fails only with a lasting failure. */
    Future<List<WatchEvent>> next() {
        if (connection != null) {
            return read();
        }
        if (!left.isEmpty()) {
            return connect();
        }
        if (rounds++ == 0) {
            startNanos = HttpTransport.nanoTime();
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
                && (HttpTransport.nanoTime() - startNanos) / 1_000_000 + millis
                        >= options.timeout().toMillis();
    }

    private Future<List<WatchEvent>> beginRound() {
        left.addAll(transport.nodes());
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
        for (WatchEvent event : events) {
            if (event.id() != null) {
                options = options.since(event.id());
            }
            if (event.type() == WatchEvent.Type.STALE) {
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
        return events;
    }

    private Future<List<WatchEvent>> broken(Throwable cause) {
        disconnect();
        if (closed || !(cause instanceof KvClientException failure) || !mayPass(failure)) {
            return Future.failedFuture(cause);
        }
        if (staleInARow > 0) {
            // The node has said why it hangs up, which tells more than that it did.
            return Future.succeededFuture(List.of());
        }
        if (problem == null || problem.status() == 0 || failure.status() != 0) {
            problem = failure;
        }
        return Future.succeededFuture(List.of(WatchAnswers.stale(failure)));
    }

    private boolean mayPass(KvClientException failure) {
        if (failure.codeText().equals(FailureCode.UNAUTHENTICATED.code()) && !tokenRenewed) {
            // A watch outlives its token. Only the refusal of a fresh one is final.
            tokenRenewed = true;
            return transport.renewToken();
        }
        if (failure.codeText().equals(FailureCode.LEVEL_NOT_REACHED.code())) {
            // A cluster that has served the watch has the level, so this node has yet to learn that.
            return begun;
        }
        return failure.retryable() || failure.status() == FailureCode.TOO_MANY_FAILED_LOGINS.status();
    }

    private void disconnect() {
        WatchTransport.Connection old = connection;
        connection = null;
        if (old != null) {
            old.close();
        }
    }

    /** A pending {@link #next} may never complete. */
    void close() {
        closed = true;
        vertx.cancelTimer(pauseTimer);
        disconnect();
    }
}
