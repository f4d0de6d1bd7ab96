package io.kvorum.client.transport;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.connection.Authorization;
import io.kvorum.client.connection.ClientTls;
import io.kvorum.client.connection.Connector;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.connection.HandshakeAdvice;
import io.kvorum.client.connection.OldAddressCheck;
import io.kvorum.client.failover.Endpoints;
import io.kvorum.client.failover.HealthChecks;
import io.kvorum.client.failover.HealthChecks.Report;
import io.kvorum.client.failover.MemberDiscovery;
import io.kvorum.client.failover.NodeRanges;
import io.kvorum.client.failover.RetryBudget;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.http.HttpRequests;
import io.kvorum.client.http.LazyCall;
import io.kvorum.client.http.Payload;
import io.kvorum.client.http.SinglePayload;
import io.kvorum.client.protocol.BatchItems;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.cluster.Sickness;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.request.Attempt;
import io.kvorum.request.Operation;
import io.kvorum.request.retry.WriteIds;
import io.kvorum.runtime.SystemClock;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.VertxScheduler;
import io.kvorum.runtime.WebRequests;
import io.kvorum.runtime.dns.AddressCache;
import io.kvorum.runtime.dns.FreshNames;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.client.HttpResponse;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The connections, endpoint health and retry budget of one client, shared by all its calls. Each call runs as a
 * {@link RetryingCall}.
 */
public final class HttpTransport {
    private static final Clock CLOCK = new SystemClock();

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

    /**
     * How often to ask again for the time of a cluster that accepts no write ids, because it may have been upgraded.
     */
    private static final long TIME_RECHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Pattern TIME = Pattern.compile("[0-9]{1,14}");

    private final Vertx vertx;
    private final Clock clock;
    private final KvClientOptions options;
    private final int maxRounds;
    private final FreshNames names;
    private final HttpClient http;
    private final Connector connector;
    /** Watches and long polls have a pool of their own, so that they never keep other requests waiting. */
    private final HttpClient longHttp;

    private final Connector longConnector;
    private final OldAddressCheck oldAddresses;
    private final Endpoints endpoints;
    private final HealthProbe probe = new HealthProbe(this);
    private final HealthChecks healthChecks;
    private final RetryBudget budget;

    /** Null if writes get no ids. */
    private final WriteIds writeIds;

    private volatile boolean closed;
    private final Authorization authorization;
    private final RefusalDelay refusalDelay;

    /**
     * The number of unbatched requests in each endpoint's pool, whether they have a connection or are waiting for one.
     */
    private final Map<Endpoint, AtomicInteger> pooled = new ConcurrentHashMap<>();

    private final AddressCache addresses;
    private final DiscoveredMembers members;
    private final EndpointChoice choice;

    /**
     * The context on which all key operations run, so that they can share batches. It belongs to no verticle. Null
     * without batching.
     */
    private final Context batchContext;

    /** Confined to {@link #batchContext}. */
    private final Outboxes outboxes;

    private final ReadRuns readRuns = new ReadRuns(ThreadLocalRandom.current().nextInt());
    private final Uploads uploads;
    /** When data last arrived for a response that {@linkplain Download#fillsLine saturates the network link}. */
    private volatile long lineFullNanos;

    private final ReadSizes readSizes = new ReadSizes();
    /** The timers of calls that run on their caller's context. */
    private final Scheduler timers;

    /** The connections on which a node has accepted the client's certificate. */
    private final Set<HttpConnection> admitted =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    public HttpTransport(Vertx vertx, KvClientOptions options) {
        this(vertx, options, Integer.MAX_VALUE);
    }

    /** Creates a transport whose calls try each endpoint at most {@code maxRounds} times. */
    public HttpTransport(Vertx vertx, KvClientOptions options, int maxRounds) {
        this(vertx, options, maxRounds, CLOCK, new ContextTimers(vertx), own -> new VertxScheduler(vertx, own, CLOCK));
    }

    /**
     * Creates a transport whose calls and health checks run on the given time.
     *
     * @param timers runs each task on the context that scheduled it
     * @param timersOf yields a scheduler that runs its tasks on the given context
     */
    public HttpTransport(
            Vertx vertx,
            KvClientOptions options,
            int maxRounds,
            Clock clock,
            Scheduler timers,
            Function<Context, Scheduler> timersOf) {
        this.clock = clock;
        this.timers = timers;
        this.budget = new RetryBudget(clock::nanoTime);
        this.refusalDelay = new RefusalDelay(clock::nanoTime);
        this.uploads = new Uploads(clock::nanoTime);
        this.lineFullNanos = clock.nanoTime();
        this.maxRounds = maxRounds;
        this.vertx = vertx;
        this.options = options;
        this.endpoints = new Endpoints(options, clock::nanoTime);
        this.authorization = new Authorization(options.credentials(), clock::nanoTime);
        HttpClientOptions settings = ClientTls.options(options.credentials())
                .setConnectTimeout((int) Math.min(options.connectTimeout().toMillis(), Integer.MAX_VALUE))
                .setKeepAliveTimeout(KEEP_ALIVE_SECONDS)
                .setMaxHeaderSize(MAX_HEADER_BYTES);
        this.names = new FreshNames(vertx);
        this.addresses = AddressCache.forClient(vertx, names, clock::nanoTime, timers);
        this.http = client(new HttpClientOptions(settings).setMaxChunkSize(CHUNK_BYTES), options.connections());
        this.connector = new Connector(http, addresses, clock::nanoTime);
        this.longHttp = client(settings, MAX_LONG_REQUESTS);
        this.longConnector = new Connector(longHttp, addresses, clock::nanoTime);
        this.oldAddresses = new OldAddressCheck(vertx, addresses, this::hearAt);
        MemberDiscovery discovery =
                new MemberDiscovery(endpoints.configured(), options.discover(), new DiscoveryHost(), clock::nanoTime);
        this.members = new DiscoveredMembers(this, discovery::clusterId);
        this.choice = new EndpointChoice(options, endpoints, discovery, readRuns);
        Context own = VertxContexts.create(vertx);
        Scheduler ownTimers = timersOf.apply(own);
        this.batchContext = options.batching() ? own : null;
        this.outboxes = batchContext == null ? null : new Outboxes(this, ownTimers);
        // Health checks use the pool for long requests, so that they never take a connection that a call is waiting
        // for.
        this.healthChecks = new HealthChecks(
                endpoints,
                ownTimers,
                clock::nanoTime,
                endpoint -> probe.send(
                        longConnector::request,
                        endpoint,
                        options.connectTimeout().toMillis()));
        // With one connection, calls take effect in order, and a retried write would break that order.
        this.writeIds = options.retryWrites() && options.connections() > 1
                ? new WriteIds(clock::nanoTime, () -> new SecureRandom().nextLong())
                : null;
    }

    private HttpClient client(HttpClientOptions settings, int connections) {
        return vertx.httpClientBuilder()
                .with(settings)
                .with(new PoolOptions().setHttp1MaxSize(connections).setMaxWaitQueueSize(options.waitQueue()))
                // The requests on a broken connection fail with the cause. Without a handler, Vert.x also logs an
                // error.
                .withConnectHandler(connection -> connection.exceptionHandler(toldElsewhere -> {}))
                .build();
    }

    /**
     * Sends a request, trying each endpoint once. The result always completes within the timeout.
     *
     * @param timeout null for the client's default, in which case the node also applies its default deadline
     */
    public <T> Future<T> send(HttpCall<T> call, Duration timeout) {
        return send(new SinglePayload<>(call, Payload.Policy.ONCE), timeout, patience(timeout));
    }

    /**
     * Sends a payload, and retries it according to its policy.
     *
     * @param timeout the timeout that the node is told; null for the node's default
     * @param patience the timeout that the client enforces
     */
    public <T> Future<T> send(Payload<T> call, Duration timeout, Duration patience) {
        return start(new RetryingCall<>(this, call, timers, timeout, patience, null, choice.inOrder()));
    }

    /** Like {@link #send(Payload, Duration, Duration)}, but tries these endpoints in turn, the unhealthy ones last. */
    public <T> Future<T> sendTo(List<Endpoint> order, Payload<T> call, Duration timeout, Duration patience) {
        return start(new RetryingCall<>(this, call, timers, timeout, patience, null, endpoints.inOrder(order)));
    }

    /** Sends a read of the key that a node may hold for {@code waitMillis}, in addition to the timeout. */
    public <T> Future<T> longPoll(String key, HttpCall<T> call, Duration timeout, long waitMillis) {
        Payload<T> read = new SinglePayload<>(call, Payload.Policy.ONCE);
        Duration patience = patience(timeout);
        return start(new RetryingCall<>(this, read, timers, timeout, patience, waitMillis, choice.following(key)));
    }

    private Duration patience(Duration timeout) {
        return timeout != null ? timeout : options.timeout();
    }

    /**
     * Sends a read or write of one key, which may share a batch with other calls. The result completes on the caller's
     * context.
     */
    public <T> Future<T> sendOfKey(KvRequest request, Function<HttpCall.Answer, T> reader) {
        boolean fitsBatch = batchContext != null
                && BatchItems.fits(request)
                && !(request.operation() == Operation.GET && readSizes.areLarge());
        LazyCall<T> lazy =
                fitsBatch ? HttpRequests.lazily(request, reader) : LazyCall.of(HttpRequests.of(request, reader));
        Payload<T> call = new SinglePayload<>(lazy, request, writeIds);
        Duration timeout = request.timeout();
        Duration patience = patience(timeout);
        if (batchContext == null) {
            Future<T> result =
                    start(new RetryingCall<>(this, call, timers, timeout, patience, null, choice.byKey(request)));
            return choice.routesKeys() ? result.andThen(ended -> readRuns.saw(ended.result())) : result;
        }
        Context caller = vertx.getOrCreateContext();
        Promise<T> told = Promise.promise();
        // The call is started inside compose, so that the caller is told of any exception.
        batchContext.runOnContext(v -> Future.succeededFuture()
                .compose(now -> {
                    List<Endpoint> preferred = fitsBatch ? choice.inBatches(request, outboxes) : choice.byKey(request);
                    return new RetryingCall<>(this, call, outboxes.scheduler(), timeout, patience, null, preferred)
                            .startInOutboxes(request, fitsBatch);
                })
                .onComplete(result -> {
                    readRuns.saw(result.result());
                    readSizes.saw(result.result());
                    caller.runOnContext(back -> told.handle(result));
                }));
        return told.future();
    }

    /** Sends a request to the given endpoint only, without failover. */
    <T> Future<T> ask(Endpoint endpoint, HttpCall<T> call) {
        Payload<T> once = new SinglePayload<>(call, Payload.Policy.ONCE);
        return start(new RetryingCall<>(this, once, timers, null, options.timeout(), null, List.of(endpoint)));
    }

    private <T> Future<T> start(RetryingCall<T> call) {
        Context context = vertx.getOrCreateContext();
        if (VertxContexts.isRunningOn(context)) {
            call.start();
        } else {
            context.runOnContext(v -> call.start());
        }
        return call.result();
    }

    public Outboxes outboxes() {
        return outboxes;
    }

    public EndpointChoice choice() {
        return choice;
    }

    public HealthChecks healthChecks() {
        return healthChecks;
    }

    Uploads uploads() {
        return uploads;
    }

    long lineFullNanos() {
        return lineFullNanos;
    }

    /** Records the arrival of a chunk of a response body. */
    void arrived(Endpoint endpoint, Download download, int bytes) {
        long now = nowNanos();
        download.arrived(bytes, now);
        if (download.fillsLine()) {
            lineFullNanos = now;
            endpoints.stats(endpoint).heard(now);
        }
    }

    RetryBudget budget() {
        return budget;
    }

    public WriteIds writeIds() {
        return writeIds;
    }

    int maxRounds() {
        return maxRounds;
    }

    boolean isClosed() {
        return closed;
    }

    /** Whether a write should first probe the endpoint to learn the cluster's time, which write ids are based on. */
    boolean lacksTime(Endpoint endpoint) {
        return !writeIds.knowsTime() && !endpoints.stats(endpoint).wasHeardSince(nowNanos() - TIME_RECHECK_NANOS);
    }

    /**
     * Processes the headers of a response to a key operation. A healthy node that reports no time accepts no write ids,
     * for example after a restore into an older release, so the client stops sending them.
     */
    void heard(Endpoint endpoint, HttpClientResponse response, long sentNanos) {
        MultiMap headers = response.headers();
        heard(endpoint, headers, sentNanos);
        boolean wasRead = response.statusCode() == 200 || response.statusCode() == 400;
        if (writeIds != null
                && wasRead
                && !headers.contains(Attempt.TIME_HEADER)
                && headers.contains(HttpCall.REQUEST_ID)
                && !headers.contains(Sickness.HEADER)) {
            writeIds.forgetTime();
        }
    }

    /** Records what the headers of any response say about the node's health and the cluster's time. */
    void heard(Endpoint endpoint, MultiMap headers, long sentNanos) {
        String time = writeIds == null ? null : headers.get(Attempt.TIME_HEADER);
        if (time != null && TIME.matcher(time).matches()) {
            writeIds.hear(Long.parseLong(time), sentNanos);
        }
        endpoints.heard(endpoint, headers.contains(Sickness.HEADER));
    }

    static String newRequestId() {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    /** Creates the options for a request, including the client's access token. */
    RequestOptions requestOptions(Endpoint endpoint, HttpMethod method, String uri, String requestId) {
        RequestOptions request =
                endpoint.newRequest().setMethod(method).setURI(uri).putHeader(HttpCall.REQUEST_ID, requestId);
        String header = authorization.header();
        return header == null ? request : request.putHeader("Authorization", header);
    }

    /** Reads a response to its end, within this client's size limit, and records the progress in {@code download}. */
    Future<HttpCall.Answer> wholeAnswer(
            Endpoint endpoint, HttpClientResponse response, String requestId, Download download) {
        Promise<HttpCall.Answer> whole = Promise.promise();
        ResponseBody body = new ResponseBody(download.length);
        response.exceptionHandler(whole::tryFail);
        response.handler(chunk -> {
            arrived(endpoint, download, chunk.length());
            if (body.length() + (long) chunk.length() > options.maxAnswerBytes()) {
                whole.tryFail(answerTooLong());
                response.request().reset();
            } else {
                body.add(chunk);
            }
        });
        response.endHandler(v -> whole.tryComplete(
                HttpCall.Answer.of(response.statusCode(), response.headers(), body.whole(), requestId)));
        return whole.future();
    }

    IOException answerTooLong() {
        return new IOException(
                "the body exceeds the client's limit of " + options.maxAnswerBytes() + " bytes (maxAnswerBytes)");
    }

    /**
     * Probes an endpoint before a call is sent to it. A frozen node still accepts connections but never responds, so a
     * write sent to it would have an unknown outcome. Any response counts as success, because not every proxy forwards
     * the probe.
     */
    Future<Report> hear(Endpoint endpoint) {
        return probe.shared(
                connector::request,
                endpoint,
                Math.max(options.timeout().toMillis(), options.connectTimeout().toMillis()));
    }

    private Future<?> hearAt(Endpoint endpoint, SocketAddress address) {
        return probe.send(
                requestOptions -> longHttp.request(requestOptions.setServer(address)),
                endpoint,
                options.connectTimeout().toMillis());
    }

    /** Sends a request as {@link WebRequests#send} does, with this client's limit on the size of responses. */
    Future<HttpResponse<Buffer>> byWebClient(
            Function<RequestOptions, Future<HttpClientRequest>> connect, RequestOptions request, Buffer body) {
        return WebRequests.send(http, connect, request, body, options.maxAnswerBytes());
    }

    public Vertx vertx() {
        return vertx;
    }

    public KvClientOptions options() {
        return options;
    }

    /** Opens a request to one endpoint. The result completes once the request has a connection. */
    Future<HttpClientRequest> request(Endpoint endpoint, RequestOptions requestOptions) {
        // Failures also reach the response's future. Without this handler, Vert.x logs every abandoned attempt as an
        // error.
        return request(connector, endpoint, requestOptions)
                .map(request -> request.exceptionHandler(toldElsewhere -> {}));
    }

    /** Like {@link #request}, but uses the pool for watches and long polls. */
    public Future<HttpClientRequest> longRequest(Endpoint endpoint, RequestOptions requestOptions) {
        return request(longConnector, endpoint, requestOptions).map(request -> {
            if (requestOptions.getServer() instanceof SocketAddress address) {
                oldAddresses.add(endpoint, address, request.connection());
            }
            return request.exceptionHandler(toldElsewhere -> {});
        });
    }

    private boolean isDiscovered(Endpoint endpoint) {
        return options.discover() && !endpoints.configured().contains(endpoint);
    }

    /** Yields the response to a probe, or fails if another server has taken over a discovered member's address. */
    Future<HttpClientResponse> identified(Endpoint endpoint, HttpClientResponse response) {
        return isDiscovered(endpoint) ? members.identified(response) : Future.succeededFuture(response);
    }

    private Future<HttpClientRequest> request(Connector pool, Endpoint endpoint, RequestOptions requestOptions) {
        if (isDiscovered(endpoint)) {
            return members.request(endpoint, () -> pool.request(requestOptions), requestOptions.getConnectTimeout());
        }
        Future<HttpClientRequest> connected = pool.request(requestOptions);
        if (!endpoint.ssl() || !ClientTls.mayShowCertificate(options.credentials())) {
            return connected;
        }
        return connected.compose(request -> admitted.contains(request.connection())
                ? connected
                : admit(endpoint, request, requestOptions.getConnectTimeout())
                        .compose(taken -> pool.request(requestOptions)));
    }

    /**
     * Uses the first request on a connection for a health probe, to learn whether the node accepts the client's
     * certificate. With TLS 1.3 the node checks the certificate while the client is already sending, and its alert may
     * be lost when it closes the connection. A write would then be left with an unknown outcome.
     */
    private Future<Void> admit(Endpoint endpoint, HttpClientRequest request, long millis) {
        request.headers().clear();
        return request.setMethod(HttpMethod.GET)
                .setURI(endpoint.prefix() + HealthProbe.PATH)
                .idleTimeout(millis)
                .send()
                .compose(HttpClientResponse::end)
                .andThen(answer -> {
                    if (answer.succeeded()) {
                        admitted.add(request.connection());
                    }
                })
                .recover(failure -> Future.failedFuture(
                        failure instanceof TimeoutException || HandshakeAdvice.refusedOurCertificate(failure)
                                ? failure
                                : new IOException("the node closed the connection after the"
                                        + " TLS handshake. Check that the client certificate"
                                        + " has not expired and allows clientAuth")));
    }

    public Authorization authorization() {
        return authorization;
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
    boolean isPoolFull(Endpoint endpoint) {
        AtomicInteger count = pooled.get(endpoint);
        return count != null && count.get() - options.connections() >= options.waitQueue();
    }

    RefusalDelay refusalDelay() {
        return refusalDelay;
    }

    public Endpoints endpoints() {
        return endpoints;
    }

    public Future<Void> close() {
        closed = true;
        oldAddresses.close();
        names.close();
        return Future.join(http.close(), longHttp.close()).mapEmpty();
    }

    /** Carries the requests of {@link MemberDiscovery}, and drops the state of members that are no longer in use. */
    private final class DiscoveryHost implements MemberDiscovery.Host {
        @Override
        public Future<Optional<NodeRanges>> ask(Endpoint endpoint) {
            return endpoints.configured().contains(endpoint)
                    ? HttpTransport.this.ask(endpoint, NodeRanges.REQUEST)
                    : members.ranges(endpoint);
        }

        @Override
        public void use(List<Endpoint> all) {
            if (all.equals(endpoints.all())) {
                return;
            }
            Set<Endpoint> inUse = Set.copyOf(all);
            endpoints.use(all);
            healthChecks.retain(inUse);
            probe.retain(inUse);
            pooled.keySet().retainAll(inUse);
            addresses.retain(all.stream().map(Endpoint::target).collect(Collectors.toSet()));
            if (batchContext != null) {
                batchContext.runOnContext(now -> outboxes.retain(inUse));
            }
        }
    }

    /** A scheduler for Vert.x timers, which fire on the context that set them. */
    private record ContextTimers(Vertx vertx) implements Scheduler {
        @Override
        public void soon(Runnable task) {
            vertx.runOnContext(now -> task.run());
        }

        @Override
        public Cancellable after(long delayMillis, Runnable task) {
            long timer = vertx.setTimer(delayMillis, id -> task.run());
            return () -> vertx.cancelTimer(timer);
        }
    }

    Scheduler timers() {
        return timers;
    }

    /** Monotonic nanoseconds on this transport's clock, for deadlines and backoff. */
    public long nowNanos() {
        return clock.nanoTime();
    }

    /** Monotonic nanoseconds on the system's clock, for code that also serves the event bus client. */
    public static long nanoTime() {
        return CLOCK.nanoTime();
    }
}
