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
 * Sends requests with Vert.x Web Client, for calls off the hot path. The caller opens the connection, so it can check the peer before
 * anything is sent, and knows whether a failed request may have arrived.
 *
 * <p>Replication and key operations use the core client instead. Their bodies are already encoded and they follow no redirects, so Web
 * Client's copying and interceptors would only add latency. Both clients share connections.
 */
public final class WebRequests {
    /** Redirects are off, because they would send a token or signature to an unverified host. */
    private static final WebClientOptions OPTIONS =
            new WebClientOptions().setFollowRedirects(false).setUserAgentEnabled(false);

    private WebRequests() {}

    /**
     * Sends one request, without retries.
     *
     * @param client the client whose connections are used
     * @param connect yields an unsent request of that client; if it fails, nothing is sent
     * @param body null for none
     * @param maxBytes the limit on the response body, above which the call fails
     * @return the complete response, whatever its status; its body is never null
     */
    @SuppressWarnings("deprecation") // Vert.x 5.0 lacks the replacement of request(method, options)
    public static Future<HttpResponse<Buffer>> send(
            HttpClient client,
            Function<RequestOptions, Future<HttpClientRequest>> connect,
            RequestOptions options,
            Buffer body,
            int maxBytes) {
        WebClient web = WebClient.wrap(client, OPTIONS).addInterceptor(call -> {
            if (call.phase() == ClientPhase.CREATE_REQUEST) {
                // Web Client has set the server to the host name, but the caller decides which address to use.
                connect.apply(call.requestOptions().setServer(options.getServer()))
                        .onComplete(
                                request -> {
                                    // Web Client would keep reading an oversized response.
                                    call.future().onFailure(failure -> request.reset());
                                    call.sendRequest(request);
                                },
                                call::fail);
            } else {
                call.next();
            }
        });
        return web.request(options.getMethod(), options)
                .as(() -> new LimitedBody(maxBytes))
                .sendBuffer(body);
    }

    /** Collects a body up to a size limit, which Web Client's own codecs lack. */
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
