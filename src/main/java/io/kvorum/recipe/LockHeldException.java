package io.kvorum.recipe;

/**
 * Indicates that a lock was still held by someone else when the wait ended. It has no stack trace, because it reports
 * an outcome rather than a bug.
 */
public final class LockHeldException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for a lock and the description of its holder. */
    public LockHeldException(String name, String holder) {
        this("The lock \"" + name + "\" is held by " + holder);
    }

    LockHeldException(String message) {
        super(message, null, false, false);
    }
}
