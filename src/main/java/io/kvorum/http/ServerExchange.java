package io.kvorum.http;

import io.kvorum.access.Caller;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.ItemOutcome;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.Problems;
import io.kvorum.http.exchange.QueryParameters;
import io.kvorum.http.guard.RequestAuth;
import io.kvorum.http.server.BodyLines;
import io.kvorum.http.server.BodyReader;
import io.kvorum.http.server.Connections;
import io.kvorum.http.server.TlsState;
import io.kvorum.http.watch.ServerSentEvents;
import io.kvorum.http.watch.WatchRoutes;
import io.kvorum.replication.Coordinator;
import io.kvorum.request.Abandonment;
import io.kvorum.request.RequestField;
import io.kvorum.request.Waits;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's implementation of {@link Exchange}: takes one HTTP request to its response, and keeps its outcome for the
 * log and metrics. {@link RequestReader} reads, {@link ResponseWriter} writes, and {@link ExchangeMemory} accounts for
 * the bodies of both. Used on one event loop.
 */
final class ServerExchange implements Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(ServerExchange.class);

    private static final int OK = 200;
    private static final int UNAVAILABLE = FailureCode.DEADLINE_EXPIRED.status();
    private static final int UNKNOWN = FailureCode.OUTCOME_UNKNOWN.status();

    private static final List<String> PROXY_HEADERS = List.of("X-Forwarded-For", "X-Real-IP", "Forwarded", "Via");

    /** The phases of an exchange, which it goes through in this order, each once. */
    private enum Phase {
        /** There is no response yet. The first one offered is sent, and later ones are dropped. */
        HANDLING,
        /** The response is being written. Only a streamed one stays in this phase beyond one call. */
        SENDING,
        /** The connection has the whole response, or never will. The admission slot is free, and the outcome is logged. */
        FINISHED
    }

    private final Exchanges owner;
    private final HttpServerRequest request;
    private final RequestAuth auth;
    private final RequestTarget target;
    private final ApiPath path;
    private final String requestId;
    private final long startNanos;
    private final ExchangeMemory memory;
    private final RequestReader reader;
    private final ResponseWriter writer;

    private Phase phase = Phase.HANDLING;

    /** The shortest timeout that the client gave the request. */
    private long clientTimeoutMillis = Long.MAX_VALUE;

    /** Whether the request passed admission control. It then holds a slot until it finishes or begins following. */
    private boolean admitted;

    /** The wait times of the request's reads and writes; null until the first is timed. */
    private Waits.Longest waits;

    /** The time until the request began waiting as a watch or long poll; negative if it has not. */
    private long untilFollowingNanos = -1;

    /** The failure to report in the log and metrics; null until one occurs. */
    private KvorumException problem;

    /** The last refusal that was passed to the audit trail. */
    private KvorumException audited;

    /** Null unless {@link #hasItems} is true. */
    private FailedItems failedItems;

    /** The task of {@link #onDisconnect}. */
    private Runnable whenDisconnected = () -> {};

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
        this.memory = new ExchangeMemory(owner.memory());
        this.reader = new RequestReader(owner, request, auth, path, memory, startNanos);
        this.writer = new ResponseWriter(owner, request, auth, path, requestId);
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
        return String.valueOf(request.connection().remoteAddress());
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
        return reader.receivedNanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    @Override
    public long remainingMillis(long deadlineNanos) {
        return reader.remainingMillis(deadlineNanos);
    }

    @Override
    public void keepOpen() {
        Connections.keepOpen(request.connection());
    }

    @Override
    public boolean declaresBody() {
        return reader.declaresBody();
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
        return reader.body(limit);
    }

    @Override
    public Future<byte[]> body(int limit, long deadlineNanos) {
        return reader.body(limit, deadlineNanos);
    }

    @Override
    public BodyLines lines(int maxLineBytes, Runnable listener) {
        return reader.lines(maxLineBytes, listener);
    }

    @Override
    public Abandonment abandonment(long timeoutMillis) {
        return reader.abandonment(timeoutMillis);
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
        return writer.sentBytes();
    }

    @Override
    public void onDisconnect(Runnable task) {
        whenDisconnected = task;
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
        if (phase != Phase.FINISHED) {
            Connections.abort(request.connection());
        }
    }

    /** Records that the request holds an admission slot. */
    void markAdmitted() {
        admitted = true;
        memory.beginCounting();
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
            new CollectedAnswer(this, answer, maxBytes, TlsState.of(request.connection()) != null, memory::reserve)
                    .collect()
                    .onComplete(this::send, this::fail);
        } else {
            send(answer);
        }
    }

    private void send(Answer answer) {
        if (phase != Phase.HANDLING) {
            return;
        }
        phase = Phase.SENDING;
        boolean streamed = answer.rest() != null;
        if (!streamed) {
            memory.release();
        }
        boolean disconnected = writer.isClosed();
        if (disconnected && streamed) {
            // The client may have left before the stream's producer listened for that. Nothing else would free its
            // buffer.
            whenDisconnected.run();
        }
        Answer actual = disconnected ? answer : reserveOrRefuse(answer);
        Future<Void> stream = disconnected ? null : write(actual);
        if (!request.isEnded() && !streamed) {
            BodyReader.discard(request);
            writer.closeIfDue(actual);
        }
        if (stream == null) {
            boolean timeoutWasTooShort = admitted
                    && timeoutWasTooShort(
                            actual.status(), clientTimeoutMillis, owner.nanoTime() - reader.receivedNanos());
            finish(disconnected || timeoutWasTooShort ? Exchanges.CLIENT_GONE : statusForLog(actual.status()));
        } else {
            stream.onComplete(sent -> finish(statusForLog(actual.status())), this::abortStream);
        }
    }

    /** Returns the response to write, with its memory reserved: the given one, or a refusal if that does not fit. */
    private Answer reserveOrRefuse(Answer answer) {
        try {
            memory.reserveForResponse(answer.length(), mayWrite());
            return answer;
        } catch (KvorumException refused) {
            return reserveOrRefuse(recordFailure(refused));
        }
    }

    /** Returns the future of a streamed body's end; null if there is no stream to wait for. */
    private Future<Void> write(Answer answer) {
        try {
            writer.setHead(answer, admitted);
            Future<Void> sent =
                    writer.send(answer, isFollowing(), mayWrite()).onComplete(done -> memory.releaseResponse());
            return answer.rest() == null ? null : sent;
        } catch (RuntimeException e) {
            memory.releaseResponse();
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
            return null;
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
        phase = Phase.FINISHED;
        memory.release();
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
        writer.abortStream(Problems.line(this, problem));
        finish(problem.code().status());
    }

    /** Whether a request timed out because its client allowed less time than a node can be expected to need. */
    private static boolean timeoutWasTooShort(int status, long timeoutMillis, long elapsedNanos) {
        boolean timedOut = status == UNAVAILABLE || status == UNKNOWN;
        boolean belowMinimum = timeoutMillis < Coordinator.MIN_FAIR_TIMEOUT_MILLIS;
        return timedOut && belowMinimum && TimeUnit.NANOSECONDS.toMillis(elapsedNanos) >= timeoutMillis;
    }
}
