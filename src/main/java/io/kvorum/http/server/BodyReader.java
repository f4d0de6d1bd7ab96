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
    private static final int MADE_AT_FIRST = 64 * 1024;

    private static final int GROWTH = 4;

    private final HttpServerRequest request;
    private final int limit;
    private final LongConsumer memory;
    private final Promise<byte[]> promise = Promise.promise();
    private byte[] collected = EMPTY;
    /** The number of bytes received, which fill the start of the buffer. */
    private int length;

    /** The Content-Length; 0 if the request has none. */
    private int declared;

    /** The bytes reserved from the memory budget. */
    private long taken;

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
        long announced = declaredLength();
        if (announced > limit) {
            throw tooLarge();
        }
        declared = (int) announced;
        take(declared);
        request.handler(this::received);
        request.endHandler(end -> promise.tryComplete(whole()));
        request.exceptionHandler(failure -> promise.tryFail(broken(failure)));
        goAhead(request);
        return promise.future();
    }

    /** Sends 100 Continue to a client that waits for it before sending the body. */
    static void goAhead(HttpServerRequest request) {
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
    public void takesLong() {
        if (!promise.future().isComplete()) {
            memory.accept(collected.length - taken);
            taken = collected.length;
        }
    }

    @Override
    public void giveUp(FailureCode code, String why) {
        if (promise.tryFail(new KvorumException(code, why + " (" + length + " bytes received)"))) {
            collected = EMPTY;
        }
    }

    private long declaredLength() {
        String header = request.headers().get(HttpHeaders.CONTENT_LENGTH);
        // The decoder has already refused any value that is not a number.
        return header == null ? 0 : Long.parseLong(header.strip());
    }

    private void take(int needed) {
        if (needed > taken) {
            memory.accept(needed - taken);
            taken = needed;
        }
    }

    private void received(Buffer chunk) {
        if (promise.future().isComplete()) {
            return;
        }
        try {
            makeRoom(chunk.length());
        } catch (KvorumException refused) {
            collected = EMPTY;
            promise.fail(refused);
            return;
        }
        chunk.getBytes(collected, length);
        length += chunk.length();
    }

    private void makeRoom(int more) {
        if (length + (long) more > limit) {
            throw tooLarge();
        }
        int needed = length + more;
        if (needed > collected.length) {
            int made = needed <= declared
                    ? stepToDeclared(needed)
                    : (int) Math.min(Math.max(needed, GROWTH * (long) collected.length), limit);
            take(made);
            collected = Arrays.copyOf(collected, made);
        }
    }

    /**
     * Chooses the next buffer size by dividing down from the declared length, so that the last resize copies a quarter
     * of the body instead of nearly all of it.
     */
    private int stepToDeclared(int needed) {
        int room = declared;
        while (room > MADE_AT_FIRST && room / GROWTH >= needed) {
            room /= GROWTH;
        }
        return room;
    }

    private byte[] whole() {
        return length == collected.length ? collected : Arrays.copyOf(collected, length);
    }

    private KvorumException tooLarge() {
        return new KvorumException(
                FailureCode.TOO_LARGE, "The body is larger than " + limit + " bytes", Map.of("limit", limit));
    }

    static KvorumException broken(Throwable failure) {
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
        request.exceptionHandler(quiet -> {});
        request.resume();
    }
}
