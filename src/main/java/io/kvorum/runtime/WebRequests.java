package io.kvorum.runtime;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import io.vertx.ext.web.client.impl.ClientPhase;
import io.vertx.ext.web.codec.spi.BodyStream;
import java.io.IOException;
import java.util.function.Function;

/**
 * Requests by Vert.x Web Client, for calls that are on no hot path. The caller opens the connection: it checks who is at the other end
 * before anything is sent, and so knows whether a failed request may have arrived.
 *
 * <p>Replication and key operations use the core client instead. Their bodies are already encoded and they follow no
 * redirects, so Web Client's copying and interceptors would only add latency. Both clients share connections.
 */
public final class WebRequests {
    /** A redirect would take a token or a signature to somebody whom nobody has checked. */
    private static final WebClientOptions OPTIONS =
            new WebClientOptions().setFollowRedirects(false).setUserAgentEnabled(false);

    private WebRequests() {}

    /**
     * Sends one request, once.
     *
     * @param client whose connections are used
     * @param connect yields a request of that client of which nothing is sent yet; when it fails, nothing will be
     * @param body null for none
     * @param maxBytes a longer answer is a failure
     * @return the whole answer, whatever its status; its body is never null
     */
    public static Future<HttpResponse<Buffer>> send(
            HttpClient client,
            Function<RequestOptions, Future<HttpClientRequest>> connect,
            RequestOptions options,
            Buffer body,
            int maxBytes) {
        WebClient web = WebClient.wrap(client, OPTIONS).addInterceptor(call -> {
            if (call.phase() == ClientPhase.CREATE_REQUEST) {
                // Web Client has put in the host as the server. Which address that name leads to is up to the caller.
                connect.apply(call.requestOptions().setServer(options.getServer()))
                        .onComplete(
                                request -> {
                                    // Web Client would go on reading an answer that is too long.
                                    call.future().onFailure(failure -> request.reset());
                                    call.sendRequest(request);
                                },
                                call::fail);
            } else {
                call.next();
            }
        });
        return web.request(options).as(() -> new LimitedBody(maxBytes)).sendBuffer(body);
    }

    /** Web Client's own codecs take a body of any length. */
    private static final class LimitedBody implements BodyStream<Buffer> {
        private final int maxBytes;
        private final Buffer bytes = Buffer.buffer();
        private final Promise<Buffer> whole = Promise.promise();

        LimitedBody(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        @Override
        public Future<Void> write(Buffer piece) {
            if (bytes.length() + (long) piece.length() <= maxBytes) {
                bytes.appendBuffer(piece);
                return Future.succeededFuture();
            }
            return Future.failedFuture(new IOException("the response is larger than " + maxBytes + " bytes"));
        }

        @Override
        public Future<Void> end() {
            whole.tryComplete(bytes);
            return Future.succeededFuture();
        }

        @Override
        public void handle(Throwable failure) {
            whole.tryFail(failure);
        }

        @Override
        public Future<Buffer> result() {
            return whole.future();
        }

        @Override
        public LimitedBody exceptionHandler(Handler<Throwable> unused) {
            return this;
        }

        @Override
        public LimitedBody setWriteQueueMaxSize(int unused) {
            return this;
        }

        @Override
        public boolean writeQueueFull() {
            return false;
        }

        @Override
        public LimitedBody drainHandler(Handler<Void> unused) {
            return this;
        }
    }
}
