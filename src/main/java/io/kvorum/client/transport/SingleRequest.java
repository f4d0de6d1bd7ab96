package io.kvorum.client.transport;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.http.Payload;
import io.kvorum.request.RequestField;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One call as an HTTP request of its own, as {@link SharedBatch} is for many. What its answer or failure means is left to the call's
 * {@link RetryingCall}.
 *
 * @param waitMillis how long the node may hold it; null unless it is a long poll
 * @param responding is given the progress of the response once that has begun
 */
record SingleRequest(
        HttpTransport transport,
        Endpoint endpoint,
        Payload<?> payload,
        String requestId,
        Long waitMillis,
        Consumer<Download> responding) {
    /**
     * Sends the request and reads its whole answer. Throws when the client is closed or the request cannot be built.
     *
     * @param nodeDeadline null for the node's default
     * @param connectMillis limits the wait for a free connection too; opening one has the client's own shorter limit
     * @param connected gets the request once it has a connection, and gives it back if it is still to be sent
     */
    Future<HttpCall.Answer> send(
            Long nodeDeadline, long connectMillis, Function<HttpClientRequest, Future<HttpClientRequest>> connected) {
        HttpCall<?> call = payload.head();
        String uri = (waitMillis == null ? call : call.waiting(waitMillis)).uri(endpoint, nodeDeadline);
        RequestOptions options = transport
                .requestOptions(endpoint, call.method(), uri, requestId)
                .setConnectTimeout(connectMillis);
        call.headers().forEach(options::putHeader);
        Future<HttpCall.Answer> answer = send(options, connected);
        return waitMillis == null ? transport.countPooled(endpoint, answer) : answer;
    }

    private Future<HttpCall.Answer> send(
            RequestOptions options, Function<HttpClientRequest, Future<HttpClientRequest>> connected) {
        if (payload.head().isHot()) {
            return connect(options).compose(connected).compose(this::sendOn);
        }
        long begunNanos = HttpTransport.nanoTime();
        return transport
                .byWebClient(asked -> connect(asked).compose(connected), options, payload.body())
                .map(response -> {
                    transport.heard(endpoint, response.headers(), begunNanos);
                    return HttpCall.Answer.of(response.statusCode(), response.headers(), response.body(), requestId);
                });
    }

    private Future<HttpCall.Answer> sendOn(HttpClientRequest request) {
        Buffer body = payload.body();
        long sentNanos = HttpTransport.nanoTime();
        Future<HttpClientResponse> head =
                body == null ? request.send() : transport.uploads().follow(body.length(), request.send(body));
        return head.compose(response -> {
            transport.heard(endpoint, response, sentNanos);
            return transport.wholeAnswer(endpoint, response, requestId, responding);
        });
    }

    /** Adds the fields of an attempt to the query. They need no encoding. */
    static HttpClientRequest withFields(HttpClientRequest request, io.kvorum.request.RequestOptions fields) {
        if (fields.isEmpty()) {
            return request;
        }
        StringBuilder uri = new StringBuilder(request.getURI());
        char separator = uri.indexOf("?") < 0 ? '?' : '&';
        for (Map.Entry<RequestField<?>, Object> field : fields.written(null).entrySet()) {
            uri.append(separator).append(field.getKey().name()).append('=').append(field.getValue());
            separator = '&';
        }
        return request.setURI(uri.toString());
    }

    private Future<HttpClientRequest> connect(RequestOptions options) {
        return waitMillis == null ? transport.request(endpoint, options) : transport.longRequest(endpoint, options);
    }
}
