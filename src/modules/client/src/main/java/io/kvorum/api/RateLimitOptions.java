package io.kvorum.api;

import io.kvorum.client.KvRateLimitOptions;
import java.time.Duration;

/** Options for a rate limit. Instances are immutable; each setter returns a modified copy. */
public final class RateLimitOptions {
    /** A burst that equals the rate, a cost of 1, and the client's timeout. */
    public static final RateLimitOptions DEFAULT = new RateLimitOptions(KvRateLimitOptions.DEFAULT);

    private final KvRateLimitOptions options;

    private RateLimitOptions(KvRateLimitOptions options) {
        this.options = options;
    }

    /** Sets how many tokens a full bucket holds. */
    public RateLimitOptions burst(long tokens) {
        return new RateLimitOptions(options.burst(tokens));
    }

    /** Sets how many tokens the call takes, at most the burst. A cost of 0 only reports what remains. */
    public RateLimitOptions cost(long tokens) {
        return new RateLimitOptions(options.cost(tokens));
    }

    /** Sets the timeout for this request, including failover. */
    public RateLimitOptions timeout(Duration timeout) {
        return new RateLimitOptions(options.timeout(timeout));
    }

    /** @param w the client's default, or null */
    KvRateLimitOptions forRateLimit(String w) {
        return w == null ? options : options.w(w);
    }
}
