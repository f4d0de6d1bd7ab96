package io.kvorum.client.transport;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.failover.NodeRanges;
import io.kvorum.client.http.HttpCall;
import io.kvorum.cluster.ClusterId;
import io.kvorum.runtime.VertxContexts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Supplier;

/**
 * Access to the members that the application has not configured. From here, a member's advertised address may lead to
 * another cluster or another program, now or after a restart. So each connection begins with a probe that carries no
 * token, and is used only if the response names the client's cluster. Thread-safe.
 */
final class DiscoveredMembers {
    /** Other requests may take the connections that a request has checked, and a proxy may close each after the probe. */
    private static final int MAX_CHECKS_PER_REQUEST = 16;

    private final HttpTransport transport;
    private final Supplier<String> clusterId;
    /** The cluster that each checked connection leads to. */
    private final Map<HttpConnection, String> checked = Collections.synchronizedMap(new WeakHashMap<>());

    private static final class ForeignNodeException extends IOException {
        private static final long serialVersionUID = 1L;

        ForeignNodeException() {
            super("the server at this address does not identify itself as a node of the same cluster");
        }
    }

    DiscoveredMembers(HttpTransport transport, Supplier<String> clusterId) {
        this.transport = transport;
        this.clusterId = clusterId;
    }

    /** Opens a request on a connection that leads to the client's cluster. If this fails, the request has not been sent. */
    Future<HttpClientRequest> request(Endpoint member, Supplier<Future<HttpClientRequest>> pool, long millis) {
        return request(member, pool, millis, MAX_CHECKS_PER_REQUEST);
    }

    private Future<HttpClientRequest> request(
            Endpoint member, Supplier<Future<HttpClientRequest>> pool, long millis, int checksLeft) {
        return pool.get().compose(request -> {
            if (clusterId.get().equals(checked.get(request.connection()))) {
                return Future.succeededFuture(request);
            }
            return check(member, request, millis)
                    .compose(passed -> checksLeft > 1
                            ? request(member, pool, millis, checksLeft - 1)
                            : Future.failedFuture(new IOException("no connection stayed open after its health check")));
        });
    }

    /**
     * Checks the response to a probe of a discovered member.
     *
     * @return fails unless the response names the client's cluster
     */
    Future<HttpClientResponse> identified(HttpClientResponse response) {
        return identified(response, clusterId.get());
    }

    private static Future<HttpClientResponse> identified(HttpClientResponse response, String expected) {
        if (expected.equals(response.getHeader(ClusterId.HEADER))) {
            return Future.succeededFuture(response);
        }
        response.exceptionHandler(toldElsewhere -> {});
        response.request().connection().close();
        return Future.failedFuture(new ForeignNodeException());
    }

    private Future<Void> check(Endpoint member, HttpClientRequest request, long millis) {
        String expected = clusterId.get();
        long sentNanos = transport.nowNanos();
        request.headers().clear();
        return request.exceptionHandler(toldElsewhere -> {})
                .setMethod(HttpMethod.GET)
                .setURI(HealthProbe.PATH)
                .idleTimeout(millis)
                .send()
                .compose(response -> identified(response, expected))
                .compose(response -> {
                    transport.observer().observe(member, response.headers(), sentNanos);
                    checked.put(request.connection(), expected);
                    // The pool first takes the connection back, so that the request does not open another.
                    return response.end().compose(ended -> nextTurn());
                });
    }

    private Future<Void> nextTurn() {
        Promise<Void> turn = VertxContexts.promise(transport.vertx().getOrCreateContext());
        transport.vertx().runOnContext(now -> turn.complete());
        return turn.future();
    }

    /** Asks for a member's ranges. This is no {@link RetryingCall}, so an unreachable member leaves no trace in the client's health checks. */
    Future<Optional<NodeRanges>> ranges(Endpoint member) {
        HttpCall<Optional<NodeRanges>> call = NodeRanges.REQUEST;
        long millis = transport.options().timeout().toMillis();
        String requestId = HttpTransport.newRequestId();
        RequestOptions options = transport
                .pools()
                .requestOptions(member, call.method(), call.path(), requestId)
                .setConnectTimeout(millis)
                .setIdleTimeout(millis);
        call.headers().forEach(options::putHeader);
        // Any thread may start a refresh, but Web Client is confined to a context. A closed client throws inside
        // compose.
        return nextTurn()
                .compose(now -> transport
                        .pools()
                        .sendWithWebClient(opened -> transport.pools().request(member, opened), options, null))
                .compose(response -> response.statusCode() == 200
                        ? Future.succeededFuture(call.parser()
                                .apply(HttpCall.Answer.of(200, response.headers(), response.body(), requestId)))
                        : Future.failedFuture(member + " responded with the status " + response.statusCode()))
                .recover(failure -> failure instanceof ForeignNodeException
                        ? Future.succeededFuture(Optional.empty())
                        : Future.failedFuture(failure));
    }
}
