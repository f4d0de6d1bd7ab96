package io.kvorum.client;

import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import java.util.Optional;

/**
 * The failure of a request. The subclass tells whether a retry is safe, and {@link #getMessage()} is a short
 * human-readable explanation. It has no stack trace, because it reports an outcome rather than a bug.
 */
public abstract sealed class KvClientException extends RuntimeException
        permits RejectedException, ConflictException, UnavailableException, UnknownOutcomeException {
    private static final long serialVersionUID = 1L;

    static {
        Exceptions.register(constructors());
    }

    private final String code;
    private final int status;
    private final String requestId;

    KvClientException(Failure failure) {
        super(failure.detail(), failure.cause(), false, false);
        this.code = failure.code();
        this.status = failure.status();
        this.requestId = failure.requestId();
    }

    /** A constructor reference does not initialize its class, so this class never waits for a subclass to be initialized. */
    private static Exceptions.Constructors constructors() {
        return new Exceptions.Constructors(
                RejectedException::new,
                ConflictException::new,
                ConditionFailedException::new,
                UnavailableException::new,
                UnknownOutcomeException::new);
    }

    /** Returns the failure code, or empty if the response had none or this client does not know it. */
    public Optional<FailureCode> code() {
        return FailureCode.fromCode(code);
    }

    /** Returns the code as sent, even if this client does not know it, or an empty string if there was none. */
    public String codeText() {
        return code;
    }

    /** Returns the HTTP status, or 0 if no node responded. */
    public int status() {
        return status;
    }

    /** Returns a short description of what went wrong. */
    public String detail() {
        return getMessage();
    }

    /** Returns the id of the request in the nodes' logs, or empty if it was never assigned one. */
    public Optional<String> requestId() {
        return Optional.ofNullable(requestId);
    }

    /** Returns whether the request can be retried unchanged: nothing was applied, and it may succeed later. */
    public abstract boolean retryable();
}
