package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;

/**
 * The progress of one response body. A body that keeps arriving should not be hedged, because the hedge would only take
 * half of its bandwidth. Confined to one context.
 */
final class Download {
    /** Long enough for TCP to retransmit a lost packet twice. */
    private static final long MAX_GAP_NANOS = MILLISECONDS.toNanos(1_000);

    /** Before this time, TCP's slow start hides the speed. */
    private static final long MIN_MEASURED_NANOS = MILLISECONDS.toNanos(500);

    private static final long SLOW_NANOS = MILLISECONDS.toNanos(50);
    private static final int LARGE_BYTES = 16 * 1024;

    final long length;
    private final long begunNanos;
    private long lastNanos;
    private long bytes;

    /** Starts tracking a body of the given length, which is 0 if the response does not declare it. */
    Download(long length, long nowNanos) {
        this.length = length;
        this.begunNanos = nowNanos;
        this.lastNanos = nowNanos;
    }

    static Download of(HttpClientResponse response, long nowNanos) {
        // The HTTP decoder has already rejected a length that is not a number.
        String declared = response.getHeader(HttpHeaders.CONTENT_LENGTH);
        return new Download(declared == null ? 0 : Long.parseLong(declared.strip()), nowNanos);
    }

    void arrived(int more, long nowNanos) {
        bytes += more;
        lastNanos = nowNanos;
    }

    /** When the latest data arrived. */
    long lastNanos() {
        return lastNanos;
    }

    /** Whether the body is so large and slow that other responses are probably queued behind it. */
    boolean saturatesLink() {
        return bytes >= LARGE_BYTES && lastNanos - begunNanos >= SLOW_NANOS;
    }

    /** Whether the body is still arriving, and fast enough to finish within the remaining time. */
    boolean isOnTime(long nowNanos, long remainingMillis) {
        long tookNanos = nowNanos - begunNanos;
        return nowNanos - lastNanos < MAX_GAP_NANOS
                && (tookNanos < MIN_MEASURED_NANOS
                        || (double) (length - bytes) * tookNanos
                                <= (double) bytes * MILLISECONDS.toNanos(remainingMillis));
    }
}
