package io.kvorum.client;

import io.kvorum.client.protocol.Failure;
import io.kvorum.client.protocol.RateLimitAnswer;
import java.time.Instant;

/** Indicates that the condition of a write was not met (412). Nothing was applied. */
public final class ConditionFailedException extends ConflictException {
    private static final long serialVersionUID = 1L;

    private final String etag;
    private final String context;
    private final Long value;
    private final Instant expires;
    private final transient RateLimitAnswer refusal;

    ConditionFailedException(
            Failure failure, String etag, String context, Long value, Instant expires, RateLimitAnswer refusal) {
        super(failure);
        this.value = value;
        this.expires = expires;
        this.etag = etag;
        this.context = context;
        this.refusal = refusal;
    }

    /** Returns the ETag of the current value, without quotes, or null if the key has no value. */
    public String etag() {
        return etag;
    }

    /** Returns the key's current context, or null if the cluster has no record of the key. */
    public String context() {
        return context;
    }

    /**
     * Returns the current number if {@code min} or {@code max} rejected an add, and null otherwise. The number is 0 for
     * a key without a value.
     */
    public Long value() {
        return value;
    }

    /** Returns when that number expires. Returns null if it has no expiry, or if the write was not an add. */
    public Instant expires() {
        return expires;
    }

    /** Returns the node's answer if the failure is a rate limit's refusal, which callers get as a result; otherwise null. */
    static RateLimitAnswer refusalOf(Throwable failure) {
        return failure instanceof ConditionFailedException failed ? failed.refusal : null;
    }
}
