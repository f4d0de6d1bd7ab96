package io.kvorum.api;

import java.util.Optional;

/**
 * The failure of a request. After an {@link UnknownOutcomeException}, a write may have been applied. After a
 * {@link ResultNotStoredException}, the function has run, and after a {@link LockLostException}, the work under the
 * lock. After any other subclass, nothing was applied.
 */
public abstract class KvorumException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String code;
    private final String requestId;

    KvorumException(String code, String message, String requestId, Throwable cause) {
        super(message, cause);
        this.code = code;
        this.requestId = requestId;
    }

    /**
     * Returns the error code of the HTTP API, such as {@code forbidden}, or an empty string if the response had none,
     * for example because it came from a proxy.
     */
    public String code() {
        return code;
    }

    /** Returns the id of the request in the nodes' logs, or empty if it had none. */
    public Optional<String> requestId() {
        return Optional.ofNullable(requestId);
    }
}
