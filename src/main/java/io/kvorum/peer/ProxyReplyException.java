package io.kvorum.peer;

import io.kvorum.failure.FailureCode;

/**
 * A reply that no node wrote, and which is therefore no sign that the peer is up. Whatever its status, the call may
 * have been applied: a proxy sends the same 502 or 503 when it could not connect and when the node died while
 * responding.
 */
final class ProxyReplyException extends UnusableReplyException {
    private static final long serialVersionUID = 1L;

    private final int status;

    ProxyReplyException(int status) {
        super("a proxy or another server that is not a Kvorum node answered with HTTP " + status);
        this.status = status;
    }

    /** Whether the proxy objects to the size of this one call. */
    boolean isTooLarge() {
        return status == FailureCode.TOO_LARGE.status();
    }
}
