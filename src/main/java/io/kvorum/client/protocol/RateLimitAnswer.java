package io.kvorum.client.protocol;

import io.kvorum.client.KvRateLimitOptions;
import io.kvorum.client.RateLimitResult;
import io.kvorum.request.RateLimitCall;
import java.time.Duration;
import java.util.Objects;

/**
 * What a node says of one call of a rate limit.
 *
 * @param waitMillis how long until the same call would be admitted; 0 if it was
 */
public record RateLimitAnswer(long remaining, long waitMillis) {
    /** Adds what follows from the arguments of the call. */
    public RateLimitResult decision(long rate, Duration per, KvRateLimitOptions options) {
        RateLimitCall call = new RateLimitCall(
                rate,
                per.toMillis(),
                Objects.requireNonNullElse(options.burst(), rate),
                Objects.requireNonNullElse(options.cost(), 1L));
        return new RateLimitResult(
                waitMillis == 0,
                remaining,
                Duration.ofMillis(waitMillis),
                Duration.ofMillis(call.resetAfterMillis(remaining, waitMillis)));
    }
}
