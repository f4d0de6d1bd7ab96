package io.kvorum.http;

import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.BodyMemory;
import io.kvorum.http.server.ResetOnClose;
import io.kvorum.port.Scheduler;
import io.kvorum.runtime.VertxNetty;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * The writer of a response body that is produced while it is sent. The next piece is requested only after the socket
 * has accepted the previous one, so a slow reader uses little memory and delays no other client.
 */
final class BodyStream {
    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Scheduler scheduler;
    private final BodyMemory memory;
    private final boolean surely;
    private final Supplier<Future<byte[]>> rest;
    private final Promise<Void> sent = Promise.promise();
    /** Marks a truncated body by a TCP reset. Null unless the request uses HTTP/1.0, which has no chunked encoding. */
    private ResetOnClose reset;

    /**
     * Creates a stream without sending anything.
     *
     * @param memory the budget that the pieces count against; null if their producer limits their memory
     * @param surely whether the response reports writes that are already done, in which case its memory is never
     *     refused
     * @param rest yields one piece after another, and null after the last; a piece is never modified afterward
     */
    BodyStream(
            HttpServerRequest request,
            Scheduler scheduler,
            BodyMemory memory,
            boolean surely,
            Supplier<Future<byte[]>> rest) {
        this.surely = surely;
        this.request = request;
        this.response = request.response();
        this.scheduler = scheduler;
        this.memory = memory;
        this.rest = rest;
    }

    /** Sends the whole body. Fails if a piece could not be produced or sent, which leaves the body unterminated. */
    Future<Void> send(byte[] first) {
        if (request.version() == HttpVersion.HTTP_1_0) {
            reset = ResetOnClose.of(request.connection());
            // Vert.x grants a request for keep-alive just before this handler runs, although only a close can end the
            // body.
            response.headersEndHandler(last -> response.headers().set(HttpHeaders.CONNECTION, HttpHeaders.CLOSE));
        }
        write(first);
        return sent.future();
    }

    private void write(byte[] piece) {
        try {
            if (memory != null) {
                memory.reserveForResponse(piece.length, surely);
            }
        } catch (KvorumException refused) {
            sent.fail(refused);
            return;
        }
        response.write(VertxNetty.wrap(piece, 0, piece.length)).onComplete(written -> {
            if (memory != null) {
                memory.release(piece.length);
            }
            if (written.succeeded()) {
                next();
            } else {
                failToSend(written.cause());
            }
        });
    }

    /** Vert.x reports a closed connection with several types of exception. None of them is a fault of this node. */
    private void failToSend(Throwable cause) {
        sent.fail(new IOException(cause));
    }

    private void next() {
        rest.get()
                .onSuccess(piece -> {
                    if (piece == null) {
                        // This may run inside the flush of the last piece, where Netty ignores another flush. A server
                        // that is shutting down closes the connection right after the end of the body, which would then
                        // be lost.
                        scheduler.soon(() -> end().onComplete(sent::complete, this::failToSend));
                    } else {
                        write(piece);
                    }
                })
                .onFailure(sent::fail);
    }

    private Future<Void> end() {
        if (reset == null) {
            return response.end();
        }
        reset.cancel();
        return response.end().onComplete(ended -> request.connection().close());
    }
}
