package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClientResponse;
import java.util.function.LongSupplier;

/**
 * An estimate of how long a request may take to reach its node. The client cannot observe that, because buffers and
 * proxies accept a body long before the node has it. So the network link counts as slow until large requests have shown
 * otherwise. All endpoints share one estimate. Thread-safe.
 */
final class Uploads {
    /** Smaller requests are cheap to send again, and say nothing about the bandwidth. */
    static final int MIN_BYTES = 4096;

    /** 128 kbit/s. */
    private static final double UNMEASURED_BYTES_PER_MILLI = 16;

    /** How many times slower than measured an upload may be. */
    private static final int TOLERANCE = 4;

    /**
     * Traffic shapers let short bursts pass, so a measurement is valid only for requests of up to this multiple of its
     * size.
     */
    private static final int MAX_EXTRAPOLATION = 4;

    private final LongSupplier nanoTime;
    private volatile long bytesUnderWay;
    private long largestMeasured;
    private double bytesPerMilli = UNMEASURED_BYTES_PER_MILLI;

    Uploads(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns how long a request of this size may take if it is sent now, in addition to the uploads in progress. */
    long allowanceMillis(long bytes) {
        long own = bytes < MIN_BYTES ? 0 : bytes;
        if (own + bytesUnderWay == 0) {
            return 0;
        }
        synchronized (this) {
            long unmeasured = Math.max(0, own - MAX_EXTRAPOLATION * largestMeasured);
            return (long)
                    (unmeasured / UNMEASURED_BYTES_PER_MILLI + (own - unmeasured + bytesUnderWay) / bytesPerMilli);
        }
    }

    /** Tracks a request that has just been sent, until its response begins. */
    Future<HttpClientResponse> follow(int bytes, Future<HttpClientResponse> response) {
        if (bytes < MIN_BYTES) {
            return response;
        }
        Upload upload = begin(bytes);
        return response.andThen(
                head -> upload.end(head.succeeded() ? head.result().statusCode() : 0));
    }

    synchronized Upload begin(int bytes) {
        bytesUnderWay += bytes;
        return new Upload(bytes, bytesUnderWay);
    }

    /** One upload in progress. */
    final class Upload {
        private final long sentNanos = nanoTime.getAsLong();
        private final int bytes;
        private final long withThoseBefore;

        private Upload(int bytes, long withThoseBefore) {
            this.bytes = bytes;
            this.withThoseBefore = withThoseBefore;
        }

        /**
         * Ends the upload and updates the estimate.
         *
         * @param status the HTTP status, or 0 if there was no response, which says more about the node than about the
         *     network
         */
        void end(int status) {
            long tookMillis = Math.max(1, NANOSECONDS.toMillis(nanoTime.getAsLong() - sentNanos));
            // The lower bound is needed because a paused node looks like a network far slower than any real one.
            double rate = Math.max(UNMEASURED_BYTES_PER_MILLI, (double) withThoseBefore / tookMillis / TOLERANCE);
            synchronized (Uploads.this) {
                bytesUnderWay -= bytes;
                if (status == 200) {
                    bytesPerMilli = largestMeasured == 0 ? rate : Math.min(rate, 2 * bytesPerMilli);
                    largestMeasured = Math.max(largestMeasured, bytes);
                } else if (status != 0) {
                    // A rejection can arrive before the body was read, so it never proves that the network is fast.
                    bytesPerMilli = Math.min(rate, bytesPerMilli);
                }
            }
        }
    }
}
