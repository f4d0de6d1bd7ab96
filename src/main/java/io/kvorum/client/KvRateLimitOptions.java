package io.kvorum.client;

import java.time.Duration;

/**
 * Options for a rate limit. A null component selects the default of the client or node. Each setter returns a modified
 * copy.
 *
 * @param w the number of replicas that must acknowledge, if more than a majority
 * @param timeout the timeout for the whole request, including failover; at least 1 ms
 * @param burst the tokens in a full bucket; by default the rate
 * @param cost the tokens that the call takes; by default 1
 */
public record KvRateLimitOptions(QuorumLevel w, Duration timeout, Long burst, Long cost) {
    /** The default options. */
    public static final KvRateLimitOptions DEFAULT = new KvRateLimitOptions(null, null, null, null);

    public KvRateLimitOptions {
        timeout = KvClientOptions.checkedTimeout(timeout);
    }

    /** Sets the write quorum to {@code one}, {@code quorum}, {@code all} or a number. */
    public KvRateLimitOptions w(String level) {
        return new KvRateLimitOptions(new QuorumLevel(level), timeout, burst, cost);
    }

    /** Sets the timeout for the whole request, including failover. */
    public KvRateLimitOptions timeout(Duration limit) {
        return new KvRateLimitOptions(w, limit, burst, cost);
    }

    /** Sets how many tokens a full bucket holds. */
    public KvRateLimitOptions burst(long tokens) {
        return new KvRateLimitOptions(w, timeout, tokens, cost);
    }

    /** Sets how many tokens the call takes, at most the burst. A cost of 0 only reports what remains. */
    public KvRateLimitOptions cost(long tokens) {
        return new KvRateLimitOptions(w, timeout, burst, tokens);
    }
}
