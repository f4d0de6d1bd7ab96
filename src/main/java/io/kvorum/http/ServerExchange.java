package io.kvorum.http;

import java.util.Optional;
import io.kvorum.access.Caller;
import io.kvorum.cluster.Sickness;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.ItemOutcome;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.Problems;
import io.kvorum.http.exchange.QueryParameters;
import io.kvorum.http.guard.Visit;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server's implementation of {@link Exchange}: one HTTP request and its response. Used on one event loop. */
final class ServerExchange implements Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(ServerExchange.class);

    static final CharSequence REQUEST_ID = HttpHeaders.createOptimized("X-Request-Id");

    /** A response larger than this counts against the node's body memory until it is written. */
    private static final int LARGE_ANSWER = 64 * 1024;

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
    private final Visit visit;
    private final RequestTarget target;
    private final ApiPath path;
    private final String requestId;
    private final long startNanos;
    /** When the request finished arriving, including the body of a client request. Deadlines count from here. */
    private long completeNanos;

    /**
     * When the request head was read. A streamed batch updates this whenever more lines arrive, so that a process pause
     * does not abandon the items that are read after it.
     */
    private long readNanos;
    /** The shortest timeout that the client gave the request. */
    private long givenMillis = Long.MAX_VALUE;

    /** Whether the request passed admission control. Only then do its bodies count against the memory budget. */
    private boolean counted;

    /** The memory reserved for the request's body, in bytes. */
    private long memory;

    /** Whether the body's memory has been released, after which no more is reserved. */
    private boolean released;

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
    private boolean ended;

    /** Whether the whole response has been sent, or never will be. */
    private boolean finished;

    ServerExchange(
            Exchanges owner,
            HttpServerRequest request,
            Visit visit,
            RequestTarget target,
            ApiPath path,
            String requestId,
            long startNanos) {
        this.owner = owner;
        this.request = request;
        this.visit = visit;
        this.target = target;
        this.path = path;
        this.requestId = requestId;
        this.startNanos = startNanos;
        this.completeNanos = startNanos;
        this.readNanos = startNanos;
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
    public String remote() {
        return String.valueOf(request.remoteAddress());
    }

    Visit visit() {
        return visit;
    }

    @Override
    public Caller caller() {
        return visit.caller();
    }

    @Override
    public boolean speaksAsNode() {
        return visit.speaksAsNode();
    }

    @Override
    public <T> T reauthenticated(Function<Caller, T> part) {
        try {
            visit.identify();
            return part.apply(visit.caller());
        } catch (KvorumException refused) {
            audit(refused);
            throw refused;
        }
    }

    private void audit(KvorumException failure) {
        if (failure != audited) {
            audited = failure;
            visit.failed(pattern(), requestId, failure);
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
        givenMillis = Math.min(givenMillis, timeoutMillis);
        return completeNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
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
    public boolean streamsAnswers() {
        return request.version() != HttpVersion.HTTP_1_0;
    }

    @Override
    public boolean isProxied() {
        return request.version() == HttpVersion.HTTP_1_0
                || PROXY_HEADERS.stream().anyMatch(request.headers()::contains);
    }

    @Override
    public Future<byte[]> body(int limit) {
        BodyReader reader = bodyReader(limit);
        Future<byte[]> body = visit.checked(reader.read());
        Scheduler.Cancellable watch = owner.uploads().add(reader);
        return body.onComplete(done -> watch.cancel()).compose(complete -> {
            completeNanos = owner.nanoTime();
            return pollForHangUp(completeNanos).map(complete);
        });
    }

    @Override
    public Future<byte[]> body(int limit, long deadlineNanos) {
        BodyReader reader = bodyReader(limit);
        Future<byte[]> body = visit.checked(reader.read());
        Scheduler.Cancellable alarm = owner.scheduler()
                .after(
                        remainingMillis(deadlineNanos),
                        () -> reader.giveUp(
                                FailureCode.DEADLINE_EXPIRED, "The request timed out before its body was complete"));
        body.onComplete(done -> alarm.cancel());
        return PeerCalls.isForward(pattern())
                ? body.compose(complete -> pollForHangUp(owner.nanoTime()).map(complete))
                : body;
    }

    @Override
    public BodyLines lines(int longest, Runnable listener) {
        requireNoCoding();
        return new BodyLines(request, longest, this::takeMemory, owner.uploads(), () -> {
            readNanos = owner.nanoTime();
            pollForHangUp(readNanos).onSuccess(polled -> listener.run());
        });
    }

    private Future<Void> pollForHangUp(long nowNanos) {
        return HangUpCheck.of(request.connection()).poll(nowNanos, owner.scheduler());
    }

    @Override
    public Abandonment abandonment(long timeoutMillis) {
        HangUpCheck client = HangUpCheck.of(request.connection());
        PauseDetector pauses = owner.pauses();
        long since = readNanos;
        return () -> {
            if (client.hasHungUp()) {
                return Optional.of("The client closed the connection");
            }
            return pauses.hasDelayed(since, timeoutMillis) ? Optional.of("The node's process was paused for too long") : Optional.empty();
        };
    }

    @Override
    public Waits waits() {
        if (waits == null) {
            waits = owner.newWaits();
        }
        return waits.next();
    }

    @Override
    public void itemEnded(ItemOutcome item) {
        boolean isUnwanted =
                request.response().closed() || hadNoTime(item.status(), item.timeoutMillis(), item.nanos());
        int status = isUnwanted ? Exchanges.CLIENT_GONE : item.status();
        if (failedItems == null) {
            failedItems = new FailedItems();
        }
        failedItems.note(status, item.problem());
        owner.itemEnded(this, item.operation(), status, item.nanos());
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
    public void whenGone(Runnable task) {
        request.response().closeHandler(closed -> task.run());
    }

    @Override
    public void beginFollowing() {
        untilFollowingNanos = owner.nanoTime() - startNanos;
        owner.releasePlace();
        Connections.setFollowing(request.connection(), true);
    }

    private boolean isFollowing() {
        return untilFollowingNanos >= 0;
    }

    @Override
    public void endsWith(KvorumException failure) {
        problem = failure;
    }

    @Override
    public void abort() {
        if (!finished) {
            Connections.abort(request.connection());
        }
    }

    private BodyReader bodyReader(int limit) {
        requireNoCoding();
        return new BodyReader(request, limit, this::takeMemory);
    }

    private void requireNoCoding() {
        String encoding = header(HttpHeaders.CONTENT_ENCODING);
        if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
            throw new KvorumException(
                    FailureCode.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Encoding " + encoding + " is not supported; send the body uncompressed");
        }
    }

    private void takeMemory(long bytes) {
        if (counted && !released) {
            owner.memory().take(bytes);
            memory += bytes;
        }
    }

    private void releaseMemory() {
        released = true;
        owner.memory().giveBack(memory);
        memory = 0;
    }

    /** Records that the request holds an admission slot. */
    void count() {
        counted = true;
    }

    void fail(Throwable failure) {
        answer(refusal(failure));
    }

    private Answer refusal(Throwable failure) {
        problem = Problems.known(this, failure);
        audit(problem);
        return WatchRoutes.isToldAsEvent(this, problem)
                ? ServerSentEvents.stale(problem)
                : Problems.answer(this, problem);
    }

    void answer(Answer answer) {
        boolean isLongButFinite = answer.rest() != null && !isFollowing();
        if (isLongButFinite && request.version() == HttpVersion.HTTP_1_0 && !method().equals(HttpMethod.HEAD)) {
            new CollectedAnswer(this, answer, TlsState.of(request.connection()) != null, this::takeMemory)
                    .collect()
                    .onComplete(this::send, this::fail);
        } else {
            send(answer);
        }
    }

    private void send(Answer answer) {
        if (ended) {
            return;
        }
        ended = true;
        boolean streamed = answer.rest() != null;
        if (!streamed) {
            releaseMemory();
        }
        HttpServerResponse response = request.response();
        boolean gone = response.closed() || response.ended();
        Answer given = gone ? answer : written(response, answer);
        if (!request.isEnded() && !streamed) {
            BodyReader.discard(request);
            if (endsConnection(given)) {
                request.connection().shutdown(LINGER_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
        if (stream == null) {
            boolean hadNoTime = counted && hadNoTime(given.status(), givenMillis, owner.nanoTime() - completeNanos);
            ended(gone || hadNoTime ? Exchanges.CLIENT_GONE : logged(given.status()));
        } else {
            stream.onComplete(sent -> ended(logged(given.status())), this::breakOff);
        }
    }

    /**
     * The status for the log and metrics. A failure sent as an event in a 200 response counts with the failure's own
     * status.
     */
    private int logged(int status) {
        return problem == null ? status : problem.code().status();
    }

    private void ended(int status) {
        finished = true;
        releaseMemory();
        long nanos = owner.nanoTime() - startNanos;
        if (isFollowing()) {
            Connections.setFollowing(request.connection(), false);
        } else if (counted) {
            owner.releasePlace();
        }
        owner.ended(this, path, status, nanos, isFollowing() ? untilFollowingNanos : nanos);
    }

    /**
     * Aborts a streamed response. The status has already been sent, so a last line reports the failure, and the
     * connection is closed so that the body does not look complete.
     */
    private void breakOff(Throwable failure) {
        if (request.response().closed() || failure instanceof IOException) {
            // For a watch, a client that disconnects is the only normal ending.
            ended(isFollowing() ? logged(OK) : Exchanges.CLIENT_GONE);
            return;
        }
        problem = Problems.known(this, failure);
        request.response().write(Buffer.buffer(Problems.line(this, problem))).onComplete(written -> request.connection()
                .close());
        ended(problem.code().status());
    }

    /** Whether a request timed out because its client allowed less time than a node can be expected to need. */
    private static boolean hadNoTime(int status, long timeoutMillis, long tookNanos) {
        boolean late = status == UNAVAILABLE || status == UNKNOWN;
        boolean hurried = timeoutMillis < Coordinator.MIN_MILLIS;
        return late && hurried && TimeUnit.NANOSECONDS.toMillis(tookNanos) >= timeoutMillis;
    }

    /** Writes the response, or a refusal if there is no memory for it, and returns the one that it wrote. */
    private Answer written(HttpServerResponse response, Answer answer) {
        long large = counted && answer.length() > LARGE_ANSWER ? answer.length() : 0;
        try {
            owner.memory().takeForAnswer(large, mayWrite());
        } catch (KvorumException refused) {
            return written(response, refusal(refused));
        }
        try {
            Future<Void> sent =
                    write(response, answer).onComplete(done -> owner.memory().giveBack(large));
            stream = answer.rest() == null ? null : sent;
        } catch (RuntimeException e) {
            owner.memory().giveBack(large);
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

    private boolean endsConnection(Answer answer) {
        // A write sent while the node stops would have an unknown outcome, and the rest of a timed-out body is not
        // worth waiting for.
        return owner.isStopping() || answer.status() == FailureCode.REQUEST_TIMEOUT.status();
    }

    /**
     * Whether to close the connection so that the client leaves this sick node. Behind a Kubernetes Service or any
     * other TCP load balancer, only a new connection reaches another node.
     */
    private boolean sendsClientElsewhere(Answer answer) {
        return counted
                && answer.status() >= UNAVAILABLE
                && owner.health().node().diagnosis().shedsTraffic();
    }

    private Future<Void> write(HttpServerResponse response, Answer answer) {
        response.setStatusCode(answer.status());
        sentBytes = answer.length();
        visit.sign(answer.status(), answer.parts());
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
        if (endsConnection(answer) || sendsClientElsewhere(answer)) {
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
