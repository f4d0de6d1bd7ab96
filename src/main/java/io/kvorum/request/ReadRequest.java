package io.kvorum.request;

import io.kvorum.quorum.QuorumLevel;

/**
 * A client's read.
 *
 * @param key 1..1024 bytes of UTF-8
 * @param deadlineNanos when the request times out, on this node's monotonic clock
 * @param waits records what the request spends its time waiting for
 */
public record ReadRequest(String key, RequestOptions options, long deadlineNanos, Waits waits) {
    /** Creates a request whose waits are not timed. */
    public ReadRequest(String key, RequestOptions options, long deadlineNanos) {
        this(key, options, deadlineNanos, Waits.NONE);
    }

    /** Whether the client requested a linearizable read, with {@code r=linearizable}. */
    public boolean isLinearizable() {
        return QuorumLevel.LINEARIZABLE.equals(r());
    }

    /** The number of replica responses required, or null for the configured R. */
    public QuorumLevel r() {
        return options.get(RequestFields.R);
    }
}
