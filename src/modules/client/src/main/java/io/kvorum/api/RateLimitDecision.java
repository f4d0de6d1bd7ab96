package io.kvorum.api;

import io.kvorum.client.RateLimitResult;
import java.time.Duration;

/**
 * The decision of a rate limit. A refused call has consumed nothing.
 *
 * @param allowed whether the call was admitted
 * @param remaining the whole tokens left after the call
 * @param retryAfter how long until the same call would be admitted, unless others come first; zero if it was
 * @param resetAfter how long until the bucket is full again, unless others take tokens; rounded up, by less than one token's time
 */
public record RateLimitDecision(boolean allowed, long remaining, Duration retryAfter, Duration resetAfter) {
    static RateLimitDecision of(RateLimitResult decision) {
        return new RateLimitDecision(
                decision.allowed(), decision.remaining(), decision.retryAfter(), decision.resetAfter());
    }
}
