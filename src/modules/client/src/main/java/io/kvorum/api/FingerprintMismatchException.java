package io.kvorum.api;

/** Thrown if an idempotency key was first used with another fingerprint. Nothing was run. */
public final class FingerprintMismatchException extends KvorumException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message, for use in application tests. */
    public FingerprintMismatchException(String message) {
        super("fingerprint_mismatch", message, null, null);
    }
}
