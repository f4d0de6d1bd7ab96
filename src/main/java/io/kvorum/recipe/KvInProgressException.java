package io.kvorum.recipe;

/** Indicates that another caller's function was still running when the wait of {@code once} ended. Nothing was run. */
public final class KvInProgressException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    KvInProgressException(String message) {
        super(message, null, false, false);
    }
}
