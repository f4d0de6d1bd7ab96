package io.kvorum.recipe;

/** Somebody else held the lock for as long as the caller would wait. It carries no stack trace: it is an answer, not a bug. */
public final class LockHeldException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LockHeldException(String name, String holder) {
        super("The lock \"" + name + "\" is held by " + holder, null, false, false);
    }
}
