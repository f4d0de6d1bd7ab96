package io.kvorum.http;

import io.kvorum.runtime.VertxNetty;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;

/**
 * The writer of response bodies that are already complete. {@link BodyStream} writes those that are produced while they
 * are sent.
 */
final class BodyParts {
    /** The most bytes in one write, apart from its largest part. */
    private static final int WRITTEN_TOGETHER = 64 * 1024;

    /** Parts of this average size cost more to copy than to wrap. */
    private static final int WRAPPED_BYTES = 4 * 1024;

    private BodyParts() {}

    /** Writes the parts and ends the response. */
    static Future<Void> send(HttpServerResponse response, List<byte[]> parts) {
        return writeParts(response, parts, 0);
    }

    /**
     * Writes the parts from the given index on. Small parts are combined, also with one large part, because each write
     * costs a system call and a packet. Writing pauses while the socket's queue is full, so that a batch of large records
     * is not in memory twice.
     */
    private static Future<Void> writeParts(HttpServerResponse response, List<byte[]> parts, int from) {
        int next = from;
        while (next < parts.size() && !response.closed()) {
            int first = next++;
            int length = parts.get(first).length;
            int largest = length;
            while (next < parts.size()) {
                largest = Math.max(largest, parts.get(next).length);
                if (length - largest + parts.get(next).length > WRITTEN_TOGETHER) {
                    break;
                }
                length += parts.get(next++).length;
            }
            Buffer together = joined(parts.subList(first, next), length);
            if (next == parts.size()) {
                return response.end(together);
            }
            Future<Void> write = response.write(together);
            if (response.writeQueueFull()) {
                int rest = next;
                Promise<Void> written = Promise.promise();
                response.drainHandler(drained ->
                        writeParts(response, parts, rest).onComplete(written::tryComplete, written::tryFail));
                // A connection that closes never drains, but it fails the writes that were queued.
                write.onFailure(written::tryFail);
                return written.future();
            }
        }
        return response.closed() ? Future.succeededFuture() : response.end();
    }

    private static Buffer joined(List<byte[]> parts, int length) {
        if (parts.size() == 1) {
            // A part is never modified, so it need not be copied.
            return VertxNetty.wrap(parts.get(0), 0, length);
        }
        if (length / parts.size() >= WRAPPED_BYTES) {
            return VertxNetty.wrap(parts);
        }
        Buffer joined = Buffer.buffer(length);
        parts.forEach(joined::appendBytes);
        return joined;
    }
}
