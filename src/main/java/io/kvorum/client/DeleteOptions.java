package io.kvorum.client;

import io.kvorum.client.protocol.Conditions;
import io.kvorum.request.ETags;
import java.time.Duration;

/**
 * Options for a delete. A null component selects the default of the client or node. Each setter returns a modified
 * copy.
 *
 * @param w the number of replicas that must acknowledge
 * @param timeout the timeout for the whole request, including failover; at least 1 ms
 * @param context the context of an earlier response for the same key, which identifies the versions to delete
 * @param ifMatch the {@code If-Match} header: deletes only if the current value matches; null for no condition
 */
public record DeleteOptions(QuorumLevel w, Duration timeout, String context, String ifMatch) {
    /** The default options. */
    public static final DeleteOptions DEFAULT = new DeleteOptions(null, null, null);

    public DeleteOptions {
        timeout = KvClientOptions.checkedTimeout(timeout);
        ifMatch = Conditions.spelt(ifMatch, ETags::ofIfMatch);
    }

    /** Creates options for an unconditional delete. */
    public DeleteOptions(QuorumLevel w, Duration timeout, String context) {
        this(w, timeout, context, null);
    }

    /** Sets the write quorum to {@code one}, {@code quorum}, {@code all} or a number. */
    public DeleteOptions w(String level) {
        return new DeleteOptions(new QuorumLevel(level), timeout, context, ifMatch);
    }

    /** Sets the write quorum to a number of replicas, at least 1. */
    public DeleteOptions w(int replicas) {
        return new DeleteOptions(QuorumLevel.of(replicas), timeout, context, ifMatch);
    }

    /** Sets the timeout for the whole request, including failover. */
    public DeleteOptions timeout(Duration limit) {
        return new DeleteOptions(w, limit, context, ifMatch);
    }

    /** Sets the context that identifies the versions to delete; null means none. */
    public DeleteOptions context(String token) {
        return new DeleteOptions(w, timeout, token, ifMatch);
    }

    /**
     * Deletes only if the value has the given ETag. Otherwise the delete fails with {@link ConditionFailedException}.
     *
     * @param etag the ETag of an earlier response, or {@code *} for any value
     * @throws IllegalArgumentException if the ETag is null, empty or malformed
     */
    public DeleteOptions ifMatch(String etag) {
        return new DeleteOptions(w, timeout, context, Conditions.required(etag));
    }
}
