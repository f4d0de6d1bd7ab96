package io.kvorum.request;

import io.kvorum.quorum.QuorumLevel;

/**
 * A client's read.
 *
 * @param key 1..1024 bytes of UTF-8
 * @param deadlineNanos on this node's monotonic clock
 */
public record ReadRequest(String key, RequestOptions options, long deadlineNanos, Waits waits) {
    /** Creates a request whose waits are not timed. */
    public ReadRequest(String key, RequestOptions options, long deadlineNanos) {
        this(key, options, deadlineNanos, Waits.NONE);
    }

    /** Whether no later read may show anything older than this one. */
    public boolean isLinearizable() {
        return QuorumLevel.LINEARIZABLE.equals(r());
    }

    /** Answers needed, or null for the configured R. */
    public QuorumLevel r() {
        return options.get(RequestFields.R);
    }
}
