package io.kvorum.http;

import io.kvorum.access.Caller;
import io.kvorum.cluster.Sickness;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.ItemOutcome;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.Problems;
import io.kvorum.http.exchange.QueryParameters;
import io.kvorum.http.guard.RequestAuth;
import io.kvorum.http.server.Audience;
import io.kvorum.http.server.BodyLines;
import io.kvorum.http.server.BodyReader;
import io.kvorum.http.server.Connections;
import io.kvorum.http.server.HangUpCheck;
import io.kvorum.http.server.PauseDetector;
import io.kvorum.http.server.TlsState;
import io.kvorum.http.watch.ServerSentEvents;
import io.kvorum.http.watch.WatchRoutes;
import io.kvorum.port.Scheduler;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.replication.Coordinator;
import io.kvorum.request.Abandonment;
import io.kvorum.request.Attempt;
import io.kvorum.request.RequestField;
import io.kvorum.request.Waits;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server's implementation of {@link Exchange}: one HTTP request and its response. Used on one event loop. */
final class ServerExchange implements Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(ServerExchange.class);

    static final CharSequence REQUEST_ID = HttpHeaders.createOptimized("X-Request-Id");

    /** A response larger than this counts against the node's body memory until it is written. */
    private static final int LARGE_RESPONSE_BYTES = 64 * 1024;

    /**
     * The delay before closing a connection whose client is still sending. An immediate close might overtake the
     * response.
     */
    private static final long LINGER_MILLIS = 1_000;

    private static final int OK = 200;
    private static final int UNAVAILABLE = FailureCode.DEADLINE_EXPIRED.status();
    private static final int UNKNOWN = FailureCode.OUTCOME_UNKNOWN.status();

    private static final CharSequence TIME = HttpHeaders.createOptimized(Attempt.TIME_HEADER);
    private static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");

    private static final List<String> PROXY_HEADERS = List.of("X-Forwarded-For", "X-Real-IP", "Forwarded", "Via");

    private final Exchanges owner;
    private final HttpServerRequest request;
    private final RequestAuth auth;
    private final RequestTarget target;
    private final ApiPath path;
    private final String requestId;
    private final long startNanos;
    /** When the request finished arriving, including the body of a client request. Deadlines count from here. */
    private long receivedNanos;

    /**
     * When the request head was read. A streamed batch updates this whenever more lines arrive, so that a process pause
     * does not abandon the items that are read after it.
     */
    private long lastReadNanos;
    /** The shortest timeout that the client gave the request. */
    private long clientTimeoutMillis = Long.MAX_VALUE;

    /** Whether the request passed admission control. Only then do its bodies count against the memory budget. */
    private boolean admitted;

    /** The memory reserved for the request's body, in bytes. */
    private long reservedBytes;

    /** Whether the body's memory has been released, after which no more is reserved. */
    private boolean memoryReleased;

    /** The wait times of the request's reads and writes; null until the first is timed. */
    private Waits.Longest waits;

    private long sentBytes;

    /** Completes when a streamed response body has been sent; null if the response is not streamed. */
    private Future<Void> stream;

    /** The time until the request began waiting as a watch or long poll; negative if it has not. */
    private long untilFollowingNanos = -1;

    /** The failure to report in the log and metrics; null until one occurs. */
    private KvorumException problem;

    /** The last refusal that was passed to the audit trail. */
    private KvorumException audited;

    /** Null unless {@link #hasItems} is true. */
    private FailedItems failedItems;

    /** Whether sending has begun. Only the first response is sent. */
    private boolean responseStarted;

    /** Whether the whole response has been sent, or never will be. */
    private boolean finished;

    ServerExchange(
            Exchanges owner,
            HttpServerRequest request,
            RequestAuth auth,
            RequestTarget target,
            ApiPath path,
            String requestId,
            long startNanos) {
        this.owner = owner;
        this.request = request;
        this.auth = auth;
        this.target = target;
        this.path = path;
        this.requestId = requestId;
        this.startNanos = startNanos;
        this.receivedNanos = startNanos;
        this.lastReadNanos = startNanos;
    }

    @Override
    public HttpMethod method() {
        return request.method();
    }

    @Override
    public String pattern() {
        return path.pattern();
    }

    @Override
    public String requestId() {
        return requestId;
    }

    @Override
    public String remoteAddress() {
        return String.valueOf(request.remoteAddress());
    }

    RequestAuth auth() {
        return auth;
    }

    @Override
    public Caller caller() {
        return auth.caller();
    }

    @Override
    public boolean isTrustedAsNode() {
        return auth.isTrustedAsNode();
    }

    @Override
    public <T> T withCurrentRights(Function<Caller, T> part) {
        try {
            auth.checkCaller();
            return part.apply(auth.caller());
        } catch (KvorumException refused) {
            audit(refused);
            throw refused;
        }
    }

    private void audit(KvorumException failure) {
        if (failure != audited) {
            audited = failure;
            auth.auditFailure(pattern(), requestId, failure);
        }
    }

    @Override
    public KvorumException problem() {
        return problem;
    }

    @Override
    public String rawPath() {
        return target.path();
    }

    @Override
    public String rawKey() {
        return target.rawKey(path.pattern());
    }

    @Override
    public QueryParameters parameters(List<String> accepted) {
        return QueryParameters.parse(target.query(), accepted);
    }

    @Override
    public boolean hasFlag(RequestField<Boolean> flag) {
        return QueryParameters.hasFlag(target.query(), flag);
    }

    @Override
    public String header(CharSequence name) {
        return request.headers().get(name);
    }

    @Override
    public String headerList(CharSequence name) {
        String line = header(name);
        if (line == null) {
            return null;
        }
        List<String> lines = request.headers().getAll(name);
        return lines.size() == 1 ? line : String.join(", ", lines);
    }

    @Override
    public void putHeader(CharSequence name, CharSequence value) {
        request.response().putHeader(name, value);
    }

    @Override
    public long deadlineNanos(long timeoutMillis) {
        clientTimeoutMillis = Math.min(clientTimeoutMillis, timeoutMillis);
        return receivedNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    @Override
    public long remainingMillis(long deadlineNanos) {
        return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - owner.nanoTime());
    }

    @Override
    public void keepOpen() {
        Connections.keepOpen(request.connection());
    }

    @Override
    public boolean declaresBody() {
        return request.version() == HttpVersion.HTTP_2
                || header(HttpHeaders.CONTENT_LENGTH) != null
                || header(HttpHeaders.TRANSFER_ENCODING) != null;
    }

    @Override
    public boolean streamsResponses() {
        // A response's signature is a header, and covers the whole body.
        return request.version() != HttpVersion.HTTP_1_0 && !auth.isSigned();
    }

    @Override
    public boolean isProxied() {
        return request.version() == HttpVersion.HTTP_1_0
                || PROXY_HEADERS.stream().anyMatch(request.headers()::contains);
    }

    @Override
    public Future<byte[]> body(int limit) {
        BodyReader reader = bodyReader(limit);
        Future<byte[]> body = auth.verifyBody(reader.read());
        Scheduler.Cancellable uploadTimer = owner.uploads().add(reader);
        return body.onComplete(done -> uploadTimer.cancel()).compose(bytes -> {
            receivedNanos = owner.nanoTime();
            return pollForHangUp(receivedNanos).map(bytes);
        });
    }

    @Override
    public Future<byte[]> body(int limit, long deadlineNanos) {
        BodyReader reader = bodyReader(limit);
        Future<byte[]> body = auth.verifyBody(reader.read());
        Scheduler.Cancellable timer = owner.scheduler()
                .after(
                        remainingMillis(deadlineNanos),
                        () -> reader.abort(
                                FailureCode.DEADLINE_EXPIRED, "The request timed out before its body was complete"));
        body.onComplete(done -> timer.cancel());
        return PeerCalls.isForward(pattern())
                ? body.compose(bytes -> pollForHangUp(owner.nanoTime()).map(bytes))
                : body;
    }

    @Override
    public BodyLines lines(int maxLineBytes, Runnable listener) {
        requireNoContentEncoding();
        return new BodyLines(request, maxLineBytes, this::reserveMemory, owner.uploads(), () -> {
            lastReadNanos = owner.nanoTime();
            pollForHangUp(lastReadNanos).onSuccess(polled -> listener.run());
        });
    }

    private Future<Void> pollForHangUp(long nowNanos) {
        return HangUpCheck.of(request.connection()).poll(nowNanos, owner.scheduler());
    }

    @Override
    public Abandonment abandonment(long timeoutMillis) {
        HangUpCheck client = HangUpCheck.of(request.connection());
        PauseDetector pauses = owner.pauses();
        long since = lastReadNanos;
        return () -> {
            if (client.hasHungUp()) {
                return Optional.of("The client closed the connection");
            }
            return pauses.hasDelayed(since, timeoutMillis)
                    ? Optional.of("The node's process was paused for too long")
                    : Optional.empty();
        };
    }

    @Override
    public Waits newWaits() {
        if (waits == null) {
            waits = owner.newWaits();
        }
        return waits.next();
    }

    @Override
    public void recordItem(ItemOutcome item) {
        boolean clientGaveUp =
                request.response().closed() || timeoutWasTooShort(item.status(), item.timeoutMillis(), item.nanos());
        int status = clientGaveUp ? Exchanges.CLIENT_GONE : item.status();
        if (failedItems == null) {
            failedItems = new FailedItems();
        }
        failedItems.note(status, item.problem());
        owner.recordItem(this, item.operation(), status, item.nanos());
    }

    /** Whether the request is a batch in which at least one item has finished. */
    boolean hasItems() {
        return failedItems != null;
    }

    /** The batch's failed items; null unless {@link #hasItems} is true. */
    FailedItems failedItems() {
        return failedItems;
    }

    /** The longest time that any of the request's reads or writes waited for the given cause. */
    long waitedNanos(Waits.Cause cause) {
        return waits == null ? 0 : waits.nanos(cause);
    }

    /** The size of the request body, in bytes. */
    long receivedBytes() {
        return request.bytesRead();
    }

    /** The size of the response body, in bytes. */
    long sentBytes() {
        return sentBytes;
    }

    @Override
    public void onDisconnect(Runnable task) {
        request.response().closeHandler(closed -> task.run());
    }

    @Override
    public void beginFollowing() {
        untilFollowingNanos = owner.nanoTime() - startNanos;
        owner.releaseSlot();
        Connections.setFollowing(request.connection(), true);
    }

    private boolean isFollowing() {
        return untilFollowingNanos >= 0;
    }

    @Override
    public void recordStreamFailure(KvorumException failure) {
        problem = failure;
    }

    @Override
    public void abort() {
        if (!finished) {
            Connections.abort(request.connection());
        }
    }

    private BodyReader bodyReader(int limit) {
        requireNoContentEncoding();
        return new BodyReader(request, limit, this::reserveMemory);
    }

    private void requireNoContentEncoding() {
        String encoding = header(HttpHeaders.CONTENT_ENCODING);
        if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
            throw new KvorumException(
                    FailureCode.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Encoding " + encoding + " is not supported; send the body uncompressed");
        }
    }

    private void reserveMemory(long bytes) {
        if (admitted && !memoryReleased) {
            owner.memory().reserve(bytes);
            reservedBytes += bytes;
        }
    }

    private void releaseMemory() {
        memoryReleased = true;
        owner.memory().release(reservedBytes);
        reservedBytes = 0;
    }

    /** Records that the request holds an admission slot. */
    void markAdmitted() {
        admitted = true;
    }

    void fail(Throwable failure) {
        respond(recordFailure(failure));
    }

    private Answer recordFailure(Throwable failure) {
        problem = Problems.toClientFailure(this, failure);
        audit(problem);
        return WatchRoutes.isToldAsEvent(this, problem)
                ? ServerSentEvents.stale(problem)
                : Problems.answer(this, problem);
    }

    void respond(Answer answer) {
        boolean isFiniteStream = answer.rest() != null && !isFollowing();
        if (isFiniteStream && !streamsResponses() && !method().equals(HttpMethod.HEAD)) {
            long maxBytes = auth.isSigned() ? Long.MAX_VALUE : CollectedAnswer.MAX_BYTES;
            new CollectedAnswer(this, answer, maxBytes, TlsState.of(request.connection()) != null, this::reserveMemory)
                    .collect()
                    .onComplete(this::send, this::fail);
        } else {
            send(answer);
        }
    }

    private void send(Answer answer) {
        if (responseStarted) {
            return;
        }
        responseStarted = true;
        boolean streamed = answer.rest() != null;
        if (!streamed) {
            releaseMemory();
        }
        HttpServerResponse response = request.response();
        boolean disconnected = response.closed() || response.ended();
        Answer actual = disconnected ? answer : writeOrRefuse(response, answer);
        if (!request.isEnded() && !streamed) {
            BodyReader.discard(request);
            if (shouldCloseConnection(actual)) {
                request.connection().shutdown(LINGER_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
        if (stream == null) {
            boolean timeoutWasTooShort = admitted
                    && timeoutWasTooShort(actual.status(), clientTimeoutMillis, owner.nanoTime() - receivedNanos);
            finish(disconnected || timeoutWasTooShort ? Exchanges.CLIENT_GONE : statusForLog(actual.status()));
        } else {
            stream.onComplete(sent -> finish(statusForLog(actual.status())), this::abortStream);
        }
    }

    /**
     * The status for the log and metrics. A failure sent as an event in a 200 response counts with the failure's own
     * status.
     */
    private int statusForLog(int status) {
        return problem == null ? status : problem.code().status();
    }

    private void finish(int status) {
        finished = true;
        releaseMemory();
        long nanos = owner.nanoTime() - startNanos;
        if (isFollowing()) {
            Connections.setFollowing(request.connection(), false);
        } else if (admitted) {
            owner.releaseSlot();
        }
        owner.recordCompletion(this, path, status, nanos, isFollowing() ? untilFollowingNanos : nanos);
    }

    /**
     * Aborts a streamed response. The status has already been sent, so a last line reports the failure, and the
     * connection is closed so that the body does not look complete.
     */
    private void abortStream(Throwable failure) {
        if (request.response().closed() || failure instanceof IOException) {
            // For a watch, a client that disconnects is the only normal ending.
            finish(isFollowing() ? statusForLog(OK) : Exchanges.CLIENT_GONE);
            return;
        }
        problem = Problems.toClientFailure(this, failure);
        request.response().write(Buffer.buffer(Problems.line(this, problem))).onComplete(written -> request.connection()
                .close());
        finish(problem.code().status());
    }

    /** Whether a request timed out because its client allowed less time than a node can be expected to need. */
    private static boolean timeoutWasTooShort(int status, long timeoutMillis, long elapsedNanos) {
        boolean timedOut = status == UNAVAILABLE || status == UNKNOWN;
        boolean belowMinimum = timeoutMillis < Coordinator.MIN_FAIR_TIMEOUT_MILLIS;
        return timedOut && belowMinimum && TimeUnit.NANOSECONDS.toMillis(elapsedNanos) >= timeoutMillis;
    }

    /** Writes the response, or a refusal if there is no memory for it, and returns the one that it wrote. */
    private Answer writeOrRefuse(HttpServerResponse response, Answer answer) {
        long responseBytes = admitted && answer.length() > LARGE_RESPONSE_BYTES ? answer.length() : 0;
        try {
            owner.memory().reserveForResponse(responseBytes, mayWrite());
        } catch (KvorumException refused) {
            return writeOrRefuse(response, recordFailure(refused));
        }
        try {
            Future<Void> sent =
                    write(response, answer).onComplete(done -> owner.memory().release(responseBytes));
            stream = answer.rest() == null ? null : sent;
        } catch (RuntimeException e) {
            owner.memory().release(responseBytes);
            // A partly written response cannot be retracted, so close the connection to show the client that it is
            // invalid.
            LOG.error(
                    "Failed to write the response to request {} ({} {}{})",
                    requestId,
                    method(),
                    pattern(),
                    traceField(),
                    e);
            request.connection().close();
        }
        return answer;
    }

    private boolean shouldCloseConnection(Answer answer) {
        // A write sent while the node stops would have an unknown outcome, and the rest of a timed-out body is not
        // worth waiting for.
        return owner.isStopping() || answer.status() == FailureCode.REQUEST_TIMEOUT.status();
    }

    /**
     * Whether to close the connection so that the client leaves this sick node. Behind a Kubernetes Service or any
     * other TCP load balancer, only a new connection reaches another node.
     */
    private boolean shouldShedClient(Answer answer) {
        return admitted
                && answer.status() >= UNAVAILABLE
                && owner.health().node().diagnosis().shedsTraffic();
    }

    private Future<Void> write(HttpServerResponse response, Answer answer) {
        response.setStatusCode(answer.status());
        sentBytes = answer.length();
        auth.sign(answer.status(), answer.parts());
        // No other code sets these headers, and adding a header costs less than replacing one.
        response.headers()
                .add(REQUEST_ID, requestId)
                .add(HttpHeaders.DATE, owner.date().now())
                .add(HttpHeaders.CACHE_CONTROL, NO_STORE);
        long time = path.audience() == Audience.NODES ? 0 : owner.health().timeForIds();
        if (time != 0) {
            response.headers().add(TIME, Long.toString(time));
        }
        String sickness = owner.health().sickness();
        if (sickness != null) {
            response.headers().add(Sickness.HEADER, sickness);
        }
        if (shouldCloseConnection(answer) || shouldShedClient(answer)) {
            response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        if (answer.contentType() == null) {
            return response.end();
        }
        response.putHeader(HttpHeaders.CONTENT_TYPE, answer.contentType());
        if (answer.rest() != null) {
            response.setChunked(true);
            return method().equals(HttpMethod.HEAD)
                    ? response.end()
                    : new BodyStream(
                                    request,
                                    owner.scheduler(),
                                    isFollowing() ? null : owner.memory(),
                                    mayWrite(),
                                    () -> answer.rest()
                                            .get()
                                            .onSuccess(part -> sentBytes += part == null ? 0 : part.length))
                            .send(answer.parts().get(0));
        }
        response.putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(answer.length()));
        return method().equals(HttpMethod.HEAD) ? response.end() : BodyParts.send(response, answer.parts());
    }
}
