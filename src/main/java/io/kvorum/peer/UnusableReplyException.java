package io.kvorum.peer;

import java.io.IOException;

/** A reply that arrived but does not count as the peer's response. The call may have been applied. */
sealed class UnusableReplyException extends IOException permits ProxyReplyException {
    private static final long serialVersionUID = 1L;

    UnusableReplyException(String message) {
        super(message);
    }
}
