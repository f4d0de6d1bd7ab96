package io.kvorum.peer;

import java.net.ConnectException;

/** A node of another cluster has refused a call. To the caller that is a refused connection, but it needs an operator. */
final class ForeignClusterException extends ConnectException {
    private static final long serialVersionUID = 1L;

    ForeignClusterException(String message) {
        super(message);
    }
}
