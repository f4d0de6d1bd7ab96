package io.kvorum.client;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import java.util.function.Function;

/**
 * One call as an HTTP request of its own, as {@link SharedBatch} is for many. What its answer or failure means is left to the call's
 * {@link HttpExchange}.
 *
 * @param waitMillis how long the node may hold it; null unless it is a long poll
 */
record SingleRequest(HttpTransport transport, Endpoint endpoint, HttpCall<?> call, String requestId, Long waitMillis) {
    /**
     * Sends the request and reads its whole answer. Throws when the client is closed or the request cannot be built.
     *
     * @param nodeDeadline null for the node's default
     * @param connectMillis limits the wait for a free connection too; opening one has the client's own shorter limit
     * @param connected gets the request once it has a connection, and gives it back if it is still to be sent
     */
    Future<HttpCall.Answer> send(
            Long nodeDeadline, long connectMillis, Function<HttpClientRequest, Future<HttpClientRequest>> connected) {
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
        Buffer body = call.body();
        if (call.isHot()) {
            return connect(options)
                    .compose(connected)
                    .compose(request -> (body == null ? request.send() : request.send(body))
                            .compose(response -> transport.wholeAnswer(response, requestId)));
        }
        return transport
                .byWebClient(asked -> connect(asked).compose(connected), options, body)
                .map(response ->
                        HttpCall.Answer.of(response.statusCode(), response.headers(), response.body(), requestId));
    }

    private Future<HttpClientRequest> connect(RequestOptions options) {
        return waitMillis == null ? transport.request(endpoint, options) : transport.longRequest(endpoint, options);
    }
}
