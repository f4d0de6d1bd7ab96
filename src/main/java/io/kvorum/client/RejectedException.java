package io.kvorum.client;

import io.kvorum.client.protocol.Failure;

/**
 * Indicates that the request was rejected, usually with a 4xx status or because a quota was exceeded. Nothing was
 * applied, and the same request would be rejected again.
 */
public final class RejectedException extends KvClientException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for a call that code built on the client rejects itself. */
    public RejectedException(String code, String detail) {
        this(new Failure(code, 0, detail, null, null));
    }

    RejectedException(Failure failure) {
        super(failure);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
