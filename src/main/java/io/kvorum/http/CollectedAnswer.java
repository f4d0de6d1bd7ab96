package io.kvorum.http;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * A buffer that collects a streamed response for a signature, or for HTTP/1.0, which has no chunked encoding. With a content length, every
 * client and proxy notices a truncated body. A response too long to buffer stays a stream, whose truncation shows only
 * as a TCP reset ({@link BodyStream}). Used on one event loop.
 */
final class CollectedAnswer {
    static final int MAX_BYTES = 8 << 20;

    private final Exchange exchange;
    private final Answer stream;
    private final long maxBytes;
    private final boolean overTls;
    private final LongConsumer memory;
    private final Queue<byte[]> pieces = new ArrayDeque<>();
    private final Promise<Answer> answer = Promise.promise();
    private long bytes;

    /**
     * @param memory receives the number of additional bytes buffered, and may refuse them by throwing a
     *     {@link KvorumException}
     */
    CollectedAnswer(Exchange exchange, Answer stream, long maxBytes, boolean overTls, LongConsumer memory) {
        this.exchange = exchange;
        this.stream = stream;
        this.maxBytes = maxBytes;
        this.overTls = overTls;
        this.memory = memory;
    }

    /**
     * Yields the response to send in place of the stream. Never fails for a batch, whose response reports writes that
     * are already done.
     */
    Future<Answer> collect() {
        add(stream.parts().get(0));
        return answer.future();
    }

    private void add(byte[] piece) {
        if (piece == null) {
            answer.complete(new Answer(stream.status(), stream.contentType(), List.copyOf(pieces)));
            return;
        }
        pieces.add(piece);
        bytes += piece.length;
        try {
            requireRoom(piece.length);
        } catch (KvorumException noRoom) {
            // Over TLS, nginx treats a reset as an orderly close, and nothing else shows whether a list is complete.
            if (overTls && !exchange.mayWrite()) {
                answer.fail(noRoom);
            } else {
                streamThen(stream.rest());
            }
            return;
        }
        exchange.keepOpen();
        stream.rest().get().onComplete(this::add, this::failed);
    }

    private void requireRoom(int more) {
        if (bytes > maxBytes) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "The key list exceeds " + maxBytes
                            + " bytes, the limit for HTTP/1.0 over TLS."
                            + " Paginate with \"limit\" and \"after\", or use HTTP/1.1 (in nginx, set proxy_http_version 1.1)");
        }
        memory.accept(more);
    }

    private void failed(Throwable failure) {
        if (exchange.mayWrite()) {
            streamThen(() -> Future.failedFuture(failure));
        } else {
            answer.fail(failure);
        }
    }

    private void streamThen(Supplier<Future<byte[]>> rest) {
        answer.complete(Answer.stream(
                stream.contentType(),
                pieces.remove(),
                () -> pieces.isEmpty() ? rest.get() : Future.succeededFuture(pieces.remove())));
    }
}
