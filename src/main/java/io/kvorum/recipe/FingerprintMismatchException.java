package io.kvorum.recipe;

/** Indicates that an idempotency key was first used with another fingerprint. Nothing was run. */
public final class FingerprintMismatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FingerprintMismatchException(String message) {
        super(message, null, false, false);
    }
}
