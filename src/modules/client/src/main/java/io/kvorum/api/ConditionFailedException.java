package io.kvorum.api;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** Thrown when the condition of a write is not met, or an add would exceed its bounds. Nothing was applied. */
public final class ConditionFailedException extends KvorumException {
    private static final long serialVersionUID = 1L;

    private final Long value;
    private final Instant expires;

    /** Creates an exception with the given message, for use in application tests. */
    public ConditionFailedException(String message) {
        this("precondition_failed", message, null, null, null);
    }

    ConditionFailedException(String code, String message, String requestId, Long value, Instant expires) {
        super(code, message, requestId, null);
        this.value = value;
        this.expires = expires;
    }

    /** Returns the current number if {@code min} or {@code max} rejected an add; 0 for a missing key. Empty for other writes. */
    public OptionalLong value() {
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }

    /** Returns when the number that rejected an add expires. Empty for other writes. */
    public Optional<Instant> expires() {
        return Optional.ofNullable(expires);
    }
}
