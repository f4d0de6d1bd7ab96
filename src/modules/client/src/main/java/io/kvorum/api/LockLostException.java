package io.kvorum.api;

/**
 * Thrown by the first close of a lock that was lost. The work under it has run, but another holder may have run at the
 * same time, so a retry is not safe by itself.
 */
public final class LockLostException extends KvorumException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message, for use in application tests. */
    public LockLostException(String message) {
        super("lock_lost", message, null, null);
    }
}
