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

/** Vert.x Web Client for tests that block. All clients share one Vert.x, which is no node's and ends with the JVM. */
final class WebClients {
    private static final Vertx VERTX = Vertx.vertx(new VertxOptions()
            .setEventLoopPoolSize(1)
            .setUseDaemonThread(true)
            // Its warnings on a busy machine would stand among the lines that tests expect of a node.
            .setMaxEventLoopExecuteTime(Long.MAX_VALUE));

    private static final Context LOOP = VERTX.getOrCreateContext();

    static final WebClient PLAIN = create(new WebClientOptions());

    private WebClients() {}

    /** A client with connections of its own, which trusts and shows what the context does. */
    static WebClient overTls(SSLContext context) {
        WebClientOptions options = new WebClientOptions();
        options.setSslEngineOptions(new GivenContext(context));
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
                        // No thread of a test waits for the connection of another.
                        .with(new PoolOptions().setHttp1MaxSize(1_024))
                        // The request hears of a failure. Without a handler Vert.x would log it too.
                        .withConnectHandler(connection -> connection.exceptionHandler(failure -> {}))
                        .build(),
                options);
    }

    /** A request whose path and query go out as they are spelt. */
    static HttpRequest<Buffer> request(WebClient client, String method, URI url) {
        return client.request(
                new RequestOptions().setMethod(HttpMethod.valueOf(method)).setAbsoluteURI(url.toASCIIString()));
    }

    /**
     * Sends it once and waits for the whole answer.
     *
     * @param body null for none
     * @throws SocketTimeoutException when patience ran out
     * @throws IOException what else the network said, for example a {@link java.net.ConnectException}
     */
    static HttpResponse<Buffer> send(HttpRequest<Buffer> request, String body, Duration patience) throws IOException {
        CompletableFuture<HttpResponse<Buffer>> answer = new CompletableFuture<>();
        LOOP.runOnContext(now -> Future.succeededFuture(request.idleTimeout(patience.toMillis()))
                .compose(timed -> timed.sendBuffer(body == null ? null : Buffer.buffer(body)))
                .timeout(patience.toMillis(), TimeUnit.MILLISECONDS)
                .onComplete(answer::complete, answer::completeExceptionally));
        try {
            return answer.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new SocketTimeoutException("No answer within " + patience);
            }
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while waiting for an answer");
        }
    }

    /** The body in UTF-8, the empty string when there is none. */
    static String text(HttpResponse<Buffer> response) {
        return response.body() == null ? "" : response.body().toString();
    }

    private static final class GivenContext extends SSLEngineOptions {
        private final SSLContext context;

        GivenContext(SSLContext context) {
            this.context = context;
        }

        @Override
        public SSLEngineOptions copy() {
            return this;
        }

        @Override
        @SuppressWarnings("deprecation") // its successor wants eight arguments, for the same defaults
        public SslContextFactory sslContextFactory() {
            return () -> new JdkSslContext(context, true, ClientAuth.NONE);
        }
    }
}
