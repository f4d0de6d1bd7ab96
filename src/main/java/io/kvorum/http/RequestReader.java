package io.kvorum.http;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.guard.RequestAuth;
import io.kvorum.http.server.BodyLines;
import io.kvorum.http.server.BodyReader;
import io.kvorum.http.server.HangUpCheck;
import io.kvorum.http.server.PauseDetector;
import io.kvorum.port.Scheduler;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.request.Abandonment;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The reading side of a {@link ServerExchange}: reads the body, and knows when the request arrived and whether its client
 * is still waiting. Used on one event loop.
 */
final class RequestReader {
    private final Exchanges owner;
    private final HttpServerRequest request;
    private final RequestAuth auth;
    private final ApiPath path;
    private final ExchangeMemory memory;

    /** When the request finished arriving, including the body of a client request. Deadlines count from here. */
    private long receivedNanos;

    /**
     * When the request head was read. A streamed batch updates this whenever more lines arrive, so that a process pause
     * does not abandon the items that are read after it.
     */
    private long lastReadNanos;

    RequestReader(
            Exchanges owner,
            HttpServerRequest request,
            RequestAuth auth,
            ApiPath path,
            ExchangeMemory memory,
            long startNanos) {
        this.owner = owner;
        this.request = request;
        this.auth = auth;
        this.path = path;
        this.memory = memory;
        this.receivedNanos = startNanos;
        this.lastReadNanos = startNanos;
    }

    long receivedNanos() {
        return receivedNanos;
    }

    long remainingMillis(long deadlineNanos) {
        return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - owner.nanoTime());
    }

    boolean declaresBody() {
        return request.version() == HttpVersion.HTTP_2
                || request.getHeader(HttpHeaders.CONTENT_LENGTH) != null
                || request.getHeader(HttpHeaders.TRANSFER_ENCODING) != null;
    }

    /** Reads a client's body, which may take as long as it keeps arriving. */
    Future<byte[]> body(int limit) {
        BodyReader reader = bodyReader(limit);
        Future<byte[]> body = auth.verifyBody(reader.read());
        Scheduler.Cancellable uploadTimer = owner.uploads().add(reader);
        return body.onComplete(done -> uploadTimer.cancel()).compose(bytes -> {
            receivedNanos = owner.nanoTime();
            return pollForHangUp(receivedNanos).map(bytes);
        });
    }

    /** Reads a body that must be complete by the deadline. */
    Future<byte[]> body(int limit, long deadlineNanos) {
        BodyReader reader = bodyReader(limit);
        Future<byte[]> body = auth.verifyBody(reader.read());
        Scheduler.Cancellable timer = owner.scheduler()
                .after(
                        remainingMillis(deadlineNanos),
                        () -> reader.abort(
                                FailureCode.DEADLINE_EXPIRED, "The request timed out before its body was complete"));
        body.onComplete(done -> timer.cancel());
        return PeerCalls.isForward(path.pattern())
                ? body.compose(bytes -> pollForHangUp(owner.nanoTime()).map(bytes))
                : body;
    }

    BodyLines lines(int maxLineBytes, Runnable listener) {
        requireNoContentEncoding();
        return new BodyLines(request, maxLineBytes, memory::reserve, owner.uploads(), () -> {
            lastReadNanos = owner.nanoTime();
            pollForHangUp(lastReadNanos).onSuccess(polled -> listener.run());
        });
    }

    Abandonment abandonment(long timeoutMillis) {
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

    private Future<Void> pollForHangUp(long nowNanos) {
        return HangUpCheck.of(request.connection()).poll(nowNanos, owner.scheduler());
    }

    private BodyReader bodyReader(int limit) {
        requireNoContentEncoding();
        return new BodyReader(request, limit, memory::reserve);
    }

    private void requireNoContentEncoding() {
        String encoding = request.getHeader(HttpHeaders.CONTENT_ENCODING);
        if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
            throw new KvorumException(
                    FailureCode.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Encoding " + encoding + " is not supported; send the body uncompressed");
        }
    }
}
