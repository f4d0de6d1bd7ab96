package io.kvorum.peer;

import io.kvorum.failure.FailureCode;

/**
 * A reply came that no node wrote. It is no sign of the peer's life. Whatever its status, the call may have been applied: proxies send
 * the same 502 or 503 when they could not connect and when the node died while answering.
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
