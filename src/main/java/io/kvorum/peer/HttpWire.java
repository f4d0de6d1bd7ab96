package io.kvorum.peer;

import io.kvorum.failure.FailureCode;
import io.kvorum.port.Clock;
import io.kvorum.port.Names;
import io.kvorum.port.Scheduler;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.runtime.AddressCache;
import io.kvorum.runtime.WebRequests;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ConnectionPoolTooBusyException;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.SocketAddress;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Calls over HTTP: those of discovery by Vert.x Web Client, all others by the core client below it. A forwarded write keeps its
 * connection while the peer waits for other replicas, so forwards have connections of their own: what the peer answers by itself never
 * waits for them.
 */
public final class HttpWire implements Wire, AutoCloseable {
    private static final int OK = 200;
    /** Far more than any member list takes. Whoever answers at a configured address need not be a node. */
    private static final int MAX_DISCOVERY_BYTES = 16 << 20;

    private final HttpClient client;
    private final HttpClient forwards;
    private final Dialer dialer;
    private final AddressCache addresses;
    private final Clock clock;

    /**
     * Closes both clients when it is closed.
     *
     * @param client for calls that the peer answers by itself, so that connections come free again soon
     * @param forwards for forwarded writes
     * @param names finds out where the peers' names lead: not the clients, whose way is up to the application that made
     *     Vert.x
     */
    public HttpWire(
            HttpClient client, HttpClient forwards, Dialer dialer, Names names, Clock clock, Scheduler scheduler) {
        this.dialer = dialer;
        this.client = client;
        this.forwards = forwards;
        this.addresses = AddressCache.forPeers(names, clock::nanoTime, scheduler);
        this.clock = clock;
    }

    /** Without TLS. */
    public HttpWire(HttpClient client, HttpClient forwards, Names names, Clock clock, Scheduler scheduler) {
        this(client, forwards, Dialer.PLAIN, names, clock, scheduler);
    }

    @Override
    public Future<Reply> call(Call call) {
        return send(call)
                .compose(reply -> asksForTls(reply) && dialer.turnToTls() ? send(call) : Future.succeededFuture(reply));
    }

    private static boolean asksForTls(Reply reply) {
        return reply.status() == FailureCode.TLS_REQUIRED.status()
                && PeerHttp.problem(reply).code() == FailureCode.TLS_REQUIRED;
    }

    private Future<Reply> send(Call call) {
        HostAndPort target = target(call.address());
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.valueOf(call.method()))
                .setHost(target.host())
                .setPort(target.port())
                .setURI(call.path())
                .setTimeout(call.timeoutMillis());
        return (SeedProbe.PATHS.contains(call.path()) ? byWebClient(call, options) : byCoreClient(call, options))
                .recover(failure -> Future.failedFuture(TlsFailures.ofCall(failure)));
    }

    private Future<Reply> byCoreClient(Call call, RequestOptions options) {
        return connect(call, options)
                .compose(request -> call.body() == null ? request.send() : request.send(call.body()))
                .compose(response -> {
                    noteWhoAnswered(call, options, response);
                    boolean isCertified = isCertified(call, response);
                    return response.body()
                            .map(body -> new HttpReply(response.statusCode(), response.headers(), body, isCertified));
                });
    }

    private Future<Reply> byWebClient(Call call, RequestOptions options) {
        // Web Client's answer does not tell its connection, which may be closed by the time the body is there.
        AtomicBoolean isCertified = new AtomicBoolean();
        Function<RequestOptions, Future<HttpClientRequest>> connect = asked -> connect(call, asked)
                .onSuccess(request -> request.response().onSuccess(response -> {
                    noteWhoAnswered(call, options, response);
                    isCertified.set(isCertified(call, response));
                }));
        return WebRequests.send(client, connect, options, call.body(), MAX_DISCOVERY_BYTES)
                .map(response ->
                        new HttpReply(response.statusCode(), response.headers(), response.body(), isCertified.get()));
    }

    private void noteWhoAnswered(Call call, RequestOptions options, HttpClientResponse response) {
        if (!isWhoWasMeant(call, response)) {
            addresses.tryLast(
                    options.getHost(),
                    response.request().connection().remoteAddress().hostAddress());
        }
    }

    private boolean isCertified(Call call, HttpClientResponse response) {
        return dialer.isCertified(
                response.request().connection(), call.headers().get(InternalHeaders.RECEIVER));
    }

    /** A request with the call's headers, of which nothing is sent yet. */
    private Future<HttpClientRequest> connect(Call call, RequestOptions options) {
        boolean forward = PeerCalls.isForward(call.path());
        return connect(call, options, forward ? forwards : client)
                .compose(
                        request -> {
                            call.headers().forEach(request::putHeader);
                            if (call.contentType() != null) {
                                request.putHeader(HttpHeaders.CONTENT_TYPE, call.contentType());
                            }
                            return Future.succeededFuture(request);
                        },
                        failure -> Future.failedFuture(unsent(failure, forward)));
    }

    /**
     * Several nodes may have one name, as the pods of a headless service do, and this node may be among them. Whoever asks any of
     * them means one that can help; a new one has nothing to tell and answers 204.
     */
    private static boolean isWhoWasMeant(Call call, HttpClientResponse response) {
        String node = call.headers().get(InternalHeaders.RECEIVER);
        return node == null ? response.statusCode() == OK : node.equals(response.getHeader(InternalHeaders.NODE));
    }

    private Future<HttpClientRequest> connect(Call call, RequestOptions options, HttpClient through) {
        String node = call.headers().get(InternalHeaders.RECEIVER);
        if (AddressCache.isLiteral(options.getHost())) {
            return dial(through, options, node);
        }
        long deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(call.timeoutMillis());
        return addresses
                .of(options.getHost(), call.timeoutMillis())
                .compose(found -> connect(options, through, node, found, deadlineNanos));
    }

    /** Takes a connection to the first of the addresses where there is one; each may take an even share of the time. */
    private Future<HttpClientRequest> connect(
            RequestOptions options, HttpClient through, String node, List<String> found, long deadlineNanos) {
        String address = found.get(0);
        List<String> others = found.subList(1, found.size());
        long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.nanoTime());
        options.setServer(SocketAddress.inetSocketAddress(options.getPort(), address))
                .setConnectTimeout(Math.max(1, left / found.size()));
        return dial(through, options, node).recover(failure -> {
            addresses.tryLast(options.getHost(), address);
            return others.isEmpty() || failure instanceof ConnectionPoolTooBusyException
                    ? Future.failedFuture(failure)
                    : connect(options, through, node, others, deadlineNanos);
        });
    }

    /** Timers still make calls while the node stops, and a closed client throws. */
    private Future<HttpClientRequest> dial(HttpClient through, RequestOptions options, String node) {
        try {
            return dialer.dial(through, options, node);
        } catch (IllegalStateException closed) {
            return Future.failedFuture(new ConnectException("this node is stopping (" + closed.getMessage() + ")"));
        }
    }

    /** Why a call was not sent: without a connection in time nothing was, and that is certain. */
    private static Throwable unsent(Throwable failure, boolean forward) {
        if (!(failure instanceof TimeoutException)) {
            return failure;
        }
        return forward
                ? new ConnectionPoolTooBusyException(failure.getMessage())
                // Its connections come free again soon, so it is the peer that takes no new one.
                : new ConnectTimeoutException(failure.getMessage());
    }

    /** An IPv6 literal keeps its brackets: the Host header is made of it, and without them nobody can read that. */
    static HostAndPort target(String address) {
        int colon = address.lastIndexOf(':');
        return HostAndPort.create(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    private record HttpReply(int status, MultiMap headers, Buffer body, boolean isCertified) implements Reply {
        @Override
        public String header(String name) {
            return headers.get(name);
        }
    }

    @Override
    public void close() {
        client.close();
        forwards.close();
    }
}
