package io.kvorum.client;

import io.kvorum.client.protocol.Failure;
import java.time.Instant;

/** Indicates that the condition of a write was not met (412). Nothing was applied. */
public final class ConditionFailedException extends ConflictException {
    private static final long serialVersionUID = 1L;

    private final String etag;
    private final String context;
    private final Long value;
    private final Instant expires;

    ConditionFailedException(Failure failure, String etag, String context, Long value, Instant expires) {
        super(failure);
        this.value = value;
        this.expires = expires;
        this.etag = etag;
        this.context = context;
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

    /**
     * Returns when that number expires, which for a rate limit is the end of its window. Returns null if it has no
     * expiry, or if the write was not an add.
     */
    public Instant expires() {
        return expires;
    }
}
