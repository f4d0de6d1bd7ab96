package io.kvorum.testing;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/** A blocking wrapper around Vert.x Web Client. All clients share one Vert.x instance on daemon threads, separate from any node's. */
final class WebClients {
    private static final Vertx VERTX = Vertx.vertx(new VertxOptions()
            .setEventLoopPoolSize(1)
            .setUseDaemonThread(true)
            // On a busy machine, blocked-thread warnings would pollute the logs that tests assert on.
            .setMaxEventLoopExecuteTime(Long.MAX_VALUE));

    private static final Context LOOP = VERTX.getOrCreateContext();

    static final WebClient PLAIN = create(new WebClientOptions());

    private WebClients() {}

    /** Returns a client with its own connection pool, which takes its trust store and certificate from the context. */
    static WebClient overTls(SSLContext context) {
        WebClientOptions options = new WebClientOptions();
        options.setSslEngineOptions(new FixedContextOptions(context));
        return create(options);
    }

    private static WebClient create(WebClientOptions options) {
        options.setFollowRedirects(false)
                .setConnectTimeout(5_000)
                .setKeepAliveTimeout(20)
                .setMaxHeaderSize(64 * 1024);
        return WebClient.wrap(
                VERTX.httpClientBuilder()
                        .with(options)
                        // The pool is so large that no test thread waits for a connection.
                        .with(new PoolOptions().setHttp1MaxSize(1_024))
                        // The request reports the failure. Without a handler, Vert.x would also log it.
                        .withConnectHandler(connection -> connection.exceptionHandler(failure -> {}))
                        .build(),
                options);
    }

    /** Creates a request whose path and query are sent verbatim. */
    static HttpRequest<Buffer> request(WebClient client, String method, URI url) {
        return client.request(
                new RequestOptions().setMethod(HttpMethod.valueOf(method)).setAbsoluteURI(url.toASCIIString()));
    }

    /**
     * Sends the request without retries, and waits for the complete response.
     *
     * @param body the body, or null for none
     * @throws SocketTimeoutException if the timeout expires
     * @throws IOException on any other network error, such as a {@link java.net.ConnectException}
     */
    static HttpResponse<Buffer> send(HttpRequest<Buffer> request, String body, Duration timeout) throws IOException {
        CompletableFuture<HttpResponse<Buffer>> response = new CompletableFuture<>();
        LOOP.runOnContext(now -> Future.succeededFuture(request.idleTimeout(timeout.toMillis()))
                .compose(timed -> timed.sendBuffer(body == null ? null : Buffer.buffer(body)))
                .timeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .onComplete(response::complete, response::completeExceptionally));
        try {
            return response.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new SocketTimeoutException("No response within " + timeout);
            }
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while waiting for a response");
        }
    }

    /** Returns the body decoded as UTF-8, or the empty string if there is none. */
    static String text(HttpResponse<Buffer> response) {
        return response.body() == null ? "" : response.body().toString();
    }

    /** Makes Vert.x use an existing {@link SSLContext}. */
    private static final class FixedContextOptions extends SSLEngineOptions {
        private final SSLContext context;

        FixedContextOptions(SSLContext context) {
            this.context = context;
        }

        @Override
        public SSLEngineOptions copy() {
            return this;
        }

        @Override
        @SuppressWarnings("deprecation") // the replacement takes eight arguments for the same defaults
        public SslContextFactory sslContextFactory() {
            return () -> new JdkSslContext(context, true, ClientAuth.NONE);
        }
    }
}
