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
import java.util.function.Supplier;

/**
 * Sends a body that is made meanwhile. The next piece is asked for once the socket has taken the one before: so a slow reader takes
 * little memory, and holds up nobody else.
 */
final class BodyStream {
    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Scheduler scheduler;
    private final BodyMemory memory;
    private final boolean surely;
    private final Supplier<Future<byte[]>> rest;
    private final Promise<Void> sent = Promise.promise();
    /** Null unless the request came in HTTP/1.0, which has no chunks. */
    private ResetOnClose reset;

    /**
     * Nothing is sent yet.
     *
     * @param memory null when whoever makes the pieces bounds their memory
     * @param surely whether the answer tells of writes, which are done: then it needs no leave to take memory
     * @param rest yields piece after piece, null after the last; none is modified afterwards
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

    /** Sends all of it; fails when a piece could not be made or sent, and then the body has no end. */
    Future<Void> send(byte[] first) {
        if (request.version() == HttpVersion.HTTP_1_0) {
            reset = ResetOnClose.of(request.connection());
            // Vert.x grants a wish for keep-alive just before this handler runs, although only a close can end the
            // body.
            response.headersEndHandler(last -> response.headers().set(HttpHeaders.CONNECTION, HttpHeaders.CLOSE));
        }
        write(first);
        return sent.future();
    }

    private void write(byte[] piece) {
        try {
            if (memory != null) {
                memory.takeForAnswer(piece.length, surely);
            }
        } catch (KvorumException refused) {
            sent.fail(refused);
            return;
        }
        response.write(VertxNetty.wrap(piece, 0, piece.length)).onComplete(written -> {
            if (memory != null) {
                memory.giveBack(piece.length);
            }
            if (written.succeeded()) {
                next();
            } else {
                sent.fail(written.cause());
            }
        });
    }

    private void next() {
        rest.get()
                .onSuccess(piece -> {
                    if (piece == null) {
                        // This may run inside the flush of the last piece, where Netty ignores another flush. A server
                        // that shuts down closes right behind the end, which would then be lost.
                        scheduler.soon(() -> end().onComplete(sent));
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
