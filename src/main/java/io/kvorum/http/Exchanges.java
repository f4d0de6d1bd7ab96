package io.kvorum.http;

import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.Admission;
import io.kvorum.gateway.BodyMemory;
import io.kvorum.gateway.auth.FailedLogins;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.guard.BrowserPolicy;
import io.kvorum.http.guard.Guard;
import io.kvorum.http.guard.RequestAuth;
import io.kvorum.http.health.HealthSource;
import io.kvorum.http.server.AnswerDate;
import io.kvorum.http.server.Audience;
import io.kvorum.http.server.PauseDetector;
import io.kvorum.http.server.ReservedConnections;
import io.kvorum.http.server.UploadTimeout;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.request.Operation;
import io.kvorum.request.Waits;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.TimeUnit;

/**
 * The life cycle of one server's requests: admits each request, runs its handler, and records its completion. Used on
 * one event loop.
 */
final class Exchanges {
    /**
     * The status recorded, as in nginx, for a request whose client did not wait: it disconnected, or set a timeout that
     * was too short. Never sent to a client.
     */
    static final int CLIENT_GONE = 499;

    /** A healing member relays all its event bus requests as batches and lists. */
    private static final String RELAY_PATTERN = "/kv";

    /** How long the server still counts as busy after a response. */
    private static final long BUSY_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long the rest of a refused request may take to arrive before the connection is closed. */
    private static final long DRAIN_SECONDS = 5;

    private final Clock clock;
    private final Scheduler scheduler;
    private final HealthSource health;
    private final AccessLog log;
    private final AccountMeters accountRequests;
    private final AccountMeters accountOperations;
    private final PathMeters batchItemMeters;
    private final MeterRegistry meters;
    private final ReservedConnections reserved;
    private final Admission admission;
    private final Guard guard;
    private final UploadTimeout uploads;
    private final PauseDetector pauses;
    private final RequestIds ids = new RequestIds();
    private final AnswerDate date;
    /** When the server last responded to a client or a forwarding node. */
    private long lastResponseNanos;

    /**
     * @param scheduler the scheduler of the same event loop
     * @param reserved the connections beyond the limit, which serve only other nodes and probes
     */
    Exchanges(
            KvorumConfig config,
            Clock clock,
            Scheduler scheduler,
            HealthSource health,
            MeterRegistry meters,
            ReservedConnections reserved,
            Admission admission,
            Guard guard) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.health = health;
        this.log = new AccessLog(config.log(), clock);
        this.accountRequests = AccountMeters.ofRequests(meters);
        this.accountOperations = AccountMeters.ofOperations(meters);
        this.batchItemMeters = PathMeters.ofBatchItems(meters);
        this.meters = meters;
        this.reserved = reserved;
        this.admission = admission;
        this.guard = guard;
        this.uploads = new UploadTimeout(config.http().idleTimeoutMs(), scheduler, this::isStopping);
        this.pauses = new PauseDetector(clock, scheduler, config.quorum().timeoutMs());
        this.date = new AnswerDate(clock);
        this.lastResponseNanos = clock.nanoTime() - BUSY_WINDOW_NANOS;
    }

    ApiPath path(String pattern, Audience audience) {
        return new ApiPath(pattern, audience, new PathMeters(meters, pattern));
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    Waits.Longest newWaits() {
        return new Waits.Longest(clock);
    }

    Scheduler scheduler() {
        return scheduler;
    }

    BodyMemory memory() {
        return admission.bodies();
    }

    UploadTimeout uploads() {
        return uploads;
    }

    PauseDetector pauses() {
        return pauses;
    }

    HealthSource health() {
        return health;
    }

    AnswerDate date() {
        return date;
    }

    /** Whether the node is stopping, and so will close its connections soon. */
    boolean isStopping() {
        return health.status() == HealthSource.Status.STOPPING;
    }

    /** Whether a client request is in progress, or a response was sent within the last second. */
    boolean isBusy() {
        return admission.requests() > 0 || clock.nanoTime() - lastResponseNanos < BUSY_WINDOW_NANOS;
    }

    /** The time since the last response to a client or a forwarding node. */
    long idleMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - lastResponseNanos);
    }

    /** Runs a request and sends its response. Never throws. */
    void run(ApiPath path, HttpServerRequest request, RequestTarget target) {
        ServerExchange exchange = open(path, request, target);
        Future<Answer> answer;
        try {
            answer = dispatch(path, request, exchange);
        } catch (RuntimeException e) {
            fail(request, exchange, e);
            return;
        }
        answer.onComplete(exchange::respond, exchange::fail);
    }

    private Future<Answer> dispatch(ApiPath path, HttpServerRequest request, ServerExchange exchange) {
        boolean isForNodes = path.audience() == Audience.NODES;
        boolean hasAllowedOrigin = !isForNodes && guard.pages().hasAllowedOrigin(request);
        if (hasAllowedOrigin) {
            BrowserPolicy.addCorsHeaders(request);
        }
        if (hasAllowedOrigin && BrowserPolicy.isPreflight(request)) {
            guard.requireTlsAndHost(request);
            BrowserPolicy.addPreflightHeaders(request, path.methods());
            return Future.succeededFuture(Answer.empty());
        }
        ApiPath.Route route = path.route(exchange);
        if (path.pattern().equals(RELAY_PATTERN)) {
            exchange.auth().allowRelay();
        }
        // Authenticate before applying any limit, so that an unknown caller cannot use up the capacity of legitimate
        // callers.
        exchange.auth().checkAccess(route.need());
        if (!hasAllowedOrigin) {
            BrowserPolicy.requireNoPost(request, path.pattern());
        }
        Audience audience = isForNodes && exchange.caller().isAccount() ? Audience.CLUSTER : path.audience();
        reserved.admit(request, audience);
        admit(exchange, audience);
        return route.handler().handle(exchange);
    }

    private void fail(HttpServerRequest request, ServerExchange exchange, RuntimeException failure) {
        FailedLogins.Penalty penalty = guard.recordFailedLogin(request, failure);
        if (penalty == null) {
            exchange.fail(failure);
        } else {
            scheduler.after(penalty.delayMillis(), () -> exchange.fail(penalty.refusal()));
        }
    }

    /** Refuses a request that matches no path, or that could not be parsed. */
    void refuse(ApiPath path, HttpServerRequest request, KvorumException refusal) {
        ServerExchange exchange = open(path, request, RequestTarget.of(request.uri()));
        try {
            // Sign the refusal, so that a node of a later release can trust that this node lacks the call.
            exchange.auth().verifySignature();
            exchange.fail(refusal);
        } catch (KvorumException badSignature) {
            exchange.fail(badSignature);
        }
    }

    /** Like {@link #refuse}, but also closes the connection, ignoring any later request on it. */
    void refuseAndClose(ApiPath path, HttpServerRequest request, KvorumException refusal) {
        request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        request.connection().shutdown(DRAIN_SECONDS, TimeUnit.SECONDS);
        refuse(path, request, refusal);
    }

    private ServerExchange open(ApiPath path, HttpServerRequest request, RequestTarget target) {
        String id = ids.take(request.headers().get(ResponseWriter.REQUEST_ID));
        return new ServerExchange(this, request, new RequestAuth(guard, request), target, path, id, clock.nanoTime());
    }

    private void admit(ServerExchange exchange, Audience audience) {
        if (audience.isBounded()) {
            admission.admit();
            exchange.markAdmitted();
            health.node().noteRequest();
        }
        if (audience.needsReady() && health.status() != HealthSource.Status.UP) {
            throw new KvorumException(
                    FailureCode.NOT_READY, "The node is " + health.status().wireName());
        }
    }

    /** Releases the admission slot of a request. */
    void releaseSlot() {
        admission.release();
        lastResponseNanos = clock.nanoTime();
    }

    void recordItem(ServerExchange batch, Operation operationOrNull, int status, long nanos) {
        batchItemMeters.record(operationOrNull == null ? PathMeters.OTHER : operationOrNull.name(), status, nanos);
        accountOperations.count(batch.caller());
    }

    /** @param latencyNanos the part of {@code nanos} that the request did not spend waiting as a watch or long poll */
    void recordCompletion(ServerExchange exchange, ApiPath path, int status, long nanos, long latencyNanos) {
        path.meters().record(exchange.method().name(), status, latencyNanos);
        boolean isDataRequest = path.audience() == Audience.DATA;
        if (isDataRequest) {
            accountRequests.count(exchange.caller());
            if (!exchange.hasItems()) {
                accountOperations.count(exchange.caller());
            }
        }
        if (!isDataRequest || !log.logIfSlow(exchange, status, latencyNanos)) {
            log.logRequest(exchange, status, nanos);
        }
        if (path.audience() == Audience.NODES && PeerCalls.isForward(path.pattern())) {
            lastResponseNanos = clock.nanoTime();
        }
    }
}
