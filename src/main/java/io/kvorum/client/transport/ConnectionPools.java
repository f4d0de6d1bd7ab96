package io.kvorum.client.transport;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.connection.ClientTls;
import io.kvorum.client.connection.Connector;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.connection.OldAddressCheck;
import io.kvorum.client.failover.HealthChecks.Report;
import io.kvorum.client.http.HttpCall;
import io.kvorum.cluster.Sickness;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.runtime.WebRequests;
import io.kvorum.runtime.dns.AddressCache;
import io.kvorum.runtime.dns.FreshNames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.client.HttpResponse;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The HTTP connections of one client. Watches and long polls have a pool of their own, so that they never keep other
 * requests waiting. Thread-safe.
 */
public final class ConnectionPools {
    /**
     * The client's limit on response headers. It is generous because a node returns a key's context as a header too, as
     * long as the context takes at most half of the node's own header limit.
     */
    private static final int MAX_HEADER_BYTES = 64 * 1024;
    /**
     * Nodes close connections that have been idle for a minute. The client drops its own much earlier. Otherwise a
     * write could be sent on a connection that is just being closed, and its outcome would be unknown for no good
     * reason.
     */
    private static final int KEEP_ALIVE_SECONDS = 20;

    /**
     * The maximum size of one socket read. By default, Vert.x would cut such a read into eight chunks and handle each
     * separately.
     */
    private static final int CHUNK_BYTES = 64 * 1024;

    /** The maximum number of watches and long polls per endpoint. Each holds a connection of its own. */
    private static final int MAX_LONG_REQUESTS = 10_000;

    private static final long RECONNECT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final HttpTransport transport;
    private final Vertx vertx;
    private final KvClientOptions options;

    /** The pool for ordinary requests. */
    private final HttpClient http;
    /** The pool for watches, long polls and background probes. */
    private final HttpClient longHttp;

    private final Connector connector;
    private final Connector longConnector;
    private final FreshNames names;
    private final AddressCache addresses;
    private final OldAddressCheck oldAddresses;
    private final HealthProbe probe;
    private final DiscoveredMembers members;
    private final ClientCertificateCheck certificateCheck = new ClientCertificateCheck();

    /**
     * The number of unbatched requests in each endpoint's pool, whether they have a connection or are waiting for one.
     */
    private final Map<Endpoint, AtomicInteger> pooled = new ConcurrentHashMap<>();

    /** A race between threads closes one connection too many. */
    private volatile long nextReconnectNanos;

    /**
     * The connections that the next request to get them will close. Closing one sooner would race with the pool, which may be
     * handing it to a call on another event loop.
     */
    private final Set<HttpConnection> troubled =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    ConnectionPools(
            HttpTransport transport,
            Vertx vertx,
            KvClientOptions options,
            Clock clock,
            Scheduler timers,
            Supplier<String> clusterId) {
        this.transport = transport;
        this.vertx = vertx;
        this.options = options;
        this.nextReconnectNanos = clock.nanoTime();
        HttpClientOptions settings = ClientTls.options(options.credentials())
                .setConnectTimeout((int) Math.min(options.connectTimeout().toMillis(), Integer.MAX_VALUE))
                .setKeepAliveTimeout(KEEP_ALIVE_SECONDS)
                .setMaxHeaderSize(MAX_HEADER_BYTES);
        this.names = new FreshNames(vertx);
        this.addresses = AddressCache.forClient(vertx, names, clock::nanoTime, timers);
        this.http = client(new HttpClientOptions(settings).setMaxChunkSize(CHUNK_BYTES), options.connections());
        this.connector = new Connector(request -> untroubled(http, request), addresses, clock::nanoTime);
        this.longHttp = client(settings, MAX_LONG_REQUESTS);
        this.longConnector = new Connector(request -> untroubled(longHttp, request), addresses, clock::nanoTime);
        this.oldAddresses = new OldAddressCheck(vertx, addresses, this::probeAddress);
        this.probe = new HealthProbe(transport);
        this.members = new DiscoveredMembers(transport, clusterId);
    }

    private HttpClient client(HttpClientOptions settings, int connections) {
        return vertx.httpClientBuilder()
                .with(settings)
                .with(new PoolOptions().setHttp1MaxSize(connections).setMaxWaitQueueSize(options.waitQueue()))
                // The requests on a broken connection fail with the cause. Without a handler, Vert.x also logs an
                // error.
                .withConnectHandler(connection -> connection.exceptionHandler(reportedElsewhere -> {}))
                .build();
    }

    /** Opens a request, and gets rid of the connection that the pool offers if that is troubled. */
    private Future<HttpClientRequest> untroubled(HttpClient pool, RequestOptions requestOptions) {
        return pool.request(requestOptions).compose(request -> {
            if (!troubled.remove(request.connection())) {
                return Future.succeededFuture(request);
            }
            if (options.connections() == 1) {
                // Calls must keep their order, and asking the pool again would put this one last.
                return Future.succeededFuture(request.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE));
            }
            request.exceptionHandler(unsent -> {}).connection().close();
            return untroubled(pool, requestOptions);
        });
    }

    /** Creates the options for a request, including the client's access token. */
    RequestOptions requestOptions(Endpoint endpoint, HttpMethod method, String uri, String requestId) {
        RequestOptions request =
                endpoint.newRequest().setMethod(method).setURI(uri).putHeader(HttpCall.REQUEST_ID, requestId);
        String header = transport.authorization().header();
        return header == null ? request : request.putHeader("Authorization", header);
    }

    /** Opens a request to one endpoint. The result completes once the request has a connection. */
    Future<HttpClientRequest> request(Endpoint endpoint, RequestOptions requestOptions) {
        // Failures also reach the response's future. Without this handler, Vert.x logs every abandoned attempt as an
        // error.
        return request(connector, endpoint, requestOptions)
                .map(request -> request.exceptionHandler(reportedElsewhere -> {}));
    }

    /** Like {@link #request}, but uses the pool for watches and long polls. */
    public Future<HttpClientRequest> longRequest(Endpoint endpoint, RequestOptions requestOptions) {
        return request(longConnector, endpoint, requestOptions).map(request -> {
            if (requestOptions.getServer() instanceof SocketAddress address) {
                oldAddresses.add(endpoint, address, request.connection());
            }
            return request.exceptionHandler(reportedElsewhere -> {});
        });
    }

    private boolean isDiscovered(Endpoint endpoint) {
        return options.discover() && !transport.endpoints().configured().contains(endpoint);
    }

    /** Yields the response to a probe, or fails if another server has taken over a discovered member's address. */
    Future<HttpClientResponse> verifyCluster(Endpoint endpoint, HttpClientResponse response) {
        return isDiscovered(endpoint) ? members.identified(response) : Future.succeededFuture(response);
    }

    private Future<HttpClientRequest> request(Connector pool, Endpoint endpoint, RequestOptions requestOptions) {
        if (isDiscovered(endpoint)) {
            return members.request(endpoint, () -> pool.request(requestOptions), requestOptions.getConnectTimeout());
        }
        return endpoint.ssl() && ClientTls.mayShowCertificate(options.credentials())
                ? certificateCheck.request(pool, endpoint, requestOptions)
                : pool.request(requestOptions);
    }

    /** Sends a request as {@link WebRequests#send} does, with this client's limit on the size of responses. */
    Future<HttpResponse<Buffer>> sendWithWebClient(
            Function<RequestOptions, Future<HttpClientRequest>> connect, RequestOptions request, Buffer body) {
        return WebRequests.send(http, connect, request, body, options.maxAnswerBytes());
    }

    /**
     * Probes an endpoint before a call is sent to it. A frozen node still accepts connections but never responds, so a
     * write sent to it would have an unknown outcome. Any response counts as success, because not every proxy forwards
     * the probe.
     */
    Future<Report> probeBeforeCall(Endpoint endpoint) {
        return probe.shared(
                connector::request,
                endpoint,
                Math.max(options.timeout().toMillis(), options.connectTimeout().toMillis()));
    }

    private Future<?> probeAddress(Endpoint endpoint, SocketAddress address) {
        return probe.send(
                requestOptions -> longHttp.request(requestOptions.setServer(address)),
                endpoint,
                options.connectTimeout().toMillis());
    }

    /** Probes an endpoint through the pool for long requests, so as not to take a connection that a call is waiting for. */
    Future<Report> probeInBackground(Endpoint endpoint) {
        return probe.send(
                longConnector::request, endpoint, options.connectTimeout().toMillis());
    }

    /**
     * Marks the connection as troubled if this response is late, a server error or from a sick node, so that a load
     * balancer chooses again. Only one a second is marked, because a deadline that is too short for any node would
     * otherwise cost a connection per call.
     *
     * @param isLate whether no call waits for the response any more
     */
    void reconnectIfTroubled(HttpClientResponse response, boolean isLate) {
        // With one connection, later calls must not overtake the rest of a batch that a sick node is still running.
        boolean isSick = options.connections() > 1 && response.headers().contains(Sickness.HEADER);
        if ((isLate || isSick || response.statusCode() >= 500) && transport.nowNanos() - nextReconnectNanos >= 0) {
            nextReconnectNanos = transport.nowNanos() + RECONNECT_INTERVAL_NANOS;
            troubled.add(response.request().connection());
        }
    }

    /** Counts a request as being in the endpoint's pool until the request ends. */
    <T> Future<T> countPooled(Endpoint endpoint, Future<T> request) {
        AtomicInteger count = pooled.computeIfAbsent(endpoint, first -> new AtomicInteger());
        count.incrementAndGet();
        return request.andThen(ended -> count.decrementAndGet());
    }

    /**
     * Whether the endpoint's wait queue is full. The pool would report that too, but only after the request was built,
     * and at the cost of a stack trace.
     */
    boolean isFull(Endpoint endpoint) {
        AtomicInteger count = pooled.get(endpoint);
        return count != null && count.get() - options.connections() >= options.waitQueue();
    }

    DiscoveredMembers members() {
        return members;
    }

    /** Drops the state of all endpoints but these. */
    void retain(Set<Endpoint> inUse) {
        probe.retain(inUse);
        pooled.keySet().retainAll(inUse);
        addresses.retain(inUse.stream().map(Endpoint::target).collect(Collectors.toSet()));
    }

    Future<Void> close() {
        oldAddresses.close();
        names.close();
        return Future.join(http.close(), longHttp.close()).mapEmpty();
    }
}
