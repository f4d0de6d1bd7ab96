package io.kvorum.http.server;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongConsumer;

/** A reader that collects a whole request body, up to a limit. Used on one event loop. */
public final class BodyReader implements UploadTimeout.Upload {
    private static final byte[] EMPTY = new byte[0];
    /** How much of an unwanted body is read and discarded, so that its sender gets to read the response. */
    private static final long MAX_DISCARDED = 32L * 1024 * 1024;
    /**
     * The maximum initial buffer. Beyond it the buffer grows only as data arrives, because any client can declare a
     * large length.
     */
    private static final int MAX_INITIAL_CAPACITY = 64 * 1024;

    private static final int GROWTH_FACTOR = 4;

    private final HttpServerRequest request;
    private final int limit;
    private final LongConsumer memory;
    private final Promise<byte[]> promise = Promise.promise();
    private byte[] buffer = EMPTY;
    /** The number of bytes received, which fill the start of the buffer. */
    private int length;

    /** The Content-Length; 0 if the request has none. */
    private int declared;

    /** The bytes reserved from the memory budget. */
    private long reservedBytes;

    /**
     * @param memory receives each change in the body's memory before it happens, and may refuse an increase by throwing
     *     a {@link KvorumException}
     */
    public BodyReader(HttpServerRequest request, int limit, LongConsumer memory) {
        this.request = request;
        this.limit = limit;
        this.memory = memory;
    }

    /**
     * Reads the whole body. Fails with TOO_LARGE beyond the limit, with INVALID_REQUEST if the body is truncated or
     * malformed, or with the refusal of the memory budget.
     */
    public Future<byte[]> read() {
        long contentLength = declaredLength();
        if (contentLength > limit) {
            throw tooLarge();
        }
        declared = (int) contentLength;
        reserve(declared);
        request.handler(this::onChunk);
        request.endHandler(end -> promise.tryComplete(toBytes()));
        request.exceptionHandler(failure -> promise.tryFail(readFailure(failure)));
        sendContinue(request);
        return promise.future();
    }

    /** Sends 100 Continue to a client that waits for it before sending the body. */
    static void sendContinue(HttpServerRequest request) {
        if (request.version() != HttpVersion.HTTP_1_0
                && "100-continue".equalsIgnoreCase(request.headers().get(HttpHeaders.EXPECT))) {
            request.response().writeContinue();
        }
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public void releaseUnusedMemory() {
        if (!promise.future().isComplete()) {
            memory.accept(buffer.length - reservedBytes);
            reservedBytes = buffer.length;
        }
    }

    @Override
    public void abort(FailureCode code, String reason) {
        if (promise.tryFail(new KvorumException(code, reason + " (" + length + " bytes received)"))) {
            buffer = EMPTY;
        }
    }

    private long declaredLength() {
        String header = request.headers().get(HttpHeaders.CONTENT_LENGTH);
        // The decoder has already refused any value that is not a number.
        return header == null ? 0 : Long.parseLong(header.strip());
    }

    private void reserve(int needed) {
        if (needed > reservedBytes) {
            memory.accept(needed - reservedBytes);
            reservedBytes = needed;
        }
    }

    private void onChunk(Buffer chunk) {
        if (promise.future().isComplete()) {
            return;
        }
        try {
            ensureCapacity(chunk.length());
        } catch (KvorumException refused) {
            buffer = EMPTY;
            promise.fail(refused);
            return;
        }
        chunk.getBytes(buffer, length);
        length += chunk.length();
    }

    private void ensureCapacity(int more) {
        if (length + (long) more > limit) {
            throw tooLarge();
        }
        int needed = length + more;
        if (needed > buffer.length) {
            int capacity = needed <= declared
                    ? nextCapacity(needed)
                    : (int) Math.min(Math.max(needed, GROWTH_FACTOR * (long) buffer.length), limit);
            reserve(capacity);
            buffer = Arrays.copyOf(buffer, capacity);
        }
    }

    /**
     * Chooses the next buffer size by dividing down from the declared length, so that the last resize copies a quarter
     * of the body instead of nearly all of it.
     */
    private int nextCapacity(int needed) {
        int capacity = declared;
        while (capacity > MAX_INITIAL_CAPACITY && capacity / GROWTH_FACTOR >= needed) {
            capacity /= GROWTH_FACTOR;
        }
        return capacity;
    }

    private byte[] toBytes() {
        return length == buffer.length ? buffer : Arrays.copyOf(buffer, length);
    }

    private KvorumException tooLarge() {
        return new KvorumException(
                FailureCode.TOO_LARGE, "The body is larger than " + limit + " bytes", Map.of("limit", limit));
    }

    static KvorumException readFailure(Throwable failure) {
        return new KvorumException(
                FailureCode.INVALID_REQUEST,
                failure instanceof HttpClosedException
                        ? "The client disconnected before sending the complete body"
                        : "Cannot read the request body (" + failure.getMessage() + ")");
    }

    /** Discards the rest of a body, and closes the connection if the sender does not stop. */
    public static void discard(HttpServerRequest request) {
        long[] discarded = new long[1];
        request.handler(chunk -> {
            discarded[0] += chunk.length();
            if (discarded[0] > MAX_DISCARDED) {
                request.connection().close();
            }
        });
        request.endHandler(null);
        request.exceptionHandler(ignored -> {});
        request.resume();
    }
}
