package io.kvorum.client;

import io.kvorum.request.ETags;
import java.time.Duration;

/**
 * How one delete is done; null leaves a choice to the client's or the node's default. Each setter returns a changed copy.
 *
 * @param w replicas that must acknowledge
 * @param timeout for the whole request, failover included; at least 1 ms
 * @param context the token of an earlier answer for the same key: what this delete covers
 * @param ifMatch the header {@code If-Match}: the delete is done only if the key has such a value; null for no condition
 */
public record DeleteOptions(QuorumLevel w, Duration timeout, String context, String ifMatch) {
    /** Every default. */
    public static final DeleteOptions DEFAULT = new DeleteOptions(null, null, null);

    public DeleteOptions {
        KvClientOptions.checkTimeout(timeout);
        ifMatch = Conditions.spelt(ifMatch, ETags::ofIfMatch);
    }

    /** The options of a delete without a condition. */
    public DeleteOptions(QuorumLevel w, Duration timeout, String context) {
        this(w, timeout, context, null);
    }

    /** {@code one}, {@code quorum}, {@code all} or a number. */
    public DeleteOptions w(String level) {
        return new DeleteOptions(new QuorumLevel(level), timeout, context, ifMatch);
    }

    /** This many replicas, at least 1. */
    public DeleteOptions w(int replicas) {
        return new DeleteOptions(QuorumLevel.of(replicas), timeout, context, ifMatch);
    }

    /** The whole request's deadline. */
    public DeleteOptions timeout(Duration limit) {
        return new DeleteOptions(w, limit, context, ifMatch);
    }

    /** What this delete covers; null for none. */
    public DeleteOptions context(String token) {
        return new DeleteOptions(w, timeout, token, ifMatch);
    }

    /**
     * Deletes only if the value has this ETag. Else it fails with {@link ConditionFailedException}.
     *
     * @param etag of an earlier answer, or {@code *} for any value
     * @throws IllegalArgumentException when it is null, empty or malformed
     */
    public DeleteOptions ifMatch(String etag) {
        return new DeleteOptions(w, timeout, context, Conditions.required(etag));
    }
}
