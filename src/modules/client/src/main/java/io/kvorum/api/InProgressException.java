package io.kvorum.api;

/** Thrown if another caller's function was still running when the wait of {@code once} ended. Nothing was run. */
public final class InProgressException extends KvorumException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message, for use in application tests. */
    public InProgressException(String message) {
        super("in_progress", message, null, null);
    }
}
