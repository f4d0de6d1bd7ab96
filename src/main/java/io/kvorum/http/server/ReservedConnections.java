package io.kvorum.http.server;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The open connections beyond the configured limit. Only other nodes may keep such a connection, so that the reserve
 * stays available. A probe gets its response, any other client gets a refusal, and a connection without a request is
 * closed after a short wait. Used on the server's event loop.
 */
public final class ReservedConnections {
    private final int limit;
    private final long patienceMillis;
    private final Scheduler scheduler;
    /** The reserved connections, each with the timeout for its first request. */
    private final Map<HttpConnection, Scheduler.Cancellable> open = new HashMap<>();

    /**
     * @param limit the regular connection limit, which refusals quote
     * @param patienceMillis how long the first request may take to arrive, and how long a connection's last request may
     *     take to be answered
     */
    ReservedConnections(int limit, long patienceMillis, Scheduler scheduler) {
        this.limit = limit;
        this.patienceMillis = patienceMillis;
        this.scheduler = scheduler;
    }

    void add(HttpConnection connection) {
        open.put(connection, scheduler.after(patienceMillis, () -> end(connection)));
    }

    void closed(HttpConnection connection) {
        Scheduler.Cancellable alarm = open.remove(connection);
        if (alarm != null) {
            alarm.cancel();
        }
    }

    /**
     * Checks a request before it is served.
     *
     * @throws KvorumException OVERLOADED if the request came on a reserved connection, and is neither a node's call nor
     *     a probe
     */
    public void admit(HttpServerRequest request, Audience audience) {
        Scheduler.Cancellable alarm = open.isEmpty() ? null : open.get(request.connection());
        if (alarm == null) {
            return;
        }
        alarm.cancel();
        if (audience == Audience.NODES) {
            return;
        }
        request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        end(request.connection());
        if (audience.isBounded()) {
            throw new KvorumException(
                    FailureCode.OVERLOADED,
                    "The node has reached its limit of " + limit
                            + " connections (limits.connections). Additional connections are accepted only from other"
                            + " nodes and health probes",
                    Map.of("limit", limit));
        }
    }

    /**
     * Closes a connection at once, or after the request in progress has been answered. A request pipelined behind it is
     * ignored.
     */
    private void end(HttpConnection connection) {
        connection.shutdown(patienceMillis, TimeUnit.MILLISECONDS);
    }
}
