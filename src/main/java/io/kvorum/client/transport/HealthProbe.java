package io.kvorum.client.transport;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.failover.HealthChecks.Report;
import io.kvorum.cluster.Sickness;
import io.kvorum.port.Scheduler;
import io.kvorum.runtime.VertxContexts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The sender of {@code GET /health/live} probes. A response also gives the round-trip time, the cluster's time, and
 * whether the node reports itself as sick. Thread-safe.
 */
final class HealthProbe {
    static final String PATH = "/health/live";

    /** How long a probe in flight is shared. An older probe may be stuck on a dead connection. */
    private static final long SHARED_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How long calls wait for a probe before an empty batch is tried beside it. */
    private static final long FALLBACK_MILLIS = 500;

    private final HttpTransport transport;
    private final Map<Endpoint, Pending> pending = new ConcurrentHashMap<>();

    private record Pending(long begunNanos, Promise<Report> report) {}

    HealthProbe(HttpTransport transport) {
        this.transport = transport;
    }

    /** Forgets the other endpoints. */
    void retain(Set<Endpoint> inUse) {
        pending.keySet().retainAll(inUse);
    }

    /** Like {@link #send}, but concurrent callers share one probe. Each caller gets the result on its own context. */
    Future<Report> shared(Function<RequestOptions, Future<HttpClientRequest>> connect, Endpoint endpoint, long millis) {
        Pending fresh = new Pending(transport.nowNanos(), Promise.promise());
        Pending used = pending.merge(
                endpoint,
                fresh,
                (old, unused) -> old.report.future().isComplete() || fresh.begunNanos - old.begunNanos > SHARED_NANOS
                        ? fresh
                        : old);
        Promise<Report> own = VertxContexts.promise(transport.vertx().getOrCreateContext());
        used.report.future().onComplete(own);
        if (used.equals(fresh)) {
            sendWithFallback(connect, endpoint, millis, fresh);
        }
        return own.future();
    }

    /** A proxy that leaves probes unanswered must not block calls. They have no need of it while another endpoint responds. */
    private void sendWithFallback(
            Function<RequestOptions, Future<HttpClientRequest>> connect,
            Endpoint endpoint,
            long millis,
            Pending probe) {
        Promise<Report> report = probe.report;
        Promise<HttpClientRequest> connected = Promise.promise();
        Future<Report> live = send(options -> connect.apply(options).onSuccess(connected::complete), endpoint, millis);
        Scheduler.Cancellable fallback = transport.timers().after(FALLBACK_MILLIS, () -> {
            if (connected.future().succeeded() && !wasAnotherHeardSince(endpoint, probe.begunNanos)) {
                sendEmptyBatch(endpoint, millis).onSuccess(response -> {
                    if (response.status() != 0 && report.tryComplete(response)) {
                        // The calls may need this connection.
                        connected.future().result().reset();
                    }
                });
            }
        });
        transport.pools().countPooled(endpoint, live).onComplete(ended -> {
            fallback.cancel();
            if (ended.succeeded()) {
                report.tryComplete(ended.result());
            } else {
                report.tryFail(ended.cause());
            }
        });
    }

    private boolean wasAnotherHeardSince(Endpoint endpoint, long nanos) {
        return transport.endpoints().all().stream()
                .anyMatch(other -> !other.equals(endpoint)
                        && transport.endpoints().stats(other).wasHeardSince(nanos));
    }

    private Future<Report> sendEmptyBatch(Endpoint endpoint, long millis) {
        ConnectionPools pools = transport.pools();
        RequestOptions options = pools.requestOptions(
                        endpoint, HttpMethod.POST, endpoint.prefix() + SharedBatch.PATH, HttpTransport.newRequestId())
                .putHeader("Content-Type", "application/x-ndjson")
                .setConnectTimeout(millis);
        return Future.succeededFuture()
                .compose(now -> pools.longRequest(endpoint, options))
                .compose(request -> sendOn(request, endpoint, millis));
    }

    /** Sends a probe. Fails if connecting, or then waiting for the response, takes longer than {@code millis}. */
    Future<Report> send(Function<RequestOptions, Future<HttpClientRequest>> connect, Endpoint endpoint, long millis) {
        RequestOptions requestOptions =
                endpoint.newRequest().setURI(endpoint.prefix() + PATH).setConnectTimeout(millis);
        // The request is opened inside compose, because a closed client throws.
        return Future.succeededFuture()
                .compose(now -> connect.apply(requestOptions))
                .compose(request -> sendOn(request, endpoint, millis));
    }

    private Future<Report> sendOn(HttpClientRequest request, Endpoint endpoint, long millis) {
        Promise<Report> report = Promise.promise();
        Scheduler.Cancellable timer = transport.timers().after(millis, () -> {
            report.tryFail(new IOException("the health check (GET " + PATH + ") timed out after " + millis + " ms"));
            request.reset();
        });
        long sentNanos = transport.nowNanos();
        request.exceptionHandler(toldElsewhere -> {})
                .send()
                .compose(response ->
                        transport.pools().verifyCluster(endpoint, response).onFailure(report::tryFail))
                .compose(response -> {
                    transport.observer().observe(endpoint, response.headers(), sentNanos);
                    if (response.statusCode() == 200) {
                        transport.endpoints().probed(endpoint, transport.nowNanos() - sentNanos);
                    }
                    return response.end().map(new Report(response.statusCode(), response.getHeader(Sickness.HEADER)));
                })
                .onComplete(ended -> {
                    timer.cancel();
                    // An endpoint that closes the connection is at least not frozen.
                    report.tryComplete(ended.succeeded() ? ended.result() : new Report(0, null));
                });
        return report.future();
    }
}
