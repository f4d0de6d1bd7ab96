package io.kvorum.recipe;

/**
 * Indicates that a lock was lost before its release. The work under it has run, but another holder may have run at the
 * same time.
 */
public final class KvLockLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for a lock and the reason for its loss. */
    public KvLockLostException(String name, String reason) {
        super("The lock \"" + name + "\" was lost before its release, so another holder may have run meanwhile. "
                + reason);
    }
}
