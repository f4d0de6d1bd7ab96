package io.kvorum.recipe;

/** Indicates that an idempotency key was first used with another fingerprint. Nothing was run. */
public final class KvFingerprintMismatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    KvFingerprintMismatchException(String message) {
        super(message, null, false, false);
    }
}
