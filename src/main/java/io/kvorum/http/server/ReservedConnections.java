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
 * The open connections beyond the limit. Only other nodes keep one, so that there is always one for the next: a probe gets its
 * answer, anybody else a refusal, and whoever asks for nothing no more than a moment. Used on the server's event loop.
 */
public final class ReservedConnections {
    private final int limit;
    private final long patienceMillis;
    private final Scheduler scheduler;
    /** Each with the end of the time that its first request has. */
    private final Map<HttpConnection, Scheduler.Cancellable> open = new HashMap<>();

    /**
     * @param limit connections beyond which these begin, for those who are refused
     * @param patienceMillis how long the first request may take to come, and one that is the last to be answered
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
     * To be asked before a request is served.
     *
     * @throws KvorumException OVERLOADED when it came on one of these and is none that they are for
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

    /** At once, or when the request under way is answered; one that was sent behind it is not looked at. */
    private void end(HttpConnection connection) {
        connection.shutdown(patienceMillis, TimeUnit.MILLISECONDS);
    }
}
