package io.kvorum.http;

import io.kvorum.cluster.Sickness;
import io.kvorum.failure.FailureCode;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.guard.RequestAuth;
import io.kvorum.http.server.Audience;
import io.kvorum.request.Attempt;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.concurrent.TimeUnit;

/** The writing side of a {@link ServerExchange}: sends one response, and decides whether its connection stays open. Used on one event loop. */
final class ResponseWriter {
    static final CharSequence REQUEST_ID = HttpHeaders.createOptimized("X-Request-Id");

    private static final CharSequence TIME = HttpHeaders.createOptimized(Attempt.TIME_HEADER);
    private static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");

    private static final int UNAVAILABLE = FailureCode.DEADLINE_EXPIRED.status();

    /**
     * The delay before closing a connection whose client is still sending. An immediate close might overtake the
     * response.
     */
    private static final long LINGER_MILLIS = 1_000;

    private final Exchanges owner;
    private final HttpServerRequest request;
    private final RequestAuth auth;
    private final ApiPath path;
    private final String requestId;

    /** The size of the body, in bytes. It grows with each piece of a stream. */
    private long sentBytes;

    ResponseWriter(Exchanges owner, HttpServerRequest request, RequestAuth auth, ApiPath path, String requestId) {
        this.owner = owner;
        this.request = request;
        this.auth = auth;
        this.path = path;
        this.requestId = requestId;
    }

    long sentBytes() {
        return sentBytes;
    }

    /** Whether nothing can be sent any more. */
    boolean isClosed() {
        HttpServerResponse response = request.response();
        return response.closed() || response.ended();
    }

    /**
     * Sets the status and the headers that all responses have. Call it before {@link #send}.
     *
     * @param admitted whether the request passed admission control; a sick node sheds only the clients of such requests
     */
    void setHead(Answer answer, boolean admitted) {
        HttpServerResponse response = request.response();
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
        if (shouldCloseConnection(answer) || (admitted && shouldShedClient(answer))) {
            response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
    }

    /**
     * Sends the response, and completes when all of it has been written.
     *
     * @param following whether the response is to a watch, which limits the memory of its events itself
     * @param mayWrite whether the response may report writes, so that memory for it is never refused
     */
    Future<Void> send(Answer answer, boolean following, boolean mayWrite) {
        HttpServerResponse response = request.response();
        if (answer.contentType() == null) {
            return response.end();
        }
        response.putHeader(HttpHeaders.CONTENT_TYPE, answer.contentType());
        if (answer.rest() != null) {
            response.setChunked(true);
            return request.method().equals(HttpMethod.HEAD)
                    ? response.end()
                    : new BodyStream(
                                    request,
                                    owner.scheduler(),
                                    following ? null : owner.memory(),
                                    mayWrite,
                                    () -> nextPiece(answer))
                            .send(answer.parts().get(0));
        }
        response.putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(answer.length()));
        return request.method().equals(HttpMethod.HEAD) ? response.end() : BodyParts.send(response, answer.parts());
    }

    private Future<byte[]> nextPiece(Answer stream) {
        return stream.rest().get().onSuccess(piece -> sentBytes += piece == null ? 0 : piece.length);
    }

    /** Sends a last line, and closes the connection without ending the body. */
    void abortStream(byte[] lastLine) {
        request.response().write(Buffer.buffer(lastLine)).onComplete(written -> request.connection()
                .close());
    }

    /** Closes the connection of a client that is still sending, if the response that it got calls for that. */
    void closeIfDue(Answer answer) {
        if (shouldCloseConnection(answer)) {
            request.connection().shutdown(LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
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
        return answer.status() >= UNAVAILABLE
                && owner.health().node().diagnosis().shedsTraffic();
    }
}
