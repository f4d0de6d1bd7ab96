package io.kvorum.client.transport;

import io.kvorum.client.connection.Connector;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.connection.HandshakeAdvice;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeoutException;

/**
 * Uses the first request on each connection for a health probe, to learn whether the node accepts the client's
 * certificate. With TLS 1.3 the node checks the certificate while the client is already sending, and its alert may be
 * lost when it closes the connection. A write would then be left with an unknown outcome. Thread-safe.
 */
final class ClientCertificateCheck {
    /** The connections on which a node has accepted the certificate. */
    private final Set<HttpConnection> accepted =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** Opens a request. If the pool offers an unchecked connection, probes it first and then opens the request again. */
    Future<HttpClientRequest> request(Connector pool, Endpoint endpoint, RequestOptions requestOptions) {
        Future<HttpClientRequest> connected = pool.request(requestOptions);
        return connected.compose(request -> accepted.contains(request.connection())
                ? connected
                : probe(endpoint, request, requestOptions.getConnectTimeout())
                        .compose(passed -> pool.request(requestOptions)));
    }

    private Future<Void> probe(Endpoint endpoint, HttpClientRequest request, long timeoutMillis) {
        request.headers().clear();
        return request.setMethod(HttpMethod.GET)
                .setURI(endpoint.prefix() + HealthProbe.PATH)
                .idleTimeout(timeoutMillis)
                .send()
                .compose(HttpClientResponse::end)
                .andThen(result -> {
                    if (result.succeeded()) {
                        accepted.add(request.connection());
                    }
                })
                .recover(failure -> Future.failedFuture(
                        failure instanceof TimeoutException || HandshakeAdvice.refusedOurCertificate(failure)
                                ? failure
                                : new IOException("the node closed the connection after the"
                                        + " TLS handshake. Check that the client certificate"
                                        + " has not expired and allows clientAuth")));
    }
}
