package io.kvorum.client.transport;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.failover.Endpoints;
import io.kvorum.client.http.HttpCall;
import io.kvorum.cluster.Sickness;
import io.kvorum.port.Clock;
import io.kvorum.request.Attempt;
import io.kvorum.request.retry.WriteIds;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpClientResponse;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Learns each node's health and the cluster's time from response headers. Thread-safe. */
final class ResponseObserver {
    /**
     * How often to ask again for the time of a cluster that accepts no write ids, because it may have been upgraded.
     */
    private static final long TIME_RECHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Pattern TIME = Pattern.compile("[0-9]{1,14}");

    private final Endpoints endpoints;
    /** Null if writes get no ids. */
    private final WriteIds writeIds;

    private final Clock clock;

    ResponseObserver(Endpoints endpoints, WriteIds writeIds, Clock clock) {
        this.endpoints = endpoints;
        this.writeIds = writeIds;
        this.clock = clock;
    }

    /** Whether a write should first probe the endpoint to learn the cluster's time, which write ids are based on. */
    boolean needsTimeProbe(Endpoint endpoint) {
        return !writeIds.knowsTime() && !endpoints.stats(endpoint).wasHeardSince(clock.nanoTime() - TIME_RECHECK_NANOS);
    }

    /**
     * Processes the headers of a response to a key operation. A healthy node that reports no time accepts no write ids,
     * for example after a change to siblings, so the client stops sending them.
     */
    void observeKeyResponse(Endpoint endpoint, HttpClientResponse response, long sentNanos) {
        MultiMap headers = response.headers();
        observe(endpoint, headers, sentNanos);
        boolean requestWasParsed = response.statusCode() == 200 || response.statusCode() == 400;
        if (writeIds != null
                && requestWasParsed
                && !headers.contains(Attempt.TIME_HEADER)
                && headers.contains(HttpCall.REQUEST_ID)
                && !headers.contains(Sickness.HEADER)) {
            writeIds.forgetTime();
        }
    }

    /** Records what the headers of any response say about the node's health and the cluster's time. */
    void observe(Endpoint endpoint, MultiMap headers, long sentNanos) {
        String time = writeIds == null ? null : headers.get(Attempt.TIME_HEADER);
        if (time != null && TIME.matcher(time).matches()) {
            writeIds.hear(Long.parseLong(time), sentNanos);
        }
        endpoints.heard(endpoint, headers.contains(Sickness.HEADER));
    }
}
