package io.kvorum.client.transport;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.failover.Endpoints;
import io.kvorum.client.http.HttpCall;
import io.kvorum.port.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClientResponse;
import java.io.IOException;

/** Reads response bodies within the client's size limit, and notices when they saturate the link. Thread-safe. */
final class Downloads {
    private final Endpoints endpoints;
    private final Clock clock;
    private final long maxBodyBytes;

    private volatile long lastSaturatedNanos;

    Downloads(Endpoints endpoints, Clock clock, long maxBodyBytes) {
        this.endpoints = endpoints;
        this.clock = clock;
        this.maxBodyBytes = maxBodyBytes;
        this.lastSaturatedNanos = clock.nanoTime();
    }

    /** Reads a response to its end, within this client's size limit, and records the progress in {@code download}. */
    Future<HttpCall.Answer> readFully(
            Endpoint endpoint, HttpClientResponse response, String requestId, Download download) {
        Promise<HttpCall.Answer> whole = Promise.promise();
        ResponseBody body = new ResponseBody(download.length);
        response.exceptionHandler(whole::tryFail);
        response.handler(chunk -> {
            recordChunk(endpoint, download, chunk.length());
            if (body.length() + (long) chunk.length() > maxBodyBytes) {
                whole.tryFail(bodyTooLarge());
                response.request().reset();
            } else {
                body.add(chunk);
            }
        });
        response.endHandler(v -> whole.tryComplete(
                HttpCall.Answer.of(response.statusCode(), response.headers(), body.whole(), requestId)));
        return whole.future();
    }

    IOException bodyTooLarge() {
        return new IOException("the body exceeds the client's limit of " + maxBodyBytes + " bytes (maxAnswerBytes)");
    }

    /** Records the arrival of a chunk of a response body. */
    void recordChunk(Endpoint endpoint, Download download, int bytes) {
        long now = clock.nanoTime();
        download.arrived(bytes, now);
        if (download.saturatesLink()) {
            lastSaturatedNanos = now;
            endpoints.stats(endpoint).heard(now);
        }
    }

    /** When data last arrived for a response that {@linkplain Download#saturatesLink saturates the link}. */
    long lastSaturatedNanos() {
        return lastSaturatedNanos;
    }
}
