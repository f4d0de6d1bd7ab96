package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;

/** How the body of one response is arriving. A hedge would only take half of the line from a body that keeps coming. Used on one context. */
final class Download {
    /** Long enough for TCP to send a lost packet again twice. */
    private static final long MAX_GAP_NANOS = MILLISECONDS.toNanos(1_000);

    /** Before this time, TCP's slow start hides the speed. */
    private static final long MIN_MEASURED_NANOS = MILLISECONDS.toNanos(500);

    private static final long SLOW_NANOS = MILLISECONDS.toNanos(50);
    private static final int LARGE_BYTES = 16 * 1024;

    final long length;
    private final long begunNanos;
    private long lastNanos;
    private long bytes;

    /** @param length 0 if the response does not declare it */
    Download(long length, long nowNanos) {
        this.length = length;
        this.begunNanos = nowNanos;
        this.lastNanos = nowNanos;
    }

    static Download of(HttpClientResponse response) {
        // The HTTP decoder has already rejected a length that is not a number.
        String declared = response.getHeader(HttpHeaders.CONTENT_LENGTH);
        return new Download(declared == null ? 0 : Long.parseLong(declared.strip()), HttpTransport.nanoTime());
    }

    void arrived(int more, long nowNanos) {
        bytes += more;
        lastNanos = nowNanos;
    }

    /** Whether it has taken so long that other responses probably queue behind it. */
    boolean fillsLine() {
        return bytes >= LARGE_BYTES && lastNanos - begunNanos >= SLOW_NANOS;
    }

    /** Whether it is moving, and fast enough to end within this time. */
    boolean isOnTime(long nowNanos, long remainingMillis) {
        long tookNanos = nowNanos - begunNanos;
        return nowNanos - lastNanos < MAX_GAP_NANOS
                && (tookNanos < MIN_MEASURED_NANOS
                        || (double) (length - bytes) * tookNanos
                                <= (double) bytes * MILLISECONDS.toNanos(remainingMillis));
    }
}
