package io.kvorum.client.transport;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.connection.Authorization;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.failover.Endpoints;
import io.kvorum.client.failover.HealthChecks;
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
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.request.Operation;
import io.kvorum.request.retry.WriteIds;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.VertxScheduler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Starts the HTTP calls of one client. For each call it picks the order of endpoints and the context to run on, and
 * starts a {@link RetryingCall}. Calls reach the components that they share through its accessors. Thread-safe.
 */
public final class HttpTransport {
    private final Vertx vertx;
    private final Clock clock;
    private final KvClientOptions options;
    /** How many times a call may try each endpoint. */
    private final int maxRounds;
    /** The timers of calls that run on their caller's context. */
    private final Scheduler timers;

    private final Endpoints endpoints;
    private final EndpointChoice choice;
    private final HealthChecks healthChecks;
    private final ReplicaRuns runs = new ReplicaRuns(ThreadLocalRandom.current().nextInt());

    private final ConnectionPools pools;
    private final Authorization authorization;
    private final Uploads uploads;
    private final Downloads downloads;
    private final ResponseObserver observer;

    private final RetryBudget budget;
    private final RefusalDelay refusalDelay;
    /** Null if writes get no ids. */
    private final WriteIds writeIds;

    /**
     * The context on which all key operations run, so that they can share batches. It belongs to no verticle. Null
     * without batching.
     */
    private final Context batchContext;

    /** Confined to {@link #batchContext}. Null without batching. */
    private final Outboxes outboxes;

    private final ReadSizes readSizes = new ReadSizes();

    private volatile boolean closed;

    public HttpTransport(Vertx vertx, KvClientOptions options) {
        this(vertx, options, Integer.MAX_VALUE);
    }

    /** Creates a transport whose calls try each endpoint at most {@code maxRounds} times. */
    public HttpTransport(Vertx vertx, KvClientOptions options, int maxRounds) {
        this(
                vertx,
                options,
                maxRounds,
                ClientClock.SYSTEM,
                new ContextTimers(vertx),
                own -> new VertxScheduler(vertx, own, ClientClock.SYSTEM));
    }

    /**
     * Creates a transport whose calls and health checks run on the given clock and timers.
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
        this.maxRounds = maxRounds;
        this.vertx = vertx;
        this.options = options;
        this.endpoints = new Endpoints(options, clock::nanoTime);
        this.authorization = new Authorization(options.credentials(), clock::nanoTime);
        this.downloads = new Downloads(endpoints, clock, options.maxAnswerBytes());
        MemberDiscovery discovery =
                new MemberDiscovery(endpoints.configured(), options.discover(), new DiscoveryHost(), clock::nanoTime);
        this.pools = new ConnectionPools(this, vertx, options, clock, timers, discovery::clusterId);
        this.choice = new EndpointChoice(options, endpoints, discovery, runs);
        Context own = VertxContexts.create(vertx);
        Scheduler ownTimers = timersOf.apply(own);
        this.batchContext = options.batching() ? own : null;
        this.outboxes = batchContext == null ? null : new Outboxes(this, ownTimers);
        this.healthChecks = new HealthChecks(endpoints, ownTimers, clock::nanoTime, pools::probeInBackground);
        // With one connection, calls take effect in order, and a retried write would break that order.
        this.writeIds = options.retryWrites() && options.connections() > 1
                ? new WriteIds(clock::nanoTime, () -> new SecureRandom().nextLong())
                : null;
        this.observer = new ResponseObserver(endpoints, writeIds, clock);
    }

    public boolean retriesWrites() {
        return writeIds != null;
    }

    /**
     * Sends a request, trying each endpoint once. The result always completes within the timeout.
     *
     * @param timeout null for the client's default, in which case the node also applies its default deadline
     */
    public <T> Future<T> send(HttpCall<T> call, Duration timeout) {
        return send(new SinglePayload<>(call, Payload.Policy.ONCE), timeout, clientTimeout(timeout));
    }

    /**
     * Sends a payload, and retries it according to its policy.
     *
     * @param timeout the timeout that is sent to the node; null for the node's default
     * @param clientTimeout the timeout that the client enforces
     */
    public <T> Future<T> send(Payload<T> call, Duration timeout, Duration clientTimeout) {
        return start(new RetryingCall<>(this, call, timers, timeout, clientTimeout, null, choice.inOrder()));
    }

    /** Like {@link #send(Payload, Duration, Duration)}, but tries these endpoints in turn, the unhealthy ones last. */
    public <T> Future<T> sendTo(List<Endpoint> order, Payload<T> call, Duration timeout, Duration clientTimeout) {
        return start(new RetryingCall<>(this, call, timers, timeout, clientTimeout, null, endpoints.inOrder(order)));
    }

    /** Sends a read of the key that a node may hold for {@code waitMillis}, in addition to the timeout. */
    public <T> Future<T> longPoll(String key, HttpCall<T> call, Duration timeout, long waitMillis) {
        Payload<T> read = new SinglePayload<>(call, Payload.Policy.ONCE);
        Duration clientTimeout = clientTimeout(timeout);
        return start(new RetryingCall<>(this, read, timers, timeout, clientTimeout, waitMillis, choice.following(key)));
    }

    /**
     * Sends an insert that a node may hold for {@code waitMillis}, in addition to the timeout. Like a long poll, it has a connection of its
     * own and joins no batch.
     *
     * @param stopper receives the task that ends the wait early
     */
    public <T> Future<T> queue(KvRequest request, HttpCall<T> call, long waitMillis, Consumer<Runnable> stopper) {
        Payload<T> insert = new SinglePayload<>(LazyCall.of(call), request, writeIds);
        Duration timeout = request.timeout();
        RetryingCall<T> waiting = new RetryingCall<>(
                this, insert, timers, timeout, clientTimeout(timeout), waitMillis, choice.byKey(request));
        Context context = vertx.getOrCreateContext();
        stopper.accept(() -> context.runOnContext(now -> waiting.stopWaiting()));
        return start(waiting);
    }

    private Duration clientTimeout(Duration timeout) {
        return timeout != null ? timeout : options.timeout();
    }

    /**
     * Sends a read or write of one key, which may share a batch with other calls. The result completes on the caller's
     * context.
     *
     * @param isUrgent whether the call passes those that wait for room
     */
    public <T> Future<T> sendKeyRequest(KvRequest request, boolean isUrgent, Function<HttpCall.Answer, T> reader) {
        boolean fitsBatch = batchContext != null
                && BatchItems.fits(request)
                && !(request.operation() == Operation.GET && readSizes.areLarge());
        LazyCall<T> lazy =
                fitsBatch ? HttpRequests.lazily(request, reader) : LazyCall.of(HttpRequests.of(request, reader));
        Payload<T> call = new SinglePayload<>(lazy, request, writeIds);
        Duration timeout = request.timeout();
        Duration clientTimeout = clientTimeout(timeout);
        if (batchContext == null) {
            Future<T> result =
                    start(new RetryingCall<>(this, call, timers, timeout, clientTimeout, null, choice.byKey(request)));
            return choice.routesKeys() ? result.andThen(ended -> runs.saw(ended.result())) : result;
        }
        Context caller = vertx.getOrCreateContext();
        Promise<T> onCaller = Promise.promise();
        // The call is started inside compose, so that the caller receives any exception.
        batchContext.runOnContext(v -> Future.succeededFuture()
                .compose(now -> {
                    List<Endpoint> preferred = fitsBatch ? choice.inBatches(request, outboxes) : choice.byKey(request);
                    return new RetryingCall<>(this, call, outboxes.scheduler(), timeout, clientTimeout, null, preferred)
                            .startInOutboxes(request, fitsBatch, isUrgent);
                })
                .onComplete(result -> {
                    runs.saw(result.result());
                    readSizes.saw(result.result());
                    caller.runOnContext(back -> onCaller.handle(result));
                }));
        return onCaller.future();
    }

    /** Sends a request to the given endpoint only, without failover. */
    <T> Future<T> sendWithoutFailover(Endpoint endpoint, HttpCall<T> call) {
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

    Downloads downloads() {
        return downloads;
    }

    ResponseObserver observer() {
        return observer;
    }

    public ConnectionPools pools() {
        return pools;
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

    public boolean isClosed() {
        return closed;
    }

    static String newRequestId() {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    public Vertx vertx() {
        return vertx;
    }

    public KvClientOptions options() {
        return options;
    }

    public Authorization authorization() {
        return authorization;
    }

    RefusalDelay refusalDelay() {
        return refusalDelay;
    }

    public Endpoints endpoints() {
        return endpoints;
    }

    Scheduler timers() {
        return timers;
    }

    /** Monotonic nanoseconds on this transport's clock, for deadlines and backoff. */
    public long nowNanos() {
        return clock.nanoTime();
    }

    public Future<Void> close() {
        closed = true;
        return pools.close();
    }

    /** Carries the requests of {@link MemberDiscovery}, and drops the state of members that are no longer in use. */
    private final class DiscoveryHost implements MemberDiscovery.Host {
        @Override
        public Future<Optional<NodeRanges>> ask(Endpoint endpoint) {
            return endpoints.configured().contains(endpoint)
                    ? HttpTransport.this.sendWithoutFailover(endpoint, NodeRanges.REQUEST)
                    : pools.members().ranges(endpoint);
        }

        @Override
        public void use(List<Endpoint> all) {
            if (all.equals(endpoints.all())) {
                return;
            }
            Set<Endpoint> inUse = Set.copyOf(all);
            endpoints.use(all);
            healthChecks.retain(inUse);
            pools.retain(inUse);
            if (batchContext != null) {
                batchContext.runOnContext(now -> outboxes.retain(inUse));
            }
        }
    }
}
